package io.etcdaws.datadir;

import io.etcdaws.files.Bbolt;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.OptionalLong;

/**
 * Checks the tree of pages in etcd's database, which is a bbolt file. Values have no checksum, so only a comparison with other members finds
 * a wrong one.
 *
 * <p>bbolt never overwrites a page that the newer meta page leads to, so this tree is whole after any crash.
 */
final class DatabaseCheck {
    private static final int VERSION = 2;
    private static final int HEADER_BYTES = 16;
    private static final int ELEMENT_BYTES = 16;
    private static final int BUCKET_BYTES = 16;
    private static final int LONGEST_KEY = 32768;
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int IS_BUCKET = 1;

    /** A tree of this depth would have billions of pages. */
    private static final int DEEPEST = 64;

    private static final byte[] META = "meta".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEYS = "key".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] APPLIED = "consistent_index".getBytes(StandardCharsets.US_ASCII);

    private final FileChannel file;
    private final Bbolt.Meta meta;
    private final long fileBytes;
    private final BitSet reached = new BitSet();
    private OptionalLong applied = OptionalLong.empty();
    private boolean hasKeys;

    /** A part of the file with a page header and its elements. Its first page is in memory. */
    private record Node(long page, long start, long end, ByteBuffer head) {}

    private DatabaseCheck(FileChannel file, Bbolt.Meta meta) throws IOException {
        this.file = file;
        this.meta = meta;
        this.fileBytes = file.size();
    }

    /** Returns the index of the last log entry that the database contains; empty if it does not say. */
    static OptionalLong run(Path database) throws IOException, Damage {
        try (FileChannel file = FileChannel.open(database)) {
            if (file.size() == 0) {
                return OptionalLong.of(0);
            }
            Bbolt.Meta meta =
                    Bbolt.newerMeta(file).orElseThrow(() -> new Damage("both meta pages of the database are invalid"));
            if (meta.version() != VERSION || meta.pages() > Integer.MAX_VALUE) {
                throw new IOException(database + " has an unknown format");
            }
            DatabaseCheck check = new DatabaseCheck(file, meta);
            check.visit(check.load(meta.root()), new byte[0], 0);
            return check.applied.isPresent() || check.hasKeys ? check.applied : OptionalLong.of(0);
        }
    }

    private Node load(long page) throws IOException, Damage {
        long start = page * meta.pageBytes();
        require(page >= 2 && page < meta.pages() && start + meta.pageBytes() <= fileBytes, page, "is missing");
        ByteBuffer head = read(start, meta.pageBytes());
        require(head.getLong(0) == page, page, "has a wrong header");
        long next = page + 1 + Integer.toUnsignedLong(head.getInt(12));
        require(next <= meta.pages() && next * meta.pageBytes() <= fileBytes, page, "is cut off");
        require(reached.get((int) page, (int) next).isEmpty(), page, "is used twice");
        reached.set((int) page, (int) next);
        return new Node(page, start, next * meta.pageBytes(), head);
    }

    private void visit(Node node, byte[] bucket, int depth) throws IOException, Damage {
        ByteBuffer header = read(node, node.start, HEADER_BYTES);
        int type = Short.toUnsignedInt(header.getShort(8));
        int count = Short.toUnsignedInt(header.getShort(10));
        require(depth < DEEPEST && (type == LEAF || (type == BRANCH && count > 0)), node.page, "has a wrong header");
        byte[] previous = new byte[0];
        for (int index = 0; index < count; index++) {
            long at = node.start + HEADER_BYTES + (long) index * ELEMENT_BYTES;
            ByteBuffer element = read(node, at, ELEMENT_BYTES);
            // A leaf's element begins with its flags.
            int field = type == LEAF ? Integer.BYTES : 0;
            long keyAt = at + Integer.toUnsignedLong(element.getInt(field));
            int keyBytes = element.getInt(field + Integer.BYTES);
            require(keyBytes > 0 && keyBytes <= LONGEST_KEY, node.page, "has an invalid entry");
            byte[] key = new byte[keyBytes];
            read(node, keyAt, keyBytes).get(key);
            require(Arrays.compareUnsigned(previous, key) < 0, node.page, "has keys in a wrong order");
            previous = key;
            if (type == BRANCH) {
                visit(load(element.getLong(8)), bucket, depth + 1);
                continue;
            }
            long valueAt = keyAt + keyBytes;
            long valueEnd = valueAt + Integer.toUnsignedLong(element.getInt(12));
            require(valueEnd <= node.end, node.page, "has an invalid entry");
            if ((element.getInt(0) & IS_BUCKET) != 0) {
                visit(rootOfBucket(node, valueAt, valueEnd), key, depth + 1);
            } else if (Arrays.equals(bucket, META) && Arrays.equals(key, APPLIED) && valueEnd - valueAt == Long.BYTES) {
                applied = OptionalLong.of(
                        Long.reverseBytes(read(node, valueAt, Long.BYTES).getLong()));
            }
            hasKeys |= Arrays.equals(bucket, KEYS);
        }
    }

    /** A small bucket has no page of its own, and follows its header. */
    private Node rootOfBucket(Node parent, long at, long end) throws IOException, Damage {
        long root = read(parent, at, BUCKET_BYTES).getLong();
        return root == 0 ? new Node(parent.page, at + BUCKET_BYTES, end, parent.head) : load(root);
    }

    private ByteBuffer read(Node node, long at, int bytes) throws IOException, Damage {
        require(at + bytes <= node.end, node.page, "has an invalid entry");
        long offset = at - node.page * meta.pageBytes();
        return offset + bytes <= meta.pageBytes()
                ? node.head.slice((int) offset, bytes).order(ByteOrder.LITTLE_ENDIAN)
                : read(at, bytes);
    }

    private ByteBuffer read(long at, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
        while (buffer.hasRemaining()) {
            if (file.read(buffer, at + buffer.position()) < 0) {
                throw new EOFException("the database became shorter");
            }
        }
        return buffer.flip();
    }

    private static void require(boolean holds, long page, String otherwise) throws Damage {
        if (!holds) {
            throw new Damage("page " + Long.toUnsignedString(page) + " of the database " + otherwise);
        }
    }
}
