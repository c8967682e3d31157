package io.etcdaws.backup.restore.replay;

import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Appends committed entries to the write-ahead log that {@code etcdutl snapshot restore} leaves. The format is the same from etcd 3.4 to 3.7.
 *
 * <p>A record has a type, a checksum and data. Its length comes before it, in 8 bytes in little-endian order, and it is padded to a multiple
 * of 8 bytes. The checksum runs over the data of all records so far.
 */
final class WalAppender implements Closeable {
    static final int ENTRY = 2;
    private static final int STATE = 3;
    static final long TERM = 1;
    private static final long LENGTH_BITS = (1L << 56) - 1;

    private final CRC32C checksum = new CRC32C();
    private final OutputStream checksummed = new CheckedOutputStream(OutputStream.nullOutputStream(), checksum);
    private final OutputStream out;
    private final FileChannel channel;
    private final long start;
    private long index;

    WalAppender(Path dataDirectory) throws IOException {
        Path file = fileIn(dataDirectory);
        start = readRecords(file);
        channel = FileChannel.open(file, StandardOpenOption.WRITE).position(start);
        out = new BufferedOutputStream(Channels.newOutputStream(channel), 256 * 1024);
    }

    static Path fileIn(Path dataDirectory) {
        return dataDirectory.resolve("member/wal/0000000000000000-0000000000000000.wal");
    }

    /** Removes all that was appended. Afterwards, this appender may only be closed. */
    void discard() throws IOException {
        out.flush();
        channel.truncate(start);
    }

    /** Reads the existing records, and returns the offset at which they end. The rest of the file is filled with zeros. */
    private long readRecords(Path file) throws IOException {
        long end = 0;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            for (long length = readLength(in); length > 0; length = readLength(in)) {
                readRecord(new ProtobufReader(in, length));
                in.skipNBytes(padding(length));
                end += Long.BYTES + length + padding(length);
            }
        }
        return end;
    }

    static long readLength(InputStream in) throws IOException {
        byte[] frame = in.readNBytes(Long.BYTES);
        return frame.length < Long.BYTES
                ? 0
                : ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).getLong() & LENGTH_BITS;
    }

    private void readRecord(ProtobufReader record) throws IOException {
        while (record.next()) {
            if (record.field() == EtcdFieldNumbers.RECORD_TYPE && record.number() == ENTRY) {
                index++;
            } else if (record.field() == EtcdFieldNumbers.RECORD_DATA) {
                checksum.update(record.bytes().toArrayUnsafe());
            }
        }
    }

    /** Returns the index of the last entry. */
    long index() {
        return index;
    }

    /** Appends an entry whose request consists of {@code head}, followed by the {@code restBytes} bytes of {@code rest}. */
    void append(ProtobufWriter head, long restBytes, ChangeFileDirectory.Content rest) throws IOException {
        ProtobufWriter entry = new ProtobufWriter()
                .number(EtcdFieldNumbers.ENTRY_TERM, TERM)
                .number(EtcdFieldNumbers.ENTRY_INDEX, ++index)
                .begin(EtcdFieldNumbers.ENTRY_DATA, head.size() + restBytes)
                .then(head);
        write(ENTRY, entry.toBytes(), restBytes, rest);
    }

    /** Marks all entries as committed, so that etcd applies them when it starts. */
    void commit() throws IOException {
        write(
                STATE,
                new ProtobufWriter()
                        .number(EtcdFieldNumbers.HARD_STATE_TERM, TERM)
                        .number(EtcdFieldNumbers.HARD_STATE_COMMIT, index)
                        .toBytes(),
                0,
                _ -> {});
    }

    private void write(int type, byte[] head, long restBytes, ChangeFileDirectory.Content rest) throws IOException {
        checksum.update(head);
        rest.writeTo(checksummed);
        ProtobufWriter record = new ProtobufWriter()
                .number(EtcdFieldNumbers.RECORD_TYPE, type)
                .number(EtcdFieldNumbers.RECORD_CRC, checksum.getValue())
                .begin(EtcdFieldNumbers.RECORD_DATA, head.length + restBytes);
        long length = record.size() + head.length + restBytes;
        int padding = padding(length);
        long frame = padding == 0 ? length : length | ((0x80L + padding) << 56);
        out.write(ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(frame)
                .array());
        out.write(record.toBytes());
        out.write(head);
        rest.writeTo(out);
        out.write(new byte[padding]);
    }

    static int padding(long length) {
        return (int) (-length & 7);
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
