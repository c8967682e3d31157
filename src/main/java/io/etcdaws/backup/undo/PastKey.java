package io.etcdaws.backup.undo;

import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.rules.undo.Treatment;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A key as it was. Its value is in a file.
 *
 * @param revision of its last change
 * @param position of the value in that file
 */
public record PastKey(Key key, Treatment.State state, long revision, long position, int size) implements DiskSort.Item {
    private static final int FIXED_BYTES = Integer.BYTES + 1 + 2 * Long.BYTES + Integer.BYTES;

    static PastKey absent(Key key) {
        return new PastKey(key, Treatment.State.ABSENT, 0, 0, 0);
    }

    public boolean exists() {
        return state != Treatment.State.ABSENT;
    }

    @SuppressWarnings("EnumOrdinal") // Only this process reads it.
    @Override
    public byte[] toBytes() {
        byte[] name = key.toBytes();
        return ByteBuffer.allocate(FIXED_BYTES + name.length)
                .putInt(name.length)
                .put(name)
                .put((byte) state.ordinal())
                .putLong(revision)
                .putLong(position)
                .putInt(size)
                .array();
    }

    @SuppressWarnings("EnumOrdinal")
    static PastKey read(DataInputStream in) throws IOException {
        return new PastKey(
                Key.of(in.readNBytes(in.readInt())),
                Treatment.State.values()[in.readByte()],
                in.readLong(),
                in.readLong(),
                in.readInt());
    }
}
