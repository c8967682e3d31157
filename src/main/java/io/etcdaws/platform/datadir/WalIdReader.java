package io.etcdaws.platform.datadir;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import io.etcdaws.platform.protobuf.ProtobufWriter;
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
import java.util.Arrays;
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
record WalIdReader(List<Path> files) {
    private static final int HEAD = 256;
    private static final int METADATA = 1;

    /** In a varint, these bits are a multiple of the polynomial of CRC-32C. So flipping them does not change a checksum. */
    private static final long SAME_CHECKSUM = 0x639a5b26L;

    /** The directory may be missing. */
    static WalIdReader in(Path directory) throws IOException {
        return new WalIdReader(Files.isDirectory(directory) ? list(directory) : List.of());
    }

    /** The newest first. */
    private static List<Path> list(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "*.wal")) {
            found.forEach(files::add);
        }
        files.sort(Comparator.<Path>naturalOrder().reversed());
        return files;
    }

    /** Empty only if the log is missing or damaged. Fails if it cannot be read. */
    static Optional<Identity> readIdentity(Path directory) throws IOException {
        for (Path file : Files.notExists(directory) ? List.<Path>of() : list(directory)) {
            Optional<Identity> found = identity(headOf(file));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static byte[] headOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(HEAD);
        }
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
        try (FileChannel channel = FileChannel.open(files.getFirst(), StandardOpenOption.READ);
                FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
            return lock == null;
        } catch (OverlappingFileLockException _) {
            return true;
        }
    }

    private static Optional<Identity> identity(Path file) {
        try {
            return identity(headOf(file));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Empty if the start of the file is incomplete or damaged. */
    static Optional<Identity> identity(byte[] start) {
        try {
            ByteBuffer head = ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN);
            long checksum = head.getLong();
            head.position(Math.toIntExact(Long.BYTES + length(checksum) + padding(checksum)));
            head.limit(Math.toIntExact(length(head.getLong()) + head.position()));
            long type = ProtobufReader.firstNumbers(head, head.remaining())[EtcdFieldNumbers.RECORD_TYPE];
            long[] metadata = ProtobufReader.firstNumbers(head, head.remaining());
            long member = metadata[EtcdFieldNumbers.METADATA_NODE_ID];
            long cluster = metadata[EtcdFieldNumbers.METADATA_CLUSTER_ID];
            return type == METADATA && member != 0 && cluster != 0
                    ? Optional.of(new Identity(new MemberId(member), new ClusterId(cluster)))
                    : Optional.empty();
        } catch (RuntimeException _) {
            return Optional.empty();
        }
    }

    /** Gives the start of a file another cluster id, if it has this one. All checksums stay right. */
    static void changeCluster(byte[] start, ClusterId cluster) throws IOException {
        byte[] real = new ProtobufWriter()
                .number(EtcdFieldNumbers.METADATA_CLUSTER_ID, cluster.value())
                .toBytes();
        byte[] other = new ProtobufWriter()
                .number(EtcdFieldNumbers.METADATA_CLUSTER_ID, cluster.value() ^ SAME_CHECKSUM)
                .toBytes();
        if (real.length != other.length) {
            throw new IOException("the cluster id " + cluster + " is too short to be changed in a copy");
        }
        for (int at = 0; at + real.length <= Math.min(HEAD, start.length); at++) {
            if (Arrays.equals(start, at, at + real.length, real, 0, real.length)) {
                System.arraycopy(other, 0, start, at, other.length);
                return;
            }
        }
    }

    static long length(long frame) {
        return frame & 0xFF_FFFF_FFFF_FFFFL;
    }

    static long padding(long frame) {
        return frame < 0 ? frame >>> 56 & 7 : 0;
    }
}
