package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.LimitedFile;
import io.etcdaws.platform.protobuf.Field;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/**
 * Finds the last entry that etcd can read in its write-ahead log. {@link WriteAheadLog} describes the records. Each has the CRC-32C of all
 * data up to its end.
 */
final class LogEnd {
    private static final int ENTRY = 2;

    private static final int CHECKSUM = 4;
    private static final int SNAPSHOT = 5;

    /** The JDK's CRC32C cannot continue from a given value. */
    private static final int[] CRC_TABLE =
            IntStream.range(0, 256).map(LogEnd::crcOfByte).toArray();

    /** A record can be larger than the heap allows. */
    private final byte[] part = new byte[64 * LimitedFile.KIB];

    private int crc;
    private long entry;
    private long snapshot;

    private LogEnd() {}

    /** The index of that entry. Usually reads only the newest file, because etcd itself refuses a gap in any other. */
    static long of(WriteAheadLog log) throws IOException {
        LogEnd end = new LogEnd();
        for (int older = 0; older < log.files().size() && end.entry == 0; older++) {
            end.readFile(log.files().get(older));
        }
        return Math.max(end.entry, end.snapshot);
    }

    private void readFile(Path file) throws IOException {
        crc = 0;
        long left = Files.size(file);
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            while (left >= Long.BYTES) {
                long frame = Long.reverseBytes(in.readLong());
                left -= Long.BYTES + WriteAheadLog.length(frame) + WriteAheadLog.padding(frame);
                if (frame == 0 || left < 0 || !readRecord(in, WriteAheadLog.length(frame))) {
                    return;
                }
                in.skipNBytes(WriteAheadLog.padding(frame));
            }
        }
    }

    /** Returns whether the record is valid. */
    private boolean readRecord(DataInputStream in, long length) throws IOException {
        int first = (int) Math.min(length, part.length);
        in.readFully(part, 0, first);
        ByteBuffer head = ByteBuffer.wrap(part, 0, first);
        try {
            long[] record = ProtobufReader.firstNumbers(head, length);
            int stored = (int) record[Field.RECORD_CRC];
            if (record[Field.RECORD_TYPE] == CHECKSUM) {
                // It continues the file before, which etcd may have deleted.
                boolean continues = crc == 0 || crc == stored;
                crc = stored;
                return continues && length == first;
            }
            addToCrc(head.position(), first);
            long[] content = ProtobufReader.firstNumbers(
                    head, isIndexed(record[Field.RECORD_TYPE]) ? length - head.position() : 0);
            for (long left = length - first; left > 0; left -= part.length) {
                int bytes = (int) Math.min(left, part.length);
                in.readFully(part, 0, bytes);
                addToCrc(0, bytes);
            }
            if (crc == stored) {
                noteIndex(record[Field.RECORD_TYPE], content);
            }
            return crc == stored;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean isIndexed(long type) {
        return type == ENTRY || type == SNAPSHOT;
    }

    private void noteIndex(long type, long[] content) {
        if (type == ENTRY) {
            entry = content[Field.ENTRY_INDEX]; // It replaces all entries from its index on.
        } else if (type == SNAPSHOT) {
            snapshot = Math.max(snapshot, content[Field.SNAPSHOT_INDEX]);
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
