package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.RestoreConsent;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.stages.RepeatedGroupAnswers;
import io.etcdaws.backup.restore.rules.stages.RestoreClaim;
import io.etcdaws.backup.restore.rules.stages.RestoreRecord;
import io.etcdaws.backup.restore.rules.stages.RestoreStateMachine;
import io.etcdaws.backup.restore.rules.stages.RestoreStep;
import io.etcdaws.backup.restore.rules.stages.RestoringNodeRules;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Tags the group for a restore, and waits until all nodes have given up their data, or cancels the restore. {@link RestoreStateMachine} decides. */
record RestoreFencer(
        RestoreGroupMonitor group, DataDirectorySwap data, EtcdSnapshotTool tool, RestoreStateMachine stateMachine) {

    void claim(RestoreRecord record, RestoreClaim claim, Observation seen) throws CommandFailedException {
        RestoreRequest request = stateMachine.request();
        try {
            ports().aws().writeTag(claim.tag(record.cluster(), request.replace(), seen), seen);
        } catch (CommandFailedException e) {
            throw new CommandFailedException(
                    e.exitCode(),
                    e.problem()
                            .and("If AWS has applied the tag nevertheless, the group waits for this restore")
                            .then(Fix.of(
                                    "finish the restore",
                                    RestoreConsent.unattended(request).again().commandLine())));
        }
    }

    /** Waits until the old cluster needs this node's etcd for each write. */
    void awaitOthers(RestoreRecord record, RestoreClaim first) throws CommandFailedException, IOException {
        await(record, first, Optional.empty(), RestoringNodeRules::othersMayHaveQuorum);
    }

    /** Waits until the restored cluster may start. The old data of this node must already be set aside. */
    void await(RestoreRecord record, RestoreClaim first) throws CommandFailedException, IOException {
        await(record, first, readOld(record, first), (_, _) -> true);
    }

    private void await(
            RestoreRecord record,
            RestoreClaim first,
            Optional<DataStateVersion> old,
            BiPredicate<RestoringNodeRules.Start, Observation> mustWait)
            throws CommandFailedException, IOException {
        Stopwatch waited = Threads.stopwatch();
        RestoreClaim claim = first;
        Optional<RepeatedGroupAnswers> earlier = Optional.empty();
        String told = "";
        while (true) {
            Observation seen = group.observe();
            RestoringNodeRules.Start start = RestoringNodeRules.mayStart(record.cluster(), seen);
            if (!mustWait.test(start, seen)) {
                return;
            }
            RepeatedGroupAnswers progress = earlier.isPresent()
                    ? earlier.get().then(start, waited.elapsed())
                    : RepeatedGroupAnswers.first(start, waited.elapsed());
            earlier = Optional.of(progress);
            String open;
            switch (stateMachine.next(record, claim, old, progress, seen)) {
                case RestoreStep.Place() -> {
                    return;
                }
                case RestoreStep.Cancel cancel -> throw cancel(cancel);
                case RestoreStep.Refuse(Problem why) -> throw new CommandFailedException(ExitCode.REFUSED, why);
                case RestoreStep.ClaimAgain(RestoreClaim again, RestoreStep.Wait(String what)) -> {
                    claim = again;
                    claim(record, claim, seen);
                    earlier = Optional.empty();
                    open = what;
                }
                case RestoreStep.Wait(String what) -> open = what;
            }
            if (!open.equals(told)) {
                ports().operator().say("Waiting for " + open);
                told = open;
            }
            group.pause(
                    progress.waited(),
                    new Problem(
                            "a node can still start the old cluster. Gave up waiting for " + open,
                            Fix.on(
                                            "each node that the restore waits for",
                                            "restart etcd, or terminate the instance",
                                            ExternalCommand.RESTART_ETCD)
                                    .at(Fix.Machine.EACH)
                                    .then(ProblemText.of(Rerun.THEN))));
        }
    }

    private Optional<DataStateVersion> readOld(RestoreRecord record, RestoreClaim claim) throws CommandFailedException {
        try {
            return data.old(record, claim, tool);
        } catch (IOException e) {
            String why = "cannot tell whether the old data of this node has later writes than the plan showed: "
                    + FileErrors.describe(e);
            Optional<Problem> refusal =
                    RestoreConsent.unattended(stateMachine.request()).refuseUnreadWrites(why);
            if (refusal.isPresent()) {
                throw new CommandFailedException(ExitCode.PEERS_FILE, refusal.get());
            }
            ports().operator().warn("Going on, although etcd-aws " + why);
            return Optional.empty();
        }
    }

    /** Undoes the restore, and returns the failure that ends the command. */
    CommandFailedException cancel(RestoreStep.Cancel step) throws CommandFailedException, IOException {
        data.store(step.record());
        // A node that confirms at this moment writes the restore into the tag again.
        Stopwatch sinceTag = Threads.stopwatch();
        Stopwatch waited = Threads.stopwatch();
        do {
            Observation seen = group.observe();
            Optional<ClusterTag> before = RestoreStateMachine.withdrawal(step.record(), seen);
            if (before.isPresent()) {
                ports().aws().writeTag(before.get(), seen);
                sinceTag = Threads.stopwatch();
            }
            Threads.sleep(RestoreGroupMonitor.PAUSE);
        } while (!sinceTag.hasReached(RepeatedGroupAnswers.TIME_TO_SEE_TAG)
                && !waited.hasReached(stateMachine.timeout()));
        data.putBack(step.record());
        data.cleanUp(step.record().cluster());
        return new CommandFailedException(ExitCode.REFUSED, step.why());
    }

    void complete(ClusterId restored, Optional<AutomaticRecoveryRecord> recovery, Observation seen)
            throws CommandFailedException {
        Optional<AutomaticRecoveryRecord> tagged =
                seen.tag().filter(it -> it.names(restored)).flatMap(ClusterTag::recovery);
        ports().aws()
                .writeTag(
                        RestoringNodeRules.tag(restored, seen, false)
                                .served(restored)
                                .withRecovery(recovery.or(() -> tagged)),
                        seen);
    }

    private RestorePorts ports() {
        return group.ports();
    }
}
