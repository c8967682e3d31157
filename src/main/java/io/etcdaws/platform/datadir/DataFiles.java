package io.etcdaws.platform.datadir;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.FreeDiskSpace;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.ProcessUser;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Reads and copies the files that etcd starts from. It never changes them. */
public final class DataFiles {
    private static final int PART_BYTES = 64 * SizeLimitedReader.KIB;

    private final Path member;
    private final Path snapshots;
    private final Path log;

    DataFiles(Path member, Path log) {
        this.member = member;
        this.snapshots = member.resolve("snap");
        this.log = log;
    }

    public Path database() {
        return snapshots.resolve("db");
    }

    /** The directory that contains {@code member}. */
    public Path directory() {
        return member.resolveSibling(".");
    }

    /** Returns empty if the file system does not tell its size. */
    public Optional<FreeDiskSpace> freeSpace() {
        try {
            FileStore disk = diskOf(member);
            // Root may also use the blocks that the file system reserves.
            long free = ProcessUser.isRoot() ? disk.getUnallocatedSpace() : disk.getUsableSpace();
            return disk.getTotalSpace() > 0
                    ? Optional.of(new FreeDiskSpace(free, disk.equals(diskOf(log))))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static FileStore diskOf(Path directory) throws IOException {
        return Files.getFileStore(nearestTo(directory));
    }

    /** etcd creates a missing directory, on the disk of the directory above it. */
    private static Path nearestTo(Path directory) {
        Path above = directory.toAbsolutePath().getParent();
        return above != null && Files.notExists(directory, LinkOption.NOFOLLOW_LINKS) ? nearestTo(above) : directory;
    }

    /** Returns the id of the EBS volume with the write-ahead log, or empty if the machine does not tell it. */
    public Optional<String> volume() throws IOException {
        return EbsVolumeFinder.of(nearestTo(log));
    }

    /** Returns the ids of the EBS volumes with the log and the database, or empty unless the machine tells both. */
    public Optional<Set<String>> volumes() {
        try {
            Optional<String> ofDatabase = Files.exists(database()) ? EbsVolumeFinder.of(database()) : Optional.empty();
            return volume().flatMap(ofLog -> ofDatabase.map(other -> Set.copyOf(List.of(ofLog, other))));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The index of the last entry in the write-ahead log. */
    public long lastEntry() throws IOException {
        return WalEndFinder.of(WalIdReader.in(log));
    }

    /** Whether the database has another disk than the log, and no other file shows that this disk is mounted. */
    public boolean mayLackMount() throws IOException {
        return (!log.startsWith(member) || Files.isSymbolicLink(snapshots))
                && snapshotFiles("*.snap").isEmpty();
    }

    /** A number that changes whenever a file is written, added or deleted. */
    public long stamp() throws IOException {
        long stamp = 0;
        for (Path file : all()) {
            stamp += Objects.hash(
                    String.valueOf(file.getFileName()),
                    Files.size(file),
                    Files.getLastModifiedTime(file).toInstant());
        }
        return stamp;
    }

    public long bytes() throws IOException {
        return all().stream().mapToLong(file -> file.toFile().length()).sum();
    }

    /**
     * Copies the files into a new data directory. An etcd with that copy calls the real members, and would vote and acknowledge writes as this
     * member. So the copy gets another cluster id, for which they refuse all its messages.
     */
    public void copyAsOtherCluster(ClusterId cluster, Path directory) throws IOException {
        Path toSnapshots = Files.createDirectories(directory.resolve("member/snap"));
        Path toLog = Files.createDirectories(directory.resolve("member/wal"));
        for (Path file : all()) {
            boolean isLog = file.toString().endsWith(".wal");
            copy(
                    file,
                    (isLog ? toLog : toSnapshots).resolve(file.getFileName()),
                    isLog ? Optional.of(cluster) : Optional.empty());
        }
    }

    /** Skips the zeros with which etcd reserves its files. */
    private static void copy(Path from, Path to, Optional<ClusterId> toChange) throws IOException {
        byte[] zeros = new byte[PART_BYTES];
        byte[] part = new byte[PART_BYTES];
        try (InputStream in = Files.newInputStream(from);
                RandomAccessFile out = new RandomAccessFile(to.toFile(), "rw")) {
            long at = 0;
            for (int count; (count = in.readNBytes(part, 0, PART_BYTES)) > 0; at += count) {
                if (at == 0 && toChange.isPresent()) {
                    WalIdReader.changeCluster(part, toChange.get());
                }
                if (!Arrays.equals(part, zeros)) {
                    out.seek(at);
                    out.write(part, 0, count);
                }
            }
            out.setLength(at);
        }
    }

    private List<Path> all() throws IOException {
        List<Path> files = snapshotFiles("{db,*.snap,*.snap.db}");
        files.addAll(WalIdReader.in(log).files());
        return files;
    }

    private List<Path> snapshotFiles(String pattern) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> matching = Files.newDirectoryStream(snapshots, pattern)) {
            matching.forEach(files::add);
        } catch (NoSuchFileException _) {
            // etcd creates the directory again.
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return files;
    }
}
