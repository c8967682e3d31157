package io.etcdaws.backup.undo;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeyUndoAction;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A key as it was. Its value is in a file.
 *
 * @param revision of its last change
 * @param position of the value in that file
 */
public record KeyAtRevision(EtcdKey key, KeyUndoAction.State state, long revision, long position, int size)
        implements DiskSort.Item {
    private static final int FIXED_BYTES = Integer.BYTES + 1 + 2 * Long.BYTES + Integer.BYTES;

    static KeyAtRevision absent(EtcdKey key) {
        return new KeyAtRevision(key, KeyUndoAction.State.ABSENT, 0, 0, 0);
    }

    public boolean exists() {
        return state != KeyUndoAction.State.ABSENT;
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
    static KeyAtRevision read(DataInputStream in) throws IOException {
        return new KeyAtRevision(
                EtcdKey.of(in.readNBytes(in.readInt())),
                KeyUndoAction.State.values()[in.readByte()],
                in.readLong(),
                in.readLong(),
                in.readInt());
    }
}
