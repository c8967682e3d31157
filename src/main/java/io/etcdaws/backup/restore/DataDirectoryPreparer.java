package io.etcdaws.backup.restore;

import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.LeasesAndUsers;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.ReplayHashCheck;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreQuotaCheck;
import io.etcdaws.backup.restore.rules.RevisionBumpRules;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotFile;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import io.etcdaws.model.advice.ProblemText.Unchanged;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.DatabaseMover;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.WalTail;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.LocalResourceException;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Makes the data directory of the new cluster, and proves that the installed etcd serves it. This affects neither the group nor this node's member. */
record DataDirectoryPreparer(
        RestorePorts ports, EtcdSnapshotTool tool, RestoreWorkspace workspace, DecisionPolicy policy) {
    /**
     * Describes a data directory that is ready, but not in place yet.
     *
     * @param data the data that the directory was made from
     * @param findings what was replayed, and whether etcd has served it, for the operator
     */
    record Prepared(RestoreCandidate data, LeasesAndUsers kept, Path directory, RestoreSummary.Builder findings) {}

    /** Describes a database file that has all the data to restore. The findings are lines for the operator. */
    record Database(RestoreCandidate data, Path file, ReplayHashCheck proof, RestoreSummary.Builder findings) {}

    /** Returns a preparer that works in another directory. */
    DataDirectoryPreparer in(RestoreWorkspace other) {
        return new DataDirectoryPreparer(ports, tool, other, policy);
    }

    Prepared prepare(RestoreSource source, NewestStateLoader.Result chosen, long highestRevision, LocalNode self)
            throws IOException, CommandFailedException {
        Database database = chosen.database();
        RestoreSummary.Builder findings = new RestoreSummary.Builder().addAll(database.findings());
        fitQuota(database, source, findings);
        RestoreCandidate data = database.data();
        long size = Files.size(database.file());
        // The test needs a copy, and the database may have grown since it was fetched.
        workspace.requireFree(source.nameOfFile(), size);
        // A key with a lease can be later than the data.
        long revision = ChangeReplayer.revisionOf(database.file());
        // Old members would take a cluster with the same token for theirs.
        String token = policy.bootstrap().clusterToken() + "-"
                + Long.toHexString(Threads.wallClock().toEpochMilli());
        EtcdSnapshotTool.NewMember member = new EtcdSnapshotTool.NewMember(
                self.id().value(), policy.peerUrl(self.address()).text(), token);
        long ahead = RevisionBumpRules.of(
                        Threads.wallClock(),
                        Math.max(
                                highestRevision,
                                Math.max(revision, data.version().revision())))
                - revision;
        Path directory = workspace.file("data");
        ports.operator().progress("Making the data directory").during(() -> {
            DatabaseMover.move(database.file(), directory, file -> tool.restore(file, directory, member, ahead));
            return directory;
        });
        tryOut(directory, source, chosen.kept(), size, findings);
        return new Prepared(data, chosen.kept(), directory, findings);
    }

    /** Fetches and checks the data, and replays its changes. Fails if the data is later than the moment. */
    Database database(RestoreSource source, PointInTime until) throws IOException, CommandFailedException {
        for (String ofEarlierData : List.of("snapshot", "replay", NodeDataChecker.DIRECTORY)) {
            ScratchDirectory.deleteTree(workspace.file(ofEarlierData));
        }
        Optional<SnapshotFile> kept = workspace.takeKept(source);
        // A kept file has taken half of its room already.
        long needed = source.size().orElse(0) / (kept.isPresent() ? 2 : 1)
                + 2 * source.changes().map(FetchedChanges::bytes).orElse(0L);
        workspace.requireRoom(
                source.changes().isPresent() ? source.candidate().description() : source.nameOfFile(), needed);
        SnapshotFile file = kept.isPresent() ? kept.get() : fetch(source);
        Database database = source.changes().isPresent()
                ? replayed(source, file.path(), source.changes().get())
                : withLog(fetched(source, file), source);
        if (until.exact() && until.revision().isPresent()) {
            long revision = database.data().version().revision();
            if (!until.includes(revision)) {
                throw new TooLate(source.nameOfFile() + " has the changes up to revision " + revision
                        + " already, because it was saved during writes");
            }
        }
        return database;
    }

    /** Shrinks the database if it is too large for etcd's quota. See {@link DatabaseQuotaFitter}. */
    void fitQuota(Database database, RestoreSource source, RestoreSummary.Builder findings) throws IOException {
        List<String> lines = new ArrayList<>();
        OptionalLong ofSnapshot = source.description().map(Snapshot::quota).orElse(OptionalLong.empty());
        new DatabaseQuotaFitter(
                        ports.operator(),
                        tool,
                        workspace,
                        RestoreQuotaCheck.of(ports.peers().quota(), ofSnapshot))
                .apply(database.file(), lines);
        lines.forEach(findings::say);
    }

    private Database fetched(RestoreSource source, SnapshotFile file) throws IOException {
        RestoreCandidate data = source.candidate();
        boolean unchecked = data.kind() == RestoreCandidate.Kind.GIVEN || !file.hasChecksum();
        // Clients may have written while the snapshot began. For a database without keys, the tool reports 0.
        long revision = unchecked
                ? Math.max(1, tool.revision(data.description(), file.path()))
                : ChangeReplayer.revisionOf(file.path());
        if (source.description().isPresent() && revision < data.version().revision()) {
            throw new DamagedSnapshotException(
                    source.nameOfFile(),
                    "it has revision " + revision + ", but its description says "
                            + data.version().revision());
        }
        return new Database(data.at(revision), file.path(), ReplayHashCheck.NONE, doubtAbout(source));
    }

    /** The log is read after the database was copied, so the two fit even if etcd has run meanwhile. */
    private Database withLog(Database copy, RestoreSource source) throws IOException {
        if (source.log().isEmpty()) {
            return copy;
        }
        Path directory = workspace.file("replay");
        try {
            WalTail tail = WalTail.of(copy.file(), source.log().get());
            Path applied = ports.operator()
                    .progress("Applying the log")
                    .during(() -> ports.machine().replay(tool).onto(copy.file(), tail, directory));
            long revision = ChangeReplayer.revisionOf(applied);
            return new Database(
                    copy.data().at(revision),
                    applied,
                    copy.proof(),
                    copy.findings()
                            .say("Applied the last "
                                    + ObservationText.count(tail.requests().size(), "request")
                                    + " of etcd's log, up to revision " + revision));
        } catch (IOException e) {
            throw new ProblemIOException(new Problem(
                    "cannot apply the last writes in " + source.log().get() + ": " + FileErrors.describe(e),
                    Fix.of("correct that. To give up those writes, copy "
                            + (copy.data().own()
                                    ? DatabaseFile.IN_DATA_DIRECTORY + " of etcd's data directory"
                                    : copy.data().name())
                            + " to another file, and restore that file")));
        }
    }

    private static RestoreSummary.Builder doubtAbout(RestoreSource source) {
        RestoreSummary.Builder lines = new RestoreSummary.Builder();
        source.description().flatMap(Snapshot::doubt).ifPresent(lines::unproven);
        return lines;
    }

    private Database replayed(RestoreSource source, Path snapshot, FetchedChanges changes) throws IOException {
        Path directory = workspace.file("replay");
        ChangeReplayer.Result result = ports.operator()
                .progress("Replaying the recorded changes")
                .during(() -> ports.machine().replay(tool).onto(snapshot, changes, directory));
        RestoreSummary.Builder lines = new RestoreSummary.Builder();
        if (result.isProven(changes)) {
            lines.say(result.describe(changes));
        } else {
            lines.unproven(result.describe(changes));
        }
        return new Database(
                source.candidate().at(result.revision()),
                result.database(),
                result.proof(),
                lines.addAll(doubtAbout(source)));
    }

    /** Reports a snapshot that is later than the requested moment, because clients kept writing while the snapshot began. */
    static final class TooLate extends IOException {
        TooLate(String message) {
            super(message);
        }
    }

    private SnapshotFile fetch(RestoreSource source) throws IOException, CommandFailedException {
        String name = source.nameOfFile();
        try {
            return source.unpack(
                    workspace.file("snapshot"),
                    workspace.room(),
                    () -> ports.operator().progress("Reading " + name));
        } catch (DamagedSnapshotException | SnapshotFile.Refused e) {
            throw e;
        } catch (IOException e) {
            IOException failure = new ProblemIOException(FileErrors.problem(e).after("cannot fetch " + name + ": "));
            failure.initCause(e.getCause());
            throw failure;
        }
    }

    /**
     * Starts etcd with a copy of the directory, and adds the result to the plan. It uses a copy, because a running etcd lets leases
     * expire.
     */
    private void tryOut(
            Path directory, RestoreSource source, LeasesAndUsers kept, long size, RestoreSummary.Builder plan)
            throws IOException, CommandFailedException {
        try {
            ports.machine().requireMemory(size);
            Path copy = workspace.copyTree(directory, "trial");
            Optional<String> denied = ports.operator()
                    .progress("Starting etcd with a copy")
                    .during(() -> ports.machine().serveInScratch(copy));
            ScratchDirectory.deleteTree(copy);
            if (denied.isPresent()) {
                Optional<RestoreCandidate> ofUsers = kept.sourceOfUsers();
                throw new CommandFailedException(
                        ExitCode.CONFIGURATION,
                        ProblemText.of(ofUsers.orElse(source.candidate()).description()
                                        + " has authentication turned on, and an etcd with a copy of it refuses this node: "
                                        + denied.get())
                                .plus(Unchanged.SENTENCE)
                                .plus(". Give all nodes the login of a user who has the root role in that data, ")
                                .plus(Rerun.THEN)
                                .plus(
                                        ofUsers.isPresent()
                                                ? ". To restore the older users instead, add " + RestoreOption.OLD_USERS
                                                : ""));
            }
            plan.say("The test restore has passed: an isolated etcd has started with this data");
        } catch (RestoreDrill.Skipped e) {
            ScratchDirectory.deleteTree(workspace.file("trial"));
            plan.unproven("The test restore was skipped, because " + e.getMessage());
        } catch (LocalResourceException e) {
            throw e;
        } catch (IOException e) {
            String from = source.description()
                    .map(it -> "It is from etcd " + it.etcdVersion() + ". ")
                    .orElse("");
            throw new IOException(
                    source.candidate().description() + " cannot be used: " + FileErrors.describe(e) + ". " + from
                            + "If the etcd of this node is older than the one that wrote the data, upgrade it first",
                    e);
        }
    }
}
