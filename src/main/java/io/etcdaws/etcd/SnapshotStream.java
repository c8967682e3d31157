package io.etcdaws.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The snapshot in the answer to etcd's call {@code Maintenance/Snapshot}: the field {@code blob} of each message, joined. */
final class SnapshotStream extends InputStream {
    /** etcd sends 32 KB in each. */
    private static final int LONGEST_MESSAGE = 4 * 1024 * 1024;

    private static final int BLOB = 3;
    private static final int NUMBER = 0;
    private static final int BYTES = 2;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final InputStream frames;
    private ByteBuffer blob = EMPTY;

    /** For all messages, because a new array for each would keep the garbage collector busy. */
    private byte[] message = new byte[64 * 1024];

    SnapshotStream(InputStream frames) {
        this.frames = frames;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        while (!blob.hasRemaining()) {
            boolean ended = fill(1) == 0; // The first byte says whether the message is compressed.
            if (ended) {
                return -1;
            }
            blob = blobIn(bytes(bytes(Integer.BYTES).getInt()));
        }
        int count = Math.min(length, blob.remaining());
        blob.get(into, from, count);
        return count;
    }

    private ByteBuffer bytes(int count) throws IOException {
        if (count < 0 || count > LONGEST_MESSAGE) {
            throw notASnapshot();
        }
        if (count > message.length) {
            message = new byte[count];
        }
        if (fill(count) < count) {
            throw broken("it ends within a message", null);
        }
        return ByteBuffer.wrap(message, 0, count);
    }

    /** Pekko wraps the cause, so that its message begins with the name of a class. */
    private int fill(int count) throws IOException {
        try {
            return frames.readNBytes(message, 0, count);
        } catch (IOException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw broken(Objects.requireNonNullElse(cause.getMessage(), "the connection was closed"), e);
        }
    }

    private static IOException broken(String why, @Nullable IOException cause) {
        return new IOException(
                "etcd stopped sending the snapshot (" + why
                        + "). Check that it runs (systemctl status etcd), and try again",
                cause);
    }

    private static IOException notASnapshot() {
        return new IOException("the member did not send a valid etcd snapshot");
    }

    /** Reads a message of protocol buffers: each field begins with its number and its type. */
    private static ByteBuffer blobIn(ByteBuffer message) throws IOException {
        ByteBuffer found = EMPTY;
        while (message.hasRemaining()) {
            long field = number(message);
            switch ((int) field & 7) {
                case NUMBER -> number(message);
                case BYTES -> {
                    int length = (int) number(message);
                    if (field >> 3 == BLOB) {
                        found = message.slice(message.position(), length);
                    }
                    message.position(message.position() + length);
                }
                default -> throw notASnapshot();
            }
        }
        return found;
    }

    private static long number(ByteBuffer message) {
        long value = 0;
        byte next;
        int shift = 0;
        do {
            next = message.get();
            value |= (long) (next & 0x7f) << shift;
            shift += 7;
        } while (next < 0);
        return value;
    }

    @Override
    public void close() throws IOException {
        frames.close();
    }
}
