package io.etcdaws.platform.datadir;

import io.etcdaws.model.etcd.LogPosition;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/**
 * Reads the entries and snapshot marks of etcd's write-ahead log. {@link WalIdReader} describes the records. Each has the CRC-32C of all
 * data up to its end.
 */
final class WalReader {
    /** Receives the valid records of a file in their order. */
    interface Listener {
        /**
         * An entry replaces all earlier entries from its index on.
         *
         * @param request the first bytes of the entry's request; empty if the entry changes the members
         */
        void entry(long index, byte[] request);

        /** Follows {@link #entry}, and says where the whole request is in the file. Its length is 0 if the entry has none. */
        default void requestAt(LogPosition entry, long offset, long length) {}

        /** etcd has saved its state up to this index, and replays only later entries. */
        void snapshot(long index);
    }

    private static final int ENTRY = 2;
    private static final int CHECKSUM = 4;
    private static final int SNAPSHOT = 5;
    private static final int NORMAL_ENTRY = 0;
    private static final int START_BYTES = 128;

    /** The JDK's CRC32C cannot continue from a given value. */
    private static final int[] CRC_TABLE =
            IntStream.range(0, 256).map(WalReader::crcOfByte).toArray();

    /** A record can be larger than the heap allows. */
    private final byte[] part = new byte[64 * SizeLimitedReader.KIB];

    private final Listener listener;
    private int crc;

    WalReader(Listener listener) {
        this.listener = listener;
    }

    /** Stops at the first record that is incomplete or damaged. Returns where the valid records end. */
    long readFile(Path file) throws IOException {
        crc = 0;
        long size = Files.size(file);
        long left = size;
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            while (left >= Long.BYTES) {
                long frame = Long.reverseBytes(in.readLong());
                long offset = size - left + Long.BYTES;
                left -= Long.BYTES + WalIdReader.length(frame) + WalIdReader.padding(frame);
                if (frame == 0 || left < 0 || !readRecord(in, offset, WalIdReader.length(frame))) {
                    return offset - Long.BYTES;
                }
                in.skipNBytes(WalIdReader.padding(frame));
            }
        }
        return size - left;
    }

    /** Returns whether the record is valid. */
    private boolean readRecord(DataInputStream in, long offset, long length) throws IOException {
        int first = (int) Math.min(length, part.length);
        in.readFully(part, 0, first);
        ByteBuffer head = ByteBuffer.wrap(part, 0, first);
        try {
            long[] record = ProtobufReader.firstNumbers(head, length);
            int stored = (int) record[EtcdFieldNumbers.RECORD_CRC];
            if (record[EtcdFieldNumbers.RECORD_TYPE] == CHECKSUM) {
                // It continues the file before, which etcd may have deleted.
                boolean continues = crc == 0 || crc == stored;
                crc = stored;
                return continues && length == first;
            }
            addToCrc(head.position(), first);
            long[] content = ProtobufReader.firstNumbers(
                    head, isIndexed(record[EtcdFieldNumbers.RECORD_TYPE]) ? length - head.position() : 0);
            int before = head.position();
            byte[] start = new byte[Math.min(head.remaining(), START_BYTES)];
            head.get(start);
            for (long left = length - first; left > 0; left -= part.length) {
                int bytes = (int) Math.min(left, part.length);
                in.readFully(part, 0, bytes);
                addToCrc(0, bytes);
            }
            if (crc == stored) {
                report(record[EtcdFieldNumbers.RECORD_TYPE], content, start, offset + before, length - before);
            }
            return crc == stored;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static boolean isIndexed(long type) {
        return type == ENTRY || type == SNAPSHOT;
    }

    private void report(long type, long[] content, byte[] start, long offset, long length) {
        if (type == ENTRY) {
            boolean isRequest = content[EtcdFieldNumbers.ENTRY_TYPE] == NORMAL_ENTRY;
            listener.entry(content[EtcdFieldNumbers.ENTRY_INDEX], isRequest ? start : new byte[0]);
            listener.requestAt(
                    new LogPosition(content[EtcdFieldNumbers.ENTRY_TERM], content[EtcdFieldNumbers.ENTRY_INDEX]),
                    offset,
                    isRequest ? length : 0);
        } else if (type == SNAPSHOT) {
            listener.snapshot(content[EtcdFieldNumbers.SNAPSHOT_INDEX]);
        }
    }

    private void addToCrc(int from, int to) {
        int value = ~crc;
        for (int at = from; at < to; at++) {
            value = CRC_TABLE[(value ^ part[at]) & 0xff] ^ (value >>> 8);
        }
        crc = ~value;
    }

    private static int crcOfByte(int octet) {
        int value = octet;
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            value = (value >>> 1) ^ ((value & 1) * 0x82F63B78);
        }
        return value;
    }
}
