package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.stages.RestoreClaim;
import io.etcdaws.backup.restore.rules.stages.RestoreDiskState;
import io.etcdaws.backup.restore.rules.stages.RestoreRecord;
import io.etcdaws.backup.restore.rules.stages.RestoreRequestIdentity;
import io.etcdaws.backup.restore.rules.stages.RestoreStateMachine;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.RestoreTargetData;
import io.etcdaws.platform.datadir.SetAsideDatabases;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.ProcessUser;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Manages etcd's data on this node during a restore. The new data is made beside the old, so that only renames are needed to swap them. */
final class DataDirectorySwap {
    static final Problem NO_PROCESS =
            Problem.of(ProblemText.of("cannot find the process of etcd; stop etcd on this node, ")
                    .plus(Rerun.THEN));

    /** The restore works in this subdirectory, because a member's directory directly below the data directory would count as etcd's data. */
    private static final String WORK = "restoring";

    /** This is the path of the database within a member's directory. */
    private static final Path DATABASE = Path.of("snap", "db");

    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Path directory;
    private final RestoreTargetData etcdData;
    private final RestoreRecordFile recordFile;
    private final LegacyRestoreRecordReader legacyRestoreRecordReader;

    private boolean created;
    private Optional<ClusterId> verified = Optional.empty();

    DataDirectorySwap(Path directory, RestoreTargetData etcdData) {
        this.directory = directory.toAbsolutePath().normalize();
        this.etcdData = etcdData;
        this.recordFile = new RestoreRecordFile(this.directory.resolve(WORK));
        this.legacyRestoreRecordReader = new LegacyRestoreRecordReader(this.directory.resolve(WORK));
    }

    RestoreWorkspace workspace() {
        return new RestoreWorkspace(directory.resolve(WORK));
    }

    /** Creates the data directory if necessary, as etcd does. Fails if another user owns it, because etcd would not own the restored files. */
    void requireOwner() throws CommandFailedException, IOException {
        created = !Files.exists(directory);
        DurableFiles.createDirectories(directory, OWNER_ONLY);
        String owner = Files.getOwner(directory).getName();
        String user = ProcessUser.name();
        if (!owner.equals(user)) {
            throw new CommandFailedException(
                    ExitCode.CONFIGURATION,
                    ProblemText.of("the data directory " + directory + " belongs to " + owner + "; ")
                            .plus(new Rerun("run this command", "run periodic mode"))
                            .plus(" as " + owner + ", not as " + user));
        }
    }

    private Path preparedDirectory() {
        return directory.resolve(WORK).resolve("data");
    }

    /** Deletes the data directory if this run has created it and put nothing into it. */
    void deleteIfUnused() throws IOException {
        try {
            if (created) {
                DurableFiles.delete(directory);
            }
        } catch (DirectoryNotEmptyException _) {
            // It has the restored data.
        }
    }

    RestoreDiskState traces(Observation seen, RestorePorts.Machine machine) throws IOException {
        Optional<ClusterId> prepared = clusterIn(preparedDirectory());
        Optional<ClusterId> present = seen.dataDirectory().cluster().or(() -> clusterIn(directory));
        try {
            Optional<RestoreRecord> record = recordFile.read();
            // After a rollback, an earlier version may have prepared other data beside the record.
            if (record.filter(it -> prepared.stream().allMatch(it.cluster()::equals))
                    .isEmpty()) {
                record = legacyRestoreRecordReader.read(prepared, present);
            }
            Optional<Duration> sincePlaced = record.flatMap(it -> switch (it.stage()) {
                case RestoreRecord.Placing placing -> Optional.of(placing.age(Threads.wallClock(), machine.boot()));
                case RestoreRecord.Claiming _, RestoreRecord.Cancelling _ -> Optional.empty();
            });
            return new RestoreDiskState(record, false, ifIntact(prepared, record), present, sincePlaced);
        } catch (RestoreRecordFile.Damaged _) {
            return new RestoreDiskState(
                    Optional.empty(), true, ifIntact(prepared, Optional.empty()), present, Optional.empty());
        }
    }

    /** Returns the cluster of the prepared data, or empty if its database is damaged. etcd has no checksum of its values, and would serve wrong ones. */
    private Optional<ClusterId> ifIntact(Optional<ClusterId> prepared, Optional<RestoreRecord> record)
            throws IOException {
        if (prepared.isEmpty() || prepared.equals(verified)) {
            return prepared;
        }
        Optional<Long> expected = record.flatMap(RestoreRecord::checksum);
        boolean intact = databaseIn(preparedDirectory()).toFile().length() > 0
                && (expected.isEmpty() || expected.get() == checksumIn(preparedDirectory()));
        verified = intact ? prepared : Optional.empty();
        return verified;
    }

    private static long checksumIn(Path dataDirectory) throws IOException {
        CRC32 crc = new CRC32();
        try (FileChannel database = FileChannel.open(databaseIn(dataDirectory))) {
            ByteBuffer part = ByteBuffer.allocate(64 * SizeLimitedReader.KIB);
            while (database.read(part.clear()) >= 0) {
                crc.update(part.flip());
            }
        }
        return crc.getValue();
    }

    private static Path databaseIn(Path dataDirectory) {
        return dataDirectory.resolve("member").resolve(DATABASE);
    }

    /** Returns the data that the request asks for. The time of a file in the data directory is ignored, because the restore itself writes there. */
    RestoreRequestIdentity requested(RestoreExecutor.Invocation invocation) throws IOException {
        Path file = Path.of(invocation.request().source().toString());
        boolean isGivenFile =
                Files.isRegularFile(file) && !file.toAbsolutePath().normalize().startsWith(directory);
        return new RestoreRequestIdentity(
                invocation.request().data(),
                invocation.typed(),
                isGivenFile ? Optional.of(Files.getLastModifiedTime(file).toInstant()) : Optional.empty(),
                invocation.request().revokesLeases(),
                invocation.request().oldUsers());
    }

    /**
     * Keeps a prepared data directory and writes its record, so that a later run can finish the restore. The record is never on the disk beside other
     * prepared data.
     */
    RestoreRecord begin(RestorePlan.Begin plan, RestoreStateMachine stateMachine) throws IOException {
        RestoreRecord record = new RestoreRecord(
                clusterIn(plan.directory())
                        .orElseThrow(() ->
                                new IOException("the restored data in " + plan.directory() + " has no cluster id")),
                Optional.of(checksumIn(plan.directory())),
                Optional.of(stateMachine.identity()),
                plan.selection().intent().consent().goesBack()
                        || !stateMachine.request().until().isLatest(),
                plan.selection().ownLimit(plan.data()),
                plan.kept()
                        .followed()
                        .filter(_ -> plan.kept().untilStop())
                        .map(it -> new RestoreRecord.NewestState(
                                plan.selection()
                                        .inventory()
                                        .inCluster(it)
                                        .cluster()
                                        .orElseThrow(),
                                it.version().revision(),
                                plan.kept().replaced().isPresent())),
                Optional.empty(),
                new RestoreRecord.Claiming());
        discardPrepared();
        store(record);
        DurableFiles.keep(plan.directory(), preparedDirectory());
        return record;
    }

    Path preparedDatabase() {
        return databaseIn(preparedDirectory());
    }

    /** Keeps a change of the prepared database. Until then, a later run takes a changed database for a damaged one, and prepares its data again. */
    RestoreRecord prepareAgain(RestoreRecord record) throws IOException {
        DurableFiles.flushTree(preparedDatabase());
        RestoreRecord changed = record.withChecksum(checksumIn(preparedDirectory()));
        store(changed);
        return changed;
    }

    void store(RestoreRecord record) throws IOException {
        recordFile.write(record);
        legacyRestoreRecordReader.delete();
    }

    private Optional<ClusterId> clusterIn(Path dataDirectory) {
        return new EtcdData(directory, EtcdData.Origin.SETTING, Optional.of(dataDirectory.resolve("member/wal")))
                .inspect()
                .directory()
                .cluster();
    }

    /** Returns the file for a snapshot of the replaced cluster, which is used if no store takes that snapshot. */
    Path replacedFile(Instant now) {
        return directory.resolve(
                "replaced-" + now.truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "") + ".db");
    }

    Path presentDatabase() {
        return databaseIn(directory);
    }

    /** Returns the log of the present database, or of one that was set aside. */
    Path logOf(Path database) {
        return database.equals(presentDatabase()) ? etcdData.logDirectory() : SetAsideDatabases.logOf(database);
    }

    List<Path> oldDatabases() throws IOException {
        return new SetAsideDatabases(directory).list();
    }

    /** Returns whether an etcd runs with the present data. */
    boolean isInUse() throws IOException {
        return etcdData.isInUse();
    }

    /** Stops etcd, and sets its data aside, if there is any. Returns the record, which then names that data. */
    RestoreRecord setOldAside(RestoreRecord record, RestorePorts ports) throws IOException {
        if (!etcdData.exists()) {
            return record;
        }
        if (!etcdData.endEtcd()) {
            throw new ProblemIOException(NO_PROCESS);
        }
        // If only a separate log is left, an interrupted run has renamed the rest.
        boolean isRenamed = !Files.exists(directory.resolve("member"), LinkOption.NOFOLLOW_LINKS);
        Path kept = (isRenamed ? kept(record) : Optional.<Path>empty())
                .orElseGet(() -> etcdData.placeForOld(Threads.wallClock()));
        RestoreRecord keeping = record.keeping(String.valueOf(kept.getFileName()));
        store(keeping);
        etcdData.setAside(kept);
        ports.operator().say("The data that was on this node is kept in " + kept);
        return keeping;
    }

    private Optional<Path> kept(RestoreRecord record) {
        return record.kept().map(directory::resolve).filter(Files::exists);
    }

    /** Returns the database of this node's old data. If the record does not name that data, it is the last one that was set aside. */
    Optional<Path> oldDatabase(RestoreRecord record) throws IOException {
        Optional<Path> own = record.kept().map(it -> directory.resolve(it).resolve(DATABASE));
        return Stream.concat(own.stream(), oldDatabases().stream())
                .filter(it -> !Files.notExists(it))
                .findFirst();
    }

    /** Returns the version of this node's old data, or empty if there is none or no revision limit applies to it. */
    Optional<DataStateVersion> old(RestoreRecord record, RestoreClaim claim, EtcdSnapshotTool tool) throws IOException {
        Path database = oldDatabase(record).orElse(null);
        if (database == null
                || RestoreStateMachine.limits(record, claim).findAny().isEmpty()) {
            return Optional.empty();
        }
        Optional<ClusterId> cluster = SetAsideDatabases.clusterOf(database);
        if (RestoreStateMachine.limits(record, claim).noneMatch(it -> cluster.equals(Optional.of(it.cluster())))) {
            return Optional.empty();
        }
        try {
            return Optional.of(new DataStateVersion(
                    cluster,
                    revisionOf(database, tool),
                    Files.getLastModifiedTime(database).toInstant()));
        } catch (DamagedSnapshotException _) {
            return Optional.empty(); // The plan has skipped it.
        }
    }

    /**
     * Returns the revision of a database, and reads the file directly if etcd's tool fails. The group waits for this restore, so such a failure must
     * neither end it nor hide a later write.
     */
    private static long revisionOf(Path database, EtcdSnapshotTool tool) throws IOException {
        try {
            return tool.revision(database.toString(), database);
        } catch (DamagedSnapshotException e) {
            throw e;
        } catch (IOException _) {
            return ChangeReplayer.revisionOf(database);
        }
    }

    /**
     * Puts the data back that this restore has set aside, if any. The note that names the data's instance is not changed, because the data may be a
     * copy.
     */
    void putBack(RestoreRecord record) throws IOException {
        Optional<Path> kept = kept(record);
        if (kept.isPresent()) {
            etcdData.adopt(kept.get());
        }
        etcdData.moveLogIntoPlace();
    }

    void putInPlace(RestoreRecord record, InstanceId self, RestorePorts.Machine machine) throws IOException {
        store(record.at(new RestoreRecord.Placing(Threads.wallClock(), machine.boot())));
        etcdData.adopt(preparedDirectory().resolve("member"));
        completePlacing(self);
    }

    /** Moves the log into place and marks the data as this instance's, after the restored data was renamed. These steps can be repeated. */
    void completePlacing(InstanceId self) throws IOException {
        etcdData.moveLogIntoPlace();
        etcdData.claim(self);
    }

    /** Deletes what was only made for the restore, the record last. The workspaces of other runs stay, and so does a later restore. */
    void cleanUp(ClusterId restored) throws IOException {
        if (clusterIn(preparedDirectory()).stream().allMatch(restored::equals)) {
            discardPrepared();
            legacyRestoreRecordReader.delete();
            recordFile.delete();
        }
    }

    /** Deletes the prepared data. It is renamed first, because half-deleted data would look complete. */
    private void discardPrepared() throws IOException {
        Path trash = preparedDirectory().resolveSibling("discarded");
        ScratchDirectory.deleteTree(trash);
        if (Files.exists(preparedDirectory())) {
            DurableFiles.rename(preparedDirectory(), trash);
            ScratchDirectory.deleteTree(trash);
        }
    }
}
