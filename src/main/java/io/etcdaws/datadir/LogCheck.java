package io.etcdaws.datadir;

import io.etcdaws.files.LimitedFile;
import io.etcdaws.protobuf.Field;
import io.etcdaws.protobuf.ProtobufReader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Checks the checksums in etcd's write-ahead log, as etcd does when it starts. {@link WriteAheadLog} describes the records. Each has the
 * CRC-32C of all data up to its end.
 *
 * <p>An incomplete last record is no damage: a crash leaves one, and etcd drops it.
 */
final class LogCheck {
    private static final int ENTRY = 2;
    private static final int STATE = 3;
    private static final int CHECKSUM = 4;
    private static final int SNAPSHOT = 5;
    private static final int SECTOR_BYTES = 512;

    /** The JDK's CRC32C cannot continue from a given value. */
    private static final int[] CRC_TABLE =
            IntStream.range(0, 256).map(LogCheck::crcOfByte).toArray();

    /**
     * The indexes of log entries.
     *
     * @param last the highest that the log knows
     * @param snapshot that of the newest committed snapshot, or 0. The log may lack the entries before it
     * @param hole whether something was written after the place where etcd stops reading
     */
    record Indexes(long last, long snapshot, boolean hole) {}

    /** A record can be larger than the heap allows. */
    private final byte[] part = new byte[64 * LimitedFile.KIB];

    private final NavigableSet<Long> snapshots = new TreeSet<>(Set.of(0L));
    private int crc;
    private long last;
    private long committed;

    private LogCheck() {}

    static Indexes run(WriteAheadLog log) throws IOException, Damage {
        LogCheck check = new LogCheck();
        boolean hole = false;
        for (int newer = log.files().size() - 1; newer >= 0; newer--) {
            Path file = log.files().get(newer);
            long end = check.readFile(file, newer == 0);
            hole = newer == 0 && hasDataAfter(file, end);
        }
        return new Indexes(
                check.last,
                check.snapshots.headSet(check.committed, true).stream().reduce(0L, Math::max),
                hole);
    }

    /** Reads only the newest file. etcd itself refuses a hole in any other. */
    static boolean hasHole(WriteAheadLog log) throws IOException, Damage {
        Path newest = log.files().get(0);
        return hasDataAfter(newest, new LogCheck().readFile(newest, true));
    }

    /** Returns the position after the last record, which may be incomplete. */
    private long readFile(Path file, boolean newest) throws IOException, Damage {
        long size = Files.size(file);
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            for (long at = 0; at + Long.BYTES <= size; ) {
                long frame = Long.reverseBytes(in.readLong());
                if (frame == 0) {
                    return at;
                }
                long start = at + Long.BYTES;
                long end = start + WriteAheadLog.length(frame) + WriteAheadLog.padding(frame);
                if (end > size || !readRecord(in, WriteAheadLog.length(frame))) {
                    if (newest && (end > size || hasEmptySector(file, start, end))) {
                        return Math.min(end, size);
                    }
                    throw new Damage(
                            "the write-ahead log " + file.getFileName() + " has a wrong checksum at byte " + at);
                }
                in.skipNBytes(WriteAheadLog.padding(frame));
                at = end;
            }
            return size;
        }
    }

    private static boolean hasDataAfter(Path file, long position) throws IOException {
        byte[] zeros = new byte[64 * LimitedFile.KIB];
        byte[] read = new byte[zeros.length];
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(position);
            for (int count; (count = in.read(read)) > 0; ) {
                if (!Arrays.equals(read, 0, count, zeros, 0, count)) {
                    return true;
                }
            }
            return false;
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
        return type == ENTRY || type == STATE || type == SNAPSHOT;
    }

    private void noteIndex(long type, long[] content) {
        if (type == ENTRY) {
            last = Math.max(last, content[Field.ENTRY_INDEX]);
        } else if (type == STATE) {
            committed = content[Field.HARD_STATE_COMMIT];
        } else if (type == SNAPSHOT) {
            snapshots.add(content[Field.SNAPSHOT_INDEX]);
            last = Math.max(last, content[Field.SNAPSHOT_INDEX]);
        }
    }

    /** A write that was interrupted has left the zeros with which etcd reserves the file. */
    private static boolean hasEmptySector(Path file, long start, long end) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            in.skipNBytes(start);
            for (long at = start; at < end; ) {
                int bytes = (int) Math.min(end - at, SECTOR_BYTES - at % SECTOR_BYTES);
                if (Arrays.equals(in.readNBytes(bytes), new byte[bytes])) {
                    return true;
                }
                at += bytes;
            }
            return false;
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
