package io.etcdaws.platform.protobuf;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Reads one message of protocol buffers from a stream, field by field. Only the field that is asked for is in memory. */
public final class ProtobufReader {
    private static final int NUMBER = 0;
    private static final int EIGHT_BYTES = 1;
    private static final int BYTES = 2;
    private static final int FOUR_BYTES = 5;

    private final InputStream in;
    private long left;
    private int field;
    private long value;
    private long unread;
    private Optional<ProtobufReader> inner = Optional.empty();

    public ProtobufReader(InputStream in, long length) {
        this.in = in;
        this.left = length;
    }

    public static ProtobufReader of(ByteBuffer message) {
        return new ProtobufReader(streamOf(message.duplicate()), message.remaining());
    }

    /**
     * The numbers with which a message begins, by their field up to 3. The buffer needs only that part of the message, and stops at the
     * content of the first other field.
     *
     * @throws IllegalArgumentException if it is no message
     */
    public static long[] firstNumbers(ByteBuffer head, long length) {
        long[] numbers = new long[4];
        try {
            for (var message = new ProtobufReader(streamOf(head), length); message.next() && !message.hasBytes(); ) {
                if (message.field >= 0 && message.field < numbers.length) {
                    numbers[message.field] = message.value;
                }
            }
            return numbers;
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** The number in a field of a message; 0 if it has none. */
    public static long numberIn(ByteBuffer message, int field) throws IOException {
        for (ProtobufReader reader = of(message); reader.next(); ) {
            if (reader.field == field) {
                return reader.value;
            }
        }
        return 0;
    }

    private static InputStream streamOf(ByteBuffer bytes) {
        return new InputStream() {
            @Override
            public int read() {
                return bytes.hasRemaining() ? Byte.toUnsignedInt(bytes.get()) : -1;
            }

            @Override
            public int read(byte[] into, int from, int most) {
                int count = Math.min(most, bytes.remaining());
                bytes.get(into, from, count);
                return count == 0 && most > 0 ? -1 : count;
            }

            @Override
            public long skip(long most) {
                int count = (int) Math.min(most, bytes.remaining());
                bytes.position(bytes.position() + count);
                return count;
            }
        };
    }

    /** Skips the rest of the present field, and returns whether there is another one. */
    public boolean next() throws IOException {
        skipField();
        if (left == 0) {
            return false;
        }
        long key = varint();
        field = (int) (key >>> 3);
        int type = (int) key & 7;
        value = switch (type) {
            case NUMBER, BYTES -> varint();
            // No field that is read has a fixed width, so these only need to be skipped.
            case EIGHT_BYTES -> Long.BYTES;
            case FOUR_BYTES -> Integer.BYTES;
            default -> throw new IOException("it is no message of etcd");
        };
        unread = type == NUMBER ? 0 : value;
        left -= unread;
        if (unread < 0 || left < 0) {
            throw new IOException("it is no message of etcd");
        }
        return true;
    }

    private void skipField() throws IOException {
        if (inner.isPresent()) {
            inner.get().skipField();
            unread = inner.get().left;
            inner = Optional.empty();
        }
        in.skipNBytes(unread);
        unread = 0;
    }

    public int field() {
        return field;
    }

    /** The field's number, or the length of its bytes. */
    public long number() {
        return value;
    }

    public ByteString bytes() throws IOException {
        byte[] bytes = new byte[Math.toIntExact(unread)];
        readBytes(bytes, 0, bytes.length);
        return ByteString.fromArrayUnsafe(bytes);
    }

    /** Whether the field has bytes that were not read yet. */
    public boolean hasBytes() {
        return unread > 0;
    }

    /** Reads the next of the field's bytes into an array, and returns how many. */
    public int readBytes(byte[] into, int from, int length) throws IOException {
        int count = (int) Math.min(length, unread);
        if (in.readNBytes(into, from, count) < count) {
            throw new EOFException("it ends within a message");
        }
        unread -= count;
        return count;
    }

    /** The field as a message, which can be read until the next call of {@link #next}. */
    public ProtobufReader message() {
        inner = Optional.of(new ProtobufReader(in, unread));
        return inner.get();
    }

    private long varint() throws IOException {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("it ends within a message");
            }
            left--;
            number |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return number;
            }
        }
        throw new IOException("it is no message of etcd");
    }
}
