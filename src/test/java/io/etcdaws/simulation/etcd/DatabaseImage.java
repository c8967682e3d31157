package io.etcdaws.simulation.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A member's database as a snapshot: the smallest bbolt file that holds it, followed by its SHA-256.
 *
 * @param wrongValues see {@link DataDisk#wrongValues}
 * @param applied the index of its last entry, or 0 if no log continues it
 */
public record DatabaseImage(Keys keys, int wrongValues, long applied) {
    private static final int PAGE = 512;
    private static final int ROOT = 2;

    /** The size of the header of a page, of an element, and of a bucket. */
    private static final int HEADER = 16;

    private record Element(ByteBuffer key, ByteBuffer value) {
        Element(String key, ByteBuffer value) {
            this(UTF_8.encode(key), value);
        }
    }

    public DatabaseImage(Keys keys, int wrongValues) {
        this(keys, wrongValues, 0);
    }

    public byte[] toBytes() {
        List<Element> changes = new ArrayList<>();
        for (KeyChange change : keys.history()) {
            changes.add(new Element(
                    revision(change.revision(), changes.size(), change.isDeletion()),
                    ByteBuffer.wrap(Keys.message(change).toBytes())));
        }
        List<Element> meta = List.of(
                new Element("consistent_index", ByteBuffer.allocate(Long.BYTES).putLong(0, applied)),
                new Element("finishedCompactRev", revision(keys.compacted(), 0, false)),
                new Element("wrongValues", revision(wrongValues, 0, false)));
        ByteBuffer root =
                leaf(0, List.of(new Element("key", leaf(HEADER, changes)), new Element("meta", leaf(HEADER, meta))));
        int overflow = root.limit() / PAGE;
        int pages = ROOT + 1 + overflow;
        ByteBuffer file = ByteBuffer.allocate(pages * PAGE + 32).order(ByteOrder.LITTLE_ENDIAN);
        file.putInt(16, 0xED0CDAED)
                .putInt(20, 2)
                .putInt(24, PAGE)
                .putLong(32, ROOT)
                .putLong(56, pages);
        long checksum = 0xcbf29ce484222325L;
        for (int at = 16; at < 72; at++) {
            checksum = (checksum ^ (file.get(at) & 0xff)) * 0x100000001b3L;
        }
        file.putLong(72, checksum)
                .position(ROOT * PAGE)
                .put(root.putLong(0, ROOT).putInt(12, overflow));
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(file.array(), 0, pages * PAGE);
            return file.put(pages * PAGE, digest.digest()).array();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    public static DatabaseImage of(byte[] snapshot) throws IOException {
        List<ByteBuffer> buckets = values(ByteBuffer.wrap(snapshot), ROOT * PAGE);
        List<ByteBuffer> meta = values(buckets.get(1), HEADER);
        long compacted = meta.get(1).getLong();
        long revision = Math.max(1, compacted);
        List<KeyChange> history = new ArrayList<>();
        for (ByteBuffer value : values(buckets.get(0), HEADER)) {
            KeyChange change = KeyChange.read(ProtobufReader.of(value));
            history.add(change);
            revision = Math.max(revision, change.revision());
        }
        return new DatabaseImage(
                new Keys(history, revision, compacted),
                (int) meta.get(2).getLong(),
                meta.get(0).getLong());
    }

    private static ByteBuffer revision(long main, long sub, boolean deletion) {
        ByteBuffer key = ByteBuffer.allocate(18).putLong(main).put((byte) '_').putLong(sub);
        return (deletion ? key.put((byte) 't') : key).flip();
    }

    private static ByteBuffer leaf(int start, List<Element> elements) {
        int size = elements.stream()
                .mapToInt(it -> HEADER + it.key.limit() + it.value.limit())
                .sum();
        ByteBuffer page = ByteBuffer.allocate(start + HEADER + size).order(ByteOrder.LITTLE_ENDIAN);
        page.putShort(start + 8, (short) 2).putShort(start + 10, (short) elements.size());
        int at = start + HEADER;
        page.position(at + HEADER * elements.size());
        for (Element element : elements) {
            page.putInt(at + 4, page.position() - at)
                    .putInt(at + 8, element.key.limit())
                    .putInt(at + 12, element.value.limit());
            page.put(element.key).put(element.value);
            at += HEADER;
        }
        return page.flip();
    }

    private static List<ByteBuffer> values(ByteBuffer leaf, int start) {
        return IntStream.rangeClosed(1, leaf.order(ByteOrder.LITTLE_ENDIAN).getShort(start + 10))
                .map(number -> start + HEADER * number)
                .mapToObj(at -> leaf.slice(at + leaf.getInt(at + 4) + leaf.getInt(at + 8), leaf.getInt(at + 12)))
                .toList();
    }
}
