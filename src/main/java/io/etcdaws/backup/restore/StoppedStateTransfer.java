package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.NewestStateTransfer.State;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreConsent;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.stages.RestoreRecord;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.datadir.DataDifferenceNote;
import io.etcdaws.platform.datadir.SetAsideDatabases;
import io.etcdaws.platform.datadir.WalTail;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Gives the prepared data the leases and users with which this node's etcd has stopped. The cluster has gone on since the plan. */
record StoppedStateTransfer(DataDirectoryPreparer preparer, DataDirectorySwap data, RestoreRequest request) {
    /** Returns the record of the changed data. The old data must be set aside. */
    RestoreRecord apply(RestoreRecord record) throws CommandFailedException {
        if (record.newest().isEmpty()) {
            return record;
        }
        try {
            if (transfer(record, record.newest().get())) {
                return data.prepareAgain(record);
            }
            preparer.ports()
                    .operator()
                    .warn(
                            "The leases and users are those of the plan, because this node's member has fallen behind, or differs");
            return record;
        } catch (IOException e) {
            String why = "cannot read the leases and users with which etcd has stopped: " + FileErrors.describe(e);
            Optional<Problem> refusal = RestoreConsent.unattended(request).refuseUnreadUsers(why);
            if (refusal.isPresent()) {
                throw new CommandFailedException(ExitCode.PEERS_FILE, refusal.get());
            }
            preparer.ports().operator().warn("Going on with the leases and users of the plan, because etcd-aws " + why);
            return record;
        }
    }

    private static boolean differs(Path database) throws IOException {
        return switch (DataDifferenceNote.ofDatabase(database).check()) {
            case SafetyCheckResult.Passed<Path> _ -> false;
            case SafetyCheckResult.Failed<Path> _ -> true;
            case SafetyCheckResult.CouldNotRun<Path>(var why) -> throw new ProblemIOException(why);
        };
    }

    /** Returns false if the state of the plan is still the newest one that is not distrusted. */
    private boolean transfer(RestoreRecord record, RestoreRecord.NewestState planned)
            throws IOException, CommandFailedException {
        Path stopped = data.oldDatabase(record).orElseThrow(() -> new IOException("the old data of this node is gone"));
        if (!SetAsideDatabases.clusterOf(stopped).equals(Optional.of(planned.cluster())) || differs(stopped)) {
            return false;
        }
        try (RestoreWorkspace workspace = preparer.workspace().afterStop()) {
            State last = withLog(stopped, planned, workspace);
            if (last.data().version().revision() < planned.revision()) {
                return false;
            }
            NewestStateTransfer transfer = new NewestStateTransfer(request, workspace);
            if (planned.givesOnlyUsers()) {
                transfer.updateUsers(data.preparedDatabase(), last.file());
                return true;
            }
            State prepared = new State(last.data().at(planned.revision()), data.preparedDatabase(), false);
            preparer.ports()
                    .operator()
                    .progress("Keeping the leases and users")
                    .during(() -> transfer.apply(prepared, last, false));
            return true;
        }
    }

    /** The database is only copied if its log has later requests. */
    private State withLog(Path stopped, RestoreRecord.NewestState planned, RestoreWorkspace workspace)
            throws IOException, CommandFailedException {
        RestoreCandidate own = RestoreCandidate.ownDatabase(
                stopped.toString(),
                new DataStateVersion(
                        Optional.of(planned.cluster()), ChangeReplayer.revisionOf(stopped), Threads.wallClock()));
        if (WalTail.of(stopped, data.logOf(stopped)).requests().isEmpty()) {
            return new State(own, stopped, false);
        }
        DataDirectoryPreparer.Database applied = preparer.in(workspace)
                .database(
                        RestoreSource.of(own, () -> Files.newInputStream(stopped))
                                .withLog(data.logOf(stopped)),
                        PointInTime.LATEST);
        return new State(applied.data(), applied.file(), false);
    }
}
