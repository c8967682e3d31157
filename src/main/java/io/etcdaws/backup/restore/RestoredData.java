package io.etcdaws.backup.restore;

import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.ReplaceableData;
import io.etcdaws.platform.files.LimitedFile;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** etcd's data on this node while a snapshot is restored: the new data is made beside the old, so that only renames are left. */
final class RestoredData {
    /** Not directly below the data directory: there a member's directory would count as etcd's. */
    private static final String WORK = "restoring";

    private static final String REQUEST = "request";
    private static final String GOES_BACK = "goes-back";

    /** The database in a member's directory. */
    private static final Path DATABASE = Path.of("snap", "db");

    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Path directory;
    private final ReplaceableData etcdData;
    private Optional<Path> kept = Optional.empty();

    private boolean created;

    RestoredData(Path directory, ReplaceableData etcdData) {
        this.directory = directory.toAbsolutePath().normalize();
        this.etcdData = etcdData;
    }

    Workspace workspace() {
        return new Workspace(directory.resolve(WORK));
    }

    /** Creates the directory if necessary, as etcd does. Fails if this user's files would not be etcd's. */
    void requireOwner() throws CommandFailed, IOException {
        created = !Files.exists(directory);
        Files.createDirectories(directory, OWNER_ONLY);
        String owner = Files.getOwner(directory).getName();
        String user = System.getProperty("user.name");
        if (!owner.equals(user)) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    "the data directory " + directory + " belongs to " + owner + "; run this command as " + owner
                            + ", not as " + user);
        }
    }

    private Path workFile(String name) throws IOException {
        return Files.createDirectories(directory.resolve(WORK)).resolve(name);
    }

    /** Deletes the directory if this run has created it and put nothing into it. */
    void deleteIfUnused() throws IOException {
        try {
            if (created) {
                Files.delete(directory);
            }
        } catch (DirectoryNotEmptyException e) {
            // It has the restored data.
        }
    }

    /**
     * Takes over a prepared data directory, so that a later run can finish the restore.
     *
     * @return the new cluster's id
     */
    ClusterId begin(Path prepared, String request, boolean goesBack) throws IOException {
        Path target = workFile("data");
        ScratchDirectory.deleteTree(target);
        Files.move(prepared, target, StandardCopyOption.ATOMIC_MOVE);
        Files.writeString(workFile(REQUEST), request);
        Files.writeString(workFile(GOES_BACK), goesBack ? request : "");
        return prepared().orElseThrow(() -> new IOException("the restored data in " + target + " has no cluster id"));
    }

    /** Whether an earlier run with this request began to replace a cluster that served. */
    boolean wentBack(String request) throws IOException {
        return note(GOES_BACK).filter(request::equals).isPresent();
    }

    /** The request that is being restored, if a restore has begun. */
    Optional<String> begun() throws IOException {
        return note(REQUEST);
    }

    /** Whether a file was written after the restore that is under way began. The restore itself writes etcd's files. */
    boolean isNewerThanRestore(Path file) throws IOException {
        return Files.isRegularFile(file)
                && !file.toAbsolutePath().normalize().startsWith(directory)
                && Files.getLastModifiedTime(file)
                                .compareTo(Files.getLastModifiedTime(
                                        directory.resolve(WORK).resolve(REQUEST)))
                        > 0;
    }

    private Optional<String> note(String name) throws IOException {
        Path note = directory.resolve(WORK).resolve(name);
        return Files.exists(note) ? Optional.of(LimitedFile.readText(note, 64 * LimitedFile.KIB)) : Optional.empty();
    }

    /** The cluster of the data that is prepared, and not in place yet. */
    Optional<ClusterId> prepared() {
        return clusterOf(directory.resolve(WORK).resolve("data/member").resolve(DATABASE));
    }

    /** The cluster that a member's database belongs to, as its write-ahead log says. */
    Optional<ClusterId> clusterOf(Path database) {
        Path log = database.resolveSibling("../wal").normalize();
        return new EtcdData(directory, EtcdData.Origin.SETTING, Optional.of(log))
                .inspect()
                .directory()
                .identity()
                .map(DataDirectory.Identity::cluster);
    }

    /** Where a snapshot of the replaced cluster is kept if there is no other place. */
    Path replacedFile(Instant now) {
        return directory.resolve(
                "replaced-" + now.truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "") + ".db");
    }

    Path presentDatabase() {
        return directory.resolve("member").resolve(DATABASE);
    }

    /** The databases that were set aside, the latest first. */
    List<Path> oldDatabases() throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(child -> child.getFileName().toString().startsWith("member.old-"))
                    .sorted(Comparator.reverseOrder())
                    .map(child -> child.resolve(DATABASE))
                    .filter(Files::isRegularFile)
                    .toList();
        }
    }

    /** Whether an etcd runs with the present data. */
    boolean isInUse() throws IOException {
        return etcdData.isInUse();
    }

    /**
     * Stops etcd and sets its data aside.
     *
     * @return where it is kept now; empty if there was none
     */
    Optional<Path> setOldAside(Instant now) throws IOException {
        if (!Files.exists(directory.resolve("member"), LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        if (!etcdData.endEtcd()) {
            throw new IOException(
                    "cannot find the process of etcd; stop etcd on this node, then run the command again");
        }
        kept = Optional.of(etcdData.setAside(now));
        return kept;
    }

    /** Puts the data back that this run has set aside, if any. */
    void putBack(InstanceId self) throws IOException {
        if (kept.isPresent()) {
            etcdData.adopt(kept.get(), self);
            kept = Optional.empty();
        }
    }

    void putInPlace(InstanceId self) throws IOException {
        etcdData.adopt(workFile("data").resolve("member"), self);
    }

    /** When that was done, unless {@link #cleanUp} was done since. */
    Optional<Instant> placedAt() throws IOException {
        Path made = directory.resolve(WORK).resolve("data");
        return Files.exists(made) && !Files.exists(made.resolve("member"))
                ? Optional.of(Files.getLastModifiedTime(made).toInstant())
                : Optional.empty();
    }

    /** Deletes what was only made for the restore. The workspaces of other runs stay. */
    void cleanUp() throws IOException {
        for (String name : List.of("data", REQUEST, GOES_BACK)) {
            ScratchDirectory.deleteTree(directory.resolve(WORK).resolve(name));
        }
    }
}
