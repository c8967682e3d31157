package io.etcdaws.restore;

import io.etcdaws.datadir.EtcdData;
import io.etcdaws.files.LimitedFile;
import io.etcdaws.model.ClusterId;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.InstanceId;
import io.etcdaws.model.Node;
import io.etcdaws.model.Policy;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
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

    /** The database in a member's directory. */
    static final Path DATABASE = Path.of("snap", "db");

    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Path directory;
    private final EtcdData etcdData;
    private final EtcdTool tool;
    private final Policy policy;
    private Optional<Path> kept = Optional.empty();

    RestoredData(Path directory, EtcdTool tool, Policy policy) {
        this.directory = directory;
        this.etcdData = new EtcdData(directory, EtcdData.Origin.SETTING, Optional.empty());
        this.tool = tool;
        this.policy = policy;
    }

    /** Creates the directory if necessary, as etcd does. Fails if this user's files would not be etcd's. */
    void requireOwner() throws CommandFailed, IOException {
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

    /** Where this run puts a snapshot that it has fetched. */
    Path fetchedFile() throws IOException {
        return workFile("fetched-" + ProcessHandle.current().pid());
    }

    /** Deletes the fetched snapshot. What another run has prepared stays. */
    void deleteFetched() throws IOException {
        Files.deleteIfExists(fetchedFile());
        try {
            Files.delete(directory.resolve(WORK));
        } catch (DirectoryNotEmptyException e) {
            // A restore is under way.
        }
    }

    void begin(String request) throws IOException {
        Files.writeString(workFile(REQUEST), request);
    }

    /** The request that is being restored, if a restore has begun. */
    Optional<String> begun() throws IOException {
        Path note = directory.resolve(WORK).resolve(REQUEST);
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
    Path replacedFile() {
        return directory.resolve("replaced-"
                + Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "") + ".db");
    }

    /** The databases of this node's members: the present one first, then those that were set aside, the latest first. */
    List<Path> databases() throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(child -> child.getFileName().toString().matches("member(\\.old-.*)?"))
                    .sorted(Comparator.comparing((Path child) -> !child.endsWith("member"))
                            .thenComparing(Comparator.<Path>reverseOrder()))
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
     * Makes a data directory from a snapshot, which is not in place yet.
     *
     * @return the new cluster's id
     */
    ClusterId prepare(Path file, boolean checked, Node self) throws IOException {
        Path target = workFile("data");
        delete(target);
        // Old members would take a cluster with the same token for theirs.
        String token =
                policy.clusterToken() + "-" + Long.toHexString(Instant.now().toEpochMilli());
        String peerUrl = policy.peerUrl(self.address()).text();
        tool.restore(file, checked, target, new EtcdTool.NewMember(self.id().value(), peerUrl, token));
        return prepared().orElseThrow(() -> new IOException("the restored data in " + target + " has no cluster id"));
    }

    /**
     * Stops etcd and sets its data aside.
     *
     * @return where it is kept now; empty if there was none
     */
    Optional<Path> setOldAside() throws IOException {
        if (!Files.exists(directory.resolve("member"), LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        if (!etcdData.endEtcd()) {
            throw new IOException(
                    "cannot find the process of etcd; stop etcd on this node, then run the command again");
        }
        kept = Optional.of(etcdData.setAside(Instant.now()));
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

    /** Whether that was done, and {@link #cleanUp} was not. */
    boolean isPlaced() {
        Path made = directory.resolve(WORK).resolve("data");
        return Files.exists(made) && !Files.exists(made.resolve("member"));
    }

    /** Deletes what was only made for the restore. */
    void cleanUp() throws IOException {
        delete(directory.resolve(WORK));
    }

    /** Deletes a file or a directory with its content, if it exists. */
    static void delete(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
