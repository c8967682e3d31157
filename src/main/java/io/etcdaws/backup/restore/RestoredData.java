package io.etcdaws.backup.restore;

import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.restore.Boot;
import io.etcdaws.backup.rules.restore.Choice;
import io.etcdaws.backup.rules.restore.RestoreCall;
import io.etcdaws.model.RevisionLimit;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.DamagedSnapshot;
import io.etcdaws.platform.datadir.EtcdTool;
import io.etcdaws.platform.datadir.OldDatabases;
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
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** etcd's data on this node while a snapshot is restored: the new data is made beside the old, so that only renames are left. */
final class RestoredData {
    /** Not directly below the data directory: there a member's directory would count as etcd's. */
    private static final String WORK = "restoring";

    private static final String REQUEST = "request";
    private static final String GOES_BACK = "goes-back";
    private static final String TYPED = "typed";
    private static final String KEPT = "kept";
    private static final String BOOT = "boot";
    private static final String LOST_AT = "lost-at";

    /** The database in a member's directory. */
    private static final Path DATABASE = Path.of("snap", "db");

    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Path directory;
    private final ReplaceableData etcdData;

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
    ClusterId begin(RestorePlan.Begin plan, Restore.Request request) throws IOException {
        Choice choice = plan.choice();
        RestoreCall call = request.call();
        boolean goesBack = choice.intent().terms().goesBack();
        Path target = workFile("data");
        ScratchDirectory.deleteTree(target);
        Files.move(plan.directory(), target, StandardCopyOption.ATOMIC_MOVE);
        Files.writeString(workFile(REQUEST), call.data());
        Files.writeString(workFile(TYPED), request.typed());
        Files.deleteIfExists(workFile(KEPT));
        Files.writeString(
                workFile(LOST_AT),
                choice.ownLimit(plan.data()).map(RevisionLimit::toString).orElse(""));
        Files.writeString(workFile(GOES_BACK), goesBack || !call.until().isLatest() ? call.data() : "");
        return prepared().orElseThrow(() -> new IOException("the restored data in " + target + " has no cluster id"));
    }

    /** Whether an earlier run with this request began to go back in time. */
    boolean wentBack(String request) throws IOException {
        return note(GOES_BACK).filter(request::equals).isPresent();
    }

    /** Whether the restore that has begun goes back in time. */
    boolean restoresThePast() throws IOException {
        return note(GOES_BACK).filter(it -> !it.isEmpty()).isPresent();
    }

    /** See {@link Choice#ownLimit}. It applies only to this node, so the tag does not have it. */
    Optional<RevisionLimit> ownLimit() throws IOException {
        return note(LOST_AT).flatMap(RevisionLimit::parse);
    }

    boolean wasTypedAs(String typed) throws IOException {
        return note(TYPED).filter(typed::equals).isPresent();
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

    Optional<ClusterId> clusterOf(Path database) {
        return new OldDatabases(directory).clusterOf(database);
    }

    /** Where a snapshot of the replaced cluster is kept if there is no other place. */
    Path replacedFile(Instant now) {
        return directory.resolve(
                "replaced-" + now.truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "") + ".db");
    }

    Path presentDatabase() {
        return directory.resolve("member").resolve(DATABASE);
    }

    List<Path> oldDatabases() throws IOException {
        return new OldDatabases(directory).list();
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
        Path kept = etcdData.setAside(now);
        Files.writeString(workFile(KEPT), String.valueOf(kept.getFileName()));
        return Optional.of(kept);
    }

    /** The data that this restore has set aside, also in an earlier run. */
    private Optional<Path> kept() throws IOException {
        return note(KEPT).filter(name -> name.startsWith("member.old-")).map(directory::resolve);
    }

    /** Whether that data is newer than a limit. etcd may have taken writes until it was stopped. */
    boolean keptExceeds(RevisionLimit limit, EtcdTool tool) throws IOException {
        Optional<Path> database = kept().map(it -> it.resolve(DATABASE))
                .filter(it -> clusterOf(it).equals(Optional.of(limit.cluster())));
        try {
            return database.isPresent()
                    && limit.isExceededBy(tool.revision(database.get().toString(), database.get()));
        } catch (DamagedSnapshot e) {
            return false; // The plan has skipped it.
        }
    }

    /** Puts the data back that this restore has set aside, if any. Its note stays as it is, because the data may be a copy. */
    void putBack() throws IOException {
        Optional<Path> kept = kept().filter(Files::exists);
        if (kept.isPresent()) {
            etcdData.adopt(kept.get());
        }
    }

    void putInPlace(InstanceId self, Optional<Boot> boot) throws IOException {
        Files.writeString(workFile(BOOT), boot.map(Boot::toString).orElse(""));
        etcdData.adopt(workFile("data").resolve("member"));
        etcdData.claim(self);
    }

    /** How long ago that was done, without the steps of the wall clock; empty if {@link #cleanUp} was done since. */
    Optional<Duration> sincePlaced(RestorePorts.Machine machine) throws IOException {
        Path made = directory.resolve(WORK).resolve("data");
        if (!Files.exists(made) || Files.exists(made.resolve("member"))) {
            return Optional.empty();
        }
        Duration step = note(BOOT)
                .flatMap(Boot::parse)
                .flatMap(then -> machine.boot().map(now -> now.stepSince(then)))
                .orElse(Duration.ZERO);
        return Optional.of(Duration.between(Files.getLastModifiedTime(made).toInstant(), machine.now())
                .minus(step));
    }

    /** Deletes what was only made for the restore. The workspaces of other runs stay. */
    void cleanUp() throws IOException {
        for (String name : List.of("data", REQUEST, GOES_BACK, TYPED, KEPT, BOOT, LOST_AT)) {
            ScratchDirectory.deleteTree(directory.resolve(WORK).resolve(name));
        }
    }
}
