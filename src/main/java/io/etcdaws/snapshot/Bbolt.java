package io.etcdaws.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Reads the two meta pages at the beginning of a bbolt file, which is etcd's database. */
final class Bbolt {
    /** The bytes of a meta page that are in use. */
    static final int META_BYTES = 80;

    private static final int MAGIC = 0xED0CDAED;
    private static final int MAGIC_AT = 16;
    private static final int PAGE_SIZE_AT = 24;
    private static final int ROOT_AT = 32;
    private static final int PAGES_AT = 56;
    private static final int TRANSACTION_AT = 64;
    private static final int CHECKSUM_AT = 72;
    private static final int USUAL_PAGE_BYTES = 4096;

    record Root(long page, int pageBytes) {}

    private Bbolt() {}

    static boolean begins(byte[] head) {
        return head.length >= MAGIC_AT + Integer.BYTES
                && ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt(MAGIC_AT) == MAGIC;
    }

    /** How many bytes the database uses, by its newer meta page; empty if both are damaged. A copied file may be longer. */
    static OptionalLong usedBytes(Path file) throws IOException {
        return newerMeta(file)
                .map(meta -> OptionalLong.of(meta.getLong(PAGES_AT) * pageBytes(meta)))
                .orElse(OptionalLong.empty());
    }

    /** The page that lists the buckets; empty if both meta pages are damaged. */
    static Optional<Root> root(Path file) throws IOException {
        return newerMeta(file).map(meta -> new Root(meta.getLong(ROOT_AT), meta.getInt(PAGE_SIZE_AT)));
    }

    private static Optional<ByteBuffer> newerMeta(Path file) throws IOException {
        try (FileChannel database = FileChannel.open(file)) {
            Optional<ByteBuffer> first = meta(database, 0);
            long pageBytes = first.map(Bbolt::pageBytes).orElse((long) USUAL_PAGE_BYTES);
            return Stream.concat(first.stream(), meta(database, pageBytes).stream())
                    .max(Comparator.comparingLong(meta -> meta.getLong(TRANSACTION_AT)));
        }
    }

    private static long pageBytes(ByteBuffer meta) {
        return Integer.toUnsignedLong(meta.getInt(PAGE_SIZE_AT));
    }

    private static Optional<ByteBuffer> meta(FileChannel database, long at) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(META_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        boolean valid = database.read(page, at) == META_BYTES
                && page.getInt(MAGIC_AT) == MAGIC
                && page.getLong(CHECKSUM_AT) == checksum(page);
        return valid ? Optional.of(page) : Optional.empty();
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
