package io.etcdaws.datadir;

import io.etcdaws.model.ClusterId;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.MemberId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reads the member id and cluster id from etcd's write-ahead log.
 *
 * <p>From etcd 2 to 3.7, every file starts with a checksum record and a record with these ids. A record is a protocol
 * buffer after its length, which has 8 bytes in little-endian order with the padding in the lowest bits of the highest
 * byte.
 */
record WriteAheadLog(List<Path> files) {
    private static final int HEAD = 256;
    private static final int METADATA = 1;

    /** The directory may be missing. */
    static WriteAheadLog in(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "*.wal")) {
                found.forEach(files::add);
            }
        }
        files.sort(Comparator.<Path>naturalOrder().reversed());
        return new WriteAheadLog(files);
    }

    boolean isEmpty() {
        return files.isEmpty();
    }

    /** The ids in the newest readable file. */
    Optional<Identity> identity() {
        return files.stream().flatMap(file -> identity(file).stream()).findFirst();
    }

    /** Whether etcd is running: it locks the newest file. */
    boolean isOpen() throws IOException {
        if (files.isEmpty()) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(files.get(0), StandardOpenOption.READ);
                FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
            return lock == null;
        } catch (OverlappingFileLockException e) {
            return true;
        }
    }

    private static Optional<Identity> identity(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return identity(in.readNBytes(HEAD));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Empty if the start of the file is incomplete or damaged. */
    static Optional<Identity> identity(byte[] start) {
        try {
            ByteBuffer head = ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN);
            long checksum = head.getLong();
            head.position(Math.toIntExact(Long.BYTES + length(checksum) + padding(checksum)));
            ByteBuffer record = slice(head, length(head.getLong()));
            return metadata(record).map(WriteAheadLog::ids);
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    static long length(long frame) {
        return frame & 0xFF_FFFF_FFFF_FFFFL;
    }

    static long padding(long frame) {
        return frame < 0 ? frame >>> 56 & 7 : 0;
    }

    private static ByteBuffer slice(ByteBuffer from, long length) {
        ByteBuffer slice = from.slice(from.position(), Math.toIntExact(length));
        from.position(from.position() + Math.toIntExact(length));
        return slice;
    }

    /** The third field of a metadata record. */
    private static Optional<ByteBuffer> metadata(ByteBuffer record) {
        boolean isMetadata = false;
        while (record.hasRemaining()) {
            int key = Math.toIntExact(varint(record));
            if (key == (3 << 3 | 2)) {
                ByteBuffer data = slice(record, varint(record));
                return isMetadata ? Optional.of(data) : Optional.empty();
            }
            long value = varint(record);
            isMetadata |= key == 1 << 3 && value == METADATA;
        }
        return Optional.empty();
    }

    private static Identity ids(ByteBuffer metadata) {
        long member = 0;
        long cluster = 0;
        while (metadata.hasRemaining()) {
            long field = varint(metadata) >>> 3;
            long value = varint(metadata);
            if (field == 1) {
                member = value;
            } else if (field == 2) {
                cluster = value;
            }
        }
        if (member == 0 || cluster == 0) {
            throw new IllegalArgumentException("no ids");
        }
        return new Identity(new MemberId(member), new ClusterId(cluster));
    }

    static long varint(ByteBuffer bytes) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = bytes.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a number without an end");
    }
}
