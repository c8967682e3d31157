package io.etcdaws.platform.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reads the two meta pages at the beginning of a bbolt file, which is etcd's database. */
public final class BboltMetaReader {
    /** The bytes of a meta page that are in use. */
    public static final int META_BYTES = 80;

    private static final int MAGIC = 0xED0CDAED;
    private static final short META = 4;
    private static final int VERSION = 2;
    private static final int KIND_AT = 8;
    private static final int MAGIC_AT = 16;
    private static final int VERSION_AT = 20;

    private static final int PAGE_SIZE_AT = 24;
    private static final int ROOT_AT = 32;
    private static final int FREE_PAGES_AT = 48;
    private static final int PAGES_AT = 56;
    private static final int TRANSACTION_AT = 64;
    private static final int CHECKSUM_AT = 72;
    private static final List<Integer> USUAL_PAGE_BYTES = List.of(4096, 16384, 65536);

    /**
     * The state that a transaction has left.
     *
     * @param root the page at which the tree of all buckets begins
     * @param pages how many pages are in use
     */
    public record Meta(int pageBytes, long root, long pages, long transaction) {
        /** Returns the beginning of its page. It names no list of free pages, so bbolt finds them itself, as it does for etcd. */
        public ByteBuffer toBytes() {
            ByteBuffer page = ByteBuffer.allocate(META_BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(0, transaction % 2)
                    .putShort(KIND_AT, META)
                    .putInt(MAGIC_AT, MAGIC)
                    .putInt(VERSION_AT, VERSION)
                    .putInt(PAGE_SIZE_AT, pageBytes)
                    .putLong(ROOT_AT, root)
                    .putLong(FREE_PAGES_AT, -1)
                    .putLong(PAGES_AT, pages)
                    .putLong(TRANSACTION_AT, transaction);
            return page.putLong(CHECKSUM_AT, checksum(page));
        }
    }

    private BboltMetaReader() {}

    public static boolean begins(byte[] head) {
        return head.length >= MAGIC_AT + Integer.BYTES
                && ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt(MAGIC_AT) == MAGIC;
    }

    public static Optional<Meta> newerMeta(Path file) throws IOException {
        try (FileChannel database = FileChannel.open(file)) {
            return newerMeta(database);
        }
    }

    /** The meta page that bbolt would use; empty if both are damaged. */
    private static Optional<Meta> newerMeta(FileChannel database) throws IOException {
        Optional<Meta> first = meta(database, 0);
        List<Meta> valid = new ArrayList<>(first.stream().toList());
        for (int pageBytes : first.map(meta -> List.of(meta.pageBytes())).orElse(USUAL_PAGE_BYTES)) {
            meta(database, Integer.toUnsignedLong(pageBytes)).ifPresent(valid::add);
        }
        return valid.stream().max(Comparator.comparingLong(Meta::transaction));
    }

    private static Optional<Meta> meta(FileChannel database, long at) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(META_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        boolean valid = database.read(page, at) == META_BYTES
                && page.getInt(MAGIC_AT) == MAGIC
                && page.getLong(CHECKSUM_AT) == checksum(page);
        return valid
                ? Optional.of(new Meta(
                        page.getInt(PAGE_SIZE_AT),
                        page.getLong(ROOT_AT),
                        page.getLong(PAGES_AT),
                        page.getLong(TRANSACTION_AT)))
                : Optional.empty();
    }

    /** FNV-1a with 64 bits. */
    private static long checksum(ByteBuffer meta) {
        long hash = 0xcbf29ce484222325L;
        for (int at = MAGIC_AT; at < CHECKSUM_AT; at++) {
            hash = (hash ^ (meta.get(at) & 0xff)) * 0x100000001b3L;
        }
        return hash;
    }
}
