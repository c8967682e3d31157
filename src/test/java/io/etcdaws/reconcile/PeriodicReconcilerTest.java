package io.etcdaws.reconcile;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Calls;
import io.etcdaws.Samples;
import io.etcdaws.aws.AwsFailure.Kind;
import io.etcdaws.aws.AwsFailures;
import io.etcdaws.aws.GroupScanner.Depth;
import io.etcdaws.aws.GroupScanner.LookUp;
import io.etcdaws.aws.GroupScanner.LookedUp;
import io.etcdaws.aws.GroupSource.Instances;
import io.etcdaws.aws.NoticeWatcher;
import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Condition;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Group;
import io.etcdaws.model.InitialCluster.State;
import io.etcdaws.model.Instance;
import io.etcdaws.model.InstanceState;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Notice;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.peersfile.ChangeCommand;
import io.etcdaws.peersfile.ChangeCommandRunner;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.rules.doctor.Conditions;
import io.etcdaws.rules.membership.Decision;
import io.etcdaws.rules.membership.Decision.Converged;
import io.etcdaws.rules.membership.Decision.Wait;
import io.etcdaws.rules.membership.Rule;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that periodic mode keeps running rounds, even after failures. */
class PeriodicReconcilerTest extends ReconcilerFixture {
    private static final Group THREE_TAGGED = tagged(3, instance(1), instance(2), instance(3));
    private static final Group THIRD_TERMINATED = tagged(
            3, instance(1), instance(2), instance("i-0000000c", "10.0.0.3", "InService", InstanceState.TERMINATED));

    private static Group tagged(int desired, Instance... instances) {
        return new Group("etcd", desired, List.of(instances), Optional.of(ClusterTag.parse("c1")));
    }

    /** Advances to the next round and answers its scan. */
    private void scannedLater(Group group) {
        pass(INTERVAL);
        scanned(group);
    }

    /** All three serve, and this node leads. */
    @BeforeEach
    void allServe() {
        etcd.answer(1, serving(1, A, B, C));
        etcd.answer(2, serving(2, A, B, C));
        etcd.answer(3, serving(3, A, B, C));
    }

    private void fileIsUnchanged() {
        expectWrite(State.NEW).replyTo().tell(UNCHANGED);
    }

    /** Runs two rounds: the first puts the peers file in place, and the second needs no change. */
    private ActorRef<Reconciler.Command> converged() {
        ActorRef<Reconciler.Command> reconciler = start(Mode.PERIODIC, THREE_TAGGED);
        fileIsUnchanged();
        scannedLater(THREE_TAGGED);
        fileIsUnchanged();
        assertTrue(last().converged(), last().toString());
        return reconciler;
    }

    private Round last() {
        return rounds.get(rounds.size() - 1);
    }

    @Test
    void writesThePeersFileBeforeItAppliesPeriodicRules() {
        start(Mode.PERIODIC, THREE_TAGGED);
        fileIsUnchanged();
        assertTrue(last().settled());
        assertFalse(last().converged());
        scannedAfter(PAUSES.get(PAUSES.size() - 1), THREE_TAGGED);
        fileIsUnchanged();
        assertTrue(last().decision().orElseThrow() instanceof Converged);
    }

    @Test
    void usesLightScansOnlyWhileConverged() {
        converged();
        pass(INTERVAL);
        scanned(THREE_TAGGED, Depth.LIGHT);
        etcd.answer(3, new NotServing());
        fileIsUnchanged();
        pass(INTERVAL);
        scanned(THREE_TAGGED, Depth.LIGHT);
        scanned(THREE_TAGGED, Depth.LIGHT); // The missing status requires full probes.
        assertFalse(last().converged());
        pass(INTERVAL);
        scanned(THREE_TAGGED, Depth.FULL);
    }

    @Test
    void removesADeadMemberAndLooksAgainAtOnce() {
        converged();
        etcd.answer(3, new NotServing());
        scannedLater(THIRD_TERMINATED);
        var apply = expectCheckAndChange();
        assertEquals(new Remove(C), apply.change());
        etcd.answer(1, serving(1, A, B));
        etcd.answer(2, serving(2, A, B));
        clock.setMachine(Duration.ofDays(365));
        apply.replyTo().tell(new ChangeOutcome.Changed(List.of(A, B), "removed"));
        scanned(tagged(2, instance(1), instance(2)));
        assertEquals(1, audits.size());
        Audit audit = audits.get(0);
        assertEquals("2027", audit.at().toString().substring(0, 4));
        assertEquals(List.of(A, B, C), audit.before());
        assertEquals(List.of(A, B), audit.after());
        assertEquals(SELF, audit.who());
    }

    @Test
    void aRoundThatFailsIsReportedAndTheNextStartsFromScratch() {
        converged();
        pass(INTERVAL);
        scanFails(Kind.THROTTLED);
        assertTrue(last().failed());
        assertTrue(last().result().contains("THROTTLED"));
        expectPause(Duration.ofSeconds(2));
        scanFails(Kind.UNREACHABLE);
        expectPause(Duration.ofSeconds(3));
        scanned(THREE_TAGGED, Depth.FULL);
        fileIsUnchanged();
        assertTrue(last().converged());
        expectPause(INTERVAL);
    }

    @Test
    void keepsRunningIfTheGroupIsMissing() {
        start(Mode.PERIODIC);
        scanFails(Kind.NOT_IN_GROUP);
        pass(CONFIRM_AFTER.multipliedBy(2));
        scanFails(Kind.NOT_IN_GROUP);
        assertEquals(List.of(), outcomes);
    }

    @Test
    void metadataThatCannotBeReadAreReadAgain() {
        spawn(Mode.PERIODIC);
        metadataFails();
        pass(Duration.ofSeconds(2));
        identified();
        scanned(THREE_TAGGED);
    }

    @Test
    void aFileThatCannotBeUsedIsReadAgain() {
        converged();
        files.unusable = Optional.of("client.pem holds no certificate");
        pass(INTERVAL);
        assertTrue(last().result().contains("client.pem"));
        files.unusable = Optional.empty();
        pass(Duration.ofSeconds(2));
        scanned(THREE_TAGGED);
    }

    @Test
    void aCertificateThatExpiresSoonIsACondition() {
        Instant expiry = Instant.parse("2026-12-24T00:00:00Z");
        assertEquals(
                Optional.empty(), Conditions.ofCertificates("node.pem", expiry, expiry.minus(Duration.ofDays(22))));
        files.expiring = Conditions.ofCertificates("node.pem", expiry, expiry.minus(Duration.ofDays(20)));
        converged();
        assertTrue(last().conditions().containsAll(files.expiring.stream().toList()));
        assertEquals(
                Condition.Kind.CERTIFICATE_EXPIRES, files.expiring.orElseThrow().kind());
    }

    @Test
    void aPeersFileThatCannotBeWrittenIsTriedAgain() {
        start(Mode.PERIODIC, THREE_TAGGED);
        expectWrite(State.NEW).replyTo().tell(DISK_FULL);
        assertFalse(last().settled());
        scannedAfter(Duration.ofSeconds(2), THREE_TAGGED);
        fileIsUnchanged();
        assertTrue(last().settled());
    }

    @Test
    void keepsRunningAfterRefusals() {
        converged();
        etcd.answer(3, new NotServing());
        scannedLater(THIRD_TERMINATED);
        for (int refusal = 0; refusal < 2 * REFUSALS; refusal++) {
            changeEnds(new ChangeOutcome.Refused("unhealthy cluster", false));
            scannedLater(THIRD_TERMINATED);
        }
        assertEquals(List.of(), outcomes);
    }

    /** etcd starts right after its peers file is written. That must not be mistaken for data loss. */
    @Test
    void anEtcdThatStartsDuringTheRoundHasNotLostItsData() {
        etcd.answer(1, new NotServing());
        files.data = DataDirectory.EMPTY;
        start(Mode.PERIODIC);
        files.data = DataDirectory.UNIDENTIFIED;
        scanned(THREE_TAGGED);
        fileIsUnchanged();
        changer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aNoticeStartsARoundAtOnce() {
        converged();
        noticed(Notice.Kind.INTERRUPTED);
        pass(Duration.ZERO);
        scanned(THREE_TAGGED);
        assertEquals(new Remove(A), expectChange().change());
    }

    @Test
    void aNoticeDuringAnObservationCountsAtOnce() {
        converged();
        pass(INTERVAL);
        noticed(Notice.Kind.INTERRUPTED);
        scanned(THREE_TAGGED);
        assertEquals(2, rounds.size());
        changer.expectNoMessage(Duration.ZERO); // A status is not enough for a change.
        scanned(THREE_TAGGED);
        assertEquals(new Remove(A), expectChange().change());
    }

    @Test
    void probesOtherMembersInEveryTenthRoundWhileNothingChanges() {
        converged();
        etcd.asked.clear();
        for (int round = 0; round < 10; round++) {
            scannedLater(THREE_TAGGED);
            fileIsUnchanged();
        }
        assertEquals(10 + 2, etcd.asked.size());
    }

    @Test
    void probesAllMembersIfTheListOfItsOwnMemberChanges() {
        converged();
        etcd.asked.clear();
        etcd.answer(1, serving(1, A, B));
        scannedLater(THREE_TAGGED);
        scanned(THREE_TAGGED);
        assertEquals(1 + 3, etcd.asked.size());
    }

    @Test
    void keepsProbingAllMembersWhileTheirListsDiffer() {
        converged();
        etcd.answer(3, serving(3, A, B));
        for (int round = 0; round < 10; round++) {
            scannedLater(THREE_TAGGED);
            fileIsUnchanged();
        }
        etcd.asked.clear();
        scannedLater(THREE_TAGGED);
        assertEquals(3, etcd.asked.size());
    }

    private void noticed(Notice.Kind kind) {
        notices.tell(new NoticeWatcher.Noticed(Optional.of(new Notice(kind, "a notice"))));
    }

    private void assertWaitsToLeave() {
        Decision decision = last().decision().orElseThrow();
        assertEquals(Rule.LEAVE_CLUSTER, decision.reason().rule());
        changer.expectNoMessage(Duration.ZERO);
    }

    private void assertFailsWithoutAws() {
        scanFails(Kind.UNREACHABLE);
        assertTrue(last().failed());
        changer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void anInterruptedSpotInstanceLeavesWithoutAws() {
        converged();
        noticed(Notice.Kind.INTERRUPTED);
        pass(Duration.ZERO);
        scanFails(Kind.UNREACHABLE);
        assertEquals(new Remove(A), expectChange().change());
    }

    @Test
    void anInterruptedSpotInstanceWithoutAwsStaysIfQuorumNeedsIt() {
        converged();
        noticed(Notice.Kind.INTERRUPTED);
        etcd.answer(2, new NotServing());
        etcd.answer(3, new NotServing());
        pass(Duration.ZERO);
        scanFails(Kind.UNREACHABLE);
        assertWaitsToLeave();
        pass(Duration.ofSeconds(10));
        scanFails(Kind.UNREACHABLE);
    }

    @Test
    void nothingElseIsDecidedOnAGroupThatIsRemembered() {
        converged();
        noticed(Notice.Kind.INTERRUPTED);
        endpoints = address -> {
            notices.tell(new NoticeWatcher.Noticed(Optional.empty()));
            return Samples.endpoint(address);
        };
        etcd.answer(3, new NotServing());
        pass(Duration.ZERO);
        assertFailsWithoutAws();
    }

    @Test
    void aTerminatingNodeWaitsUntilAwsAnswers() {
        converged();
        noticed(Notice.Kind.TERMINATING);
        pass(Duration.ZERO);
        assertFailsWithoutAws();
    }

    @Test
    void aNodeThatDoesNotKnowItsGroupWaitsUntilAwsAnswers() {
        start(Mode.PERIODIC);
        noticed(Notice.Kind.INTERRUPTED);
        assertFailsWithoutAws();
    }

    @Test
    void aNewNodeThatIsTerminatingDoesNotJoin() {
        asJoiner();
        start(Mode.PERIODIC);
        noticed(Notice.Kind.TERMINATING);
        scanned(THREE_TAGGED);
        assertWaitsToLeave();
    }

    @Test
    void aNoticeWhileADecisionIsCarriedOutStartsTheNextRoundRightAfterIt() {
        converged();
        scannedLater(THREE_TAGGED);
        noticed(Notice.Kind.INTERRUPTED);
        fileIsUnchanged();
        scanned(THREE_TAGGED);
        assertEquals(new Remove(A), expectChange().change());
    }

    @Test
    void anUnchangedNoticeStartsNoRound() {
        converged();
        for (int i = 0; i < 3; i++) {
            notices.tell(new NoticeWatcher.NoticesUnknown("no answer"));
            notices.tell(new NoticeWatcher.Noticed(Optional.empty()));
        }
        expectPause(INTERVAL);
    }

    @Test
    void holdsAHookInTimeHoweverLongTheIntervalIs() {
        converged();
        etcd.answer(2, new NotServing());
        etcd.answer(3, new NotServing());
        noticed(Notice.Kind.TERMINATING);
        pass(Duration.ZERO);
        scanned(withSelf("Terminating:Wait"));
        expectHeartbeat();
        for (int heartbeat = 0; heartbeat < 12; heartbeat++) {
            pass(Duration.ofSeconds(10));
            scanned(withSelf("Terminating:Wait"));
            expectHeartbeat();
        }
        for (int failure = 0; failure < 6; failure++) {
            pass(Duration.ofSeconds(10));
            scanFails(Kind.UNREACHABLE);
        }
    }

    @Test
    void holdsTheHookWhileEtcdRefusesToLetItsMemberGo() {
        converged();
        noticed(Notice.Kind.TERMINATING);
        pass(Duration.ZERO);
        scanned(withSelf("Terminating:Wait"));
        expectChange().replyTo().tell(new ChangeOutcome.Refused("unhealthy cluster", false));
        // The next round never ends.
        for (int beat = 0; beat < 2; beat++) {
            pass(LifecycleHooks.BETWEEN_HEARTBEATS);
            expectHeartbeat();
        }
    }

    private void expectHeartbeat() {
        groupActions.asked("hold TERMINATING").complete("held");
    }

    @Test
    void completesALaunchAgainWhenTheInstanceComesBackToIt() {
        converged();
        for (int launch = 0; launch < 2; launch++) {
            scannedLater(withSelf("Pending:Wait"));
            groupActions.asked("complete LAUNCHING").complete("completed");
            scannedLater(withSelf("Pending:Wait"));
            fileIsUnchanged();
            groupActions.expectNone();
            scannedLater(withSelf("Standby"));
            fileIsUnchanged();
        }
    }

    @Test
    void completesALaunchAgainThatStillWaitsAMinuteAfterAwsSaidThatItIsComplete() {
        converged();
        scannedLater(withSelf("Pending:Wait"));
        groupActions.asked("complete LAUNCHING").complete("completed");
        pass(Duration.ofMinutes(1));
        scanned(withSelf("Pending:Wait"));
        assertFalse(groupActions.asked("complete LAUNCHING").isDone());
    }

    @Test
    void continuesIfItMayNotCompleteTheLaunchAndTriesAgainLater() {
        converged();
        scannedLater(withSelf("Pending:Wait"));
        groupActions.asked("complete LAUNCHING").completeExceptionally(AwsFailures.of(Kind.DENIED, "not allowed"));
        assertFalse(last().failed());
        scannedLater(withSelf("Pending:Wait"));
        fileIsUnchanged();
        groupActions.expectNone();
        pass(Duration.ofMinutes(1));
        scanned(withSelf("Pending:Wait"));
        scanned(withSelf("Pending:Wait")); // A status is not enough for an action.
        assertFalse(groupActions.asked("complete LAUNCHING").isDone());
    }

    /** The group with this instance in that lifecycle state. */
    private static Group withSelf(String lifecycle) {
        Instance self = instance("i-0000000a", "10.0.0.1", lifecycle, InstanceState.RUNNING);
        // An instance that leaves is not replaced: the group has shrunk.
        int desired = lifecycle.startsWith("Terminating") ? 2 : 3;
        return tagged(desired, self, instance(2), instance(3));
    }

    @Test
    void aGroupThatLosesTwoAtOnceIsLookedUpAndNotTrusted() {
        converged();
        scannedLater(tagged(1, instance(1)));
        LookUp lookUp = aws.expectMessageClass(LookUp.class);
        assertEquals(2, lookUp.ids().size());
        var running = Map.of(instance(2).id(), instance(2), instance(3).id(), instance(3));
        lookUp.replyTo().tell(new LookedUp(new Instances(running, Map.of()), Samples.T0));
        Wait wait = (Wait) last().decision().orElseThrow();
        assertTrue(wait.waitingFor().contains("i-0000000b"), wait.toString());
        changer.expectNoMessage(Duration.ZERO);
        writer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void triesARefusedTagAgainAndReportsWhyUntilThen() {
        start(Mode.PERIODIC, THREE);
        fileIsUnchanged();
        scannedLater(THREE);
        groupActions.asked("record c1").completeExceptionally(AwsFailures.of(Kind.DENIED, "not allowed"));
        assertFalse(last().failed());
        scannedLater(THREE);
        fileIsUnchanged();
        assertTrue(last().converged());
        groupActions.expectNone();
        assertTrue(last().conditions().toString().contains("not allowed"), last().conditions()::toString);

        scannedLater(THREE);
        scanned(THREE); // A status is not enough for an action.
        groupActions.asked("record c1").complete("tagged");
        scannedLater(THREE_TAGGED);
        fileIsUnchanged();
        assertFalse(last().conditions().toString().contains("not allowed"), last().conditions()::toString);
    }

    @Test
    void aGroupThatStaysInUseDoesNotKeepTheLaunchFromBeingCompleted() {
        Group launching = new Group("etcd", 3, withSelf("Pending:Wait").instances(), Optional.empty());
        start(Mode.PERIODIC, launching);
        fileIsUnchanged();
        for (int attempt = 0; attempt < 4; attempt++) {
            scannedLater(launching);
            groupActions.asked("record c1").completeExceptionally(AwsFailures.passing("CreateOrUpdateTags"));
        }
        scannedLater(launching);
        assertFalse(groupActions.asked("complete LAUNCHING").isDone());
    }

    @Test
    void leavesWhileItsConnectionsAreDrainedOnlyIfTheGroupHasNoTerminateHook() {
        converged();
        noticed(Notice.Kind.TERMINATING);
        pass(Duration.ZERO);
        Group draining = tagged(3, withSelf("Terminating").instances().toArray(Instance[]::new));
        scanned(draining);
        changer.expectNoMessage(Duration.ZERO);

        groupActions.asked("has terminate hook").complete("false");
        pass(Duration.ZERO);
        scanned(draining);

        assertEquals(new Remove(A), expectChange().change());
    }

    @Test
    void completesTheHookOfAShutdownOnlyAfterItsLastSnapshotIsSaved() {
        Calls<Observation, String> saves = new Calls<>();
        snapshots = Optional.of(saves::ask);
        converged();
        noticed(Notice.Kind.TERMINATING);
        pass(Duration.ZERO);
        Group shutDown = tagged(0, withSelf("Terminating:Wait").instances().toArray(Instance[]::new));
        scanned(shutDown);
        expectHeartbeat();
        saves.next().answer().completeExceptionally(new IOException("the bucket is gone"));

        pass(LifecycleHooks.BETWEEN_HEARTBEATS);
        scanned(shutDown);
        expectHeartbeat();
        assertTrue(last().decision().orElseThrow().fix().contains("the bucket is gone"));
        saves.next().answer().complete("saved");

        pass(Duration.ZERO);
        scanned(shutDown);
        groupActions.asked("complete TERMINATING").complete("completed");
        saves.expectNone();
    }

    @Test
    void runsTheOperatorsCommandAfterTheFileHasChangedAndDoesNotWaitForIt() {
        withChangeCommand = true;
        start(Mode.PERIODIC, THREE_TAGGED);
        expectWrite(State.NEW).replyTo().tell(WRITTEN);
        changeCommand.expectMessageClass(ChangeCommandRunner.Execute.class);
        scannedLater(THREE_TAGGED);
        fileIsUnchanged();
        changeCommand.expectNoMessage(Duration.ZERO);
    }

    @Test
    void finishesAtOnceWhileNothingIsUnderWay() {
        ActorRef<Reconciler.Command> reconciler = converged();
        reconciler.tell(new Reconciler.Finish());
        assertEnded(ExitCode.DONE, "stopped");
    }

    @Test
    void finishesAfterTheOperatorsCommandThatNobodyWouldRunAgain() {
        withChangeCommand = true;
        ActorRef<Reconciler.Command> reconciler = start(Mode.PERIODIC, THREE_TAGGED);
        expectWrite(State.NEW).replyTo().tell(WRITTEN);
        ChangeCommandRunner.Execute run = changeCommand.expectMessageClass(ChangeCommandRunner.Execute.class);
        reconciler.tell(new Reconciler.Finish());
        assertEquals(List.of(), outcomes);
        pass(INTERVAL);
        aws.expectNoMessage(Duration.ZERO);
        run.replyTo().tell(new ChangeCommand.Result(true, "succeeded"));
        assertEnded(ExitCode.DONE, "stopped");
    }

    @Test
    void finishesAfterTheChangeThatIsUnderWay() {
        ActorRef<Reconciler.Command> reconciler = converged();
        etcd.answer(3, new NotServing());
        scannedLater(THIRD_TERMINATED);
        var apply = expectCheckAndChange();
        reconciler.tell(new Reconciler.Finish());
        assertEquals(List.of(), outcomes);
        apply.replyTo().tell(new ChangeOutcome.Changed(List.of(A, B), "removed"));
        assertEnded(ExitCode.DONE, "stopped");
        assertEquals(1, audits.size());
    }
}
