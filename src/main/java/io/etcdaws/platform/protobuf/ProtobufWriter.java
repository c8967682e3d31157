package io.etcdaws.platform.protobuf;

import java.io.ByteArrayOutputStream;
import org.apache.pekko.util.ByteString;

/** Builds a message of protocol buffers. */
public final class ProtobufWriter {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    public ProtobufWriter number(int field, long value) {
        varint((long) field << 3);
        varint(value);
        return this;
    }

    public ProtobufWriter bytes(int field, ByteString value) {
        begin(field, value.size());
        bytes.writeBytes(value.toArrayUnsafe());
        return this;
    }

    public ProtobufWriter message(int field, ProtobufWriter message) {
        begin(field, message.size());
        bytes.writeBytes(message.toBytes());
        return this;
    }

    /** Begins a field whose bytes the caller writes after this message. */
    public ProtobufWriter begin(int field, long length) {
        varint((long) field << 3 | 2);
        varint(length);
        return this;
    }

    /** Adds the fields of another message. */
    public ProtobufWriter then(ProtobufWriter more) {
        bytes.writeBytes(more.toBytes());
        return this;
    }

    public int size() {
        return bytes.size();
    }

    public byte[] toBytes() {
        return bytes.toByteArray();
    }

    private void varint(long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            bytes.write(((int) rest & 0x7f) | 0x80);
        }
        bytes.write((int) rest);
    }
}
