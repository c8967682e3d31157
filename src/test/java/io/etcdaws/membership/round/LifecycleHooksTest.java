package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.instance;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Calls;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.aws.AwsFailures;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how a run extends and completes lifecycle hooks. */
class LifecycleHooksTest extends PeriodicFixture {
    private static final String RESTORING = "restoring c2 on " + SELF.id() + " replaces c1";

    @Test
    void holdsAHookInTimeHoweverLongTheIntervalIs() {
        converged();
        etcd.answer(2, new NotServing());
        etcd.answer(3, new NotServing());
        noticed(TerminationNotice.Kind.TERMINATING);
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
        noticed(TerminationNotice.Kind.TERMINATING);
        pass(Duration.ZERO);
        scanned(withSelf("Terminating:Wait"));
        expectChange().replyTo().tell(new ChangeOutcome.Refused("unhealthy cluster", false));
        // The next round never ends.
        for (int beat = 0; beat < 2; beat++) {
            pass(LifecycleHookKeeper.BETWEEN_HEARTBEATS);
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
    private static ScalingGroup withSelf(String lifecycle) {
        Instance self = instance("i-0000000a", "10.0.0.1", lifecycle, InstanceState.RUNNING);
        // An instance that leaves is not replaced: the group has shrunk.
        int desired = lifecycle.startsWith("Terminating") ? 2 : 3;
        return tagged(desired, self, instance(2), instance(3));
    }

    @Test
    void aGroupThatStaysInUseDoesNotKeepTheLaunchFromBeingCompleted() {
        ScalingGroup launching =
                new ScalingGroup("etcd", 3, withSelf("Pending:Wait").instances(), Optional.empty());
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
        noticed(TerminationNotice.Kind.TERMINATING);
        pass(Duration.ZERO);
        ScalingGroup draining = tagged(3, withSelf("Terminating").instances().toArray(Instance[]::new));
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
        snapshots = Optional.of((seen, _) -> saves.ask(seen));
        converged();
        noticed(TerminationNotice.Kind.TERMINATING);
        pass(Duration.ZERO);
        ScalingGroup shutDown =
                tagged(0, withSelf("Terminating:Wait").instances().toArray(Instance[]::new));
        scanned(shutDown);
        expectHeartbeat();
        saves.next().answer().completeExceptionally(new IOException("the bucket is gone"));

        pass(LifecycleHookKeeper.BETWEEN_HEARTBEATS);
        scanned(shutDown);
        expectHeartbeat();
        assertTrue(last().decision().orElseThrow().fix().toString().contains("the bucket is gone"));
        saves.next().answer().complete("saved");

        pass(Duration.ZERO);
        scanned(shutDown);
        groupActions.asked("complete TERMINATING").complete("completed");
        saves.expectNone();
    }

    @Test
    void aShutdownStopsEtcdAfterItsSnapshotAndThenSavesItsFiles() {
        snapshots = Optional.of((_, stopped) -> {
            files.done.add(stopped.isPresent() ? "files saved" : "stream saved");
            return CompletableFuture.completedFuture("saved");
        });
        converged();
        files.data = Lines.data("member 1 of c1 written-on a");
        files.found = FakeFiles.startedByOnce(true);
        files.stoppedRevision = OptionalLong.of(7);
        files.done.clear();
        noticed(TerminationNotice.Kind.TERMINATING);
        pass(Duration.ZERO);

        scanned(tagged(0, withSelf("Terminating:Wait").instances().toArray(Instance[]::new)));

        assertEquals(List.of("stream saved", "start allowed", "etcd ended", "files saved"), files.done);
    }

    private static ScalingGroup aloneWithTag(String lifecycle, String tag) {
        Instance self = instance(SELF.id().value(), "10.0.0.1", lifecycle, InstanceState.RUNNING);
        return new ScalingGroup("etcd", 1, List.of(self), Optional.of(ClusterTag.parse(tag)));
    }

    private ScalingGroup afterTotalLoss() {
        etcd.answer(1, new NotServing());
        return aloneWithTag("Pending:Wait", "c1");
    }

    private void expectLaunchHeartbeat() {
        groupActions.asked("hold LAUNCHING").complete("extended");
    }

    @ParameterizedTest
    @EnumSource(names = {"ONCE", "PERIODIC"})
    void extendsTheLaunchHookAfterATotalLossButNotInEachRound(Mode mode) {
        start(mode, afterTotalLoss());
        expectLaunchHeartbeat();
        pass(Duration.ofSeconds(1));
        scanned(afterTotalLoss());
        groupActions.expectNone();
        pass(Duration.ofSeconds(10));
        scanned(afterTotalLoss());
        expectLaunchHeartbeat();
    }

    @Test
    void aPlanExtendsNoLaunchHook() {
        start(Mode.PLAN, afterTotalLoss());
        assertEquals(1, outcomes.size());
        groupActions.expectNone();
    }

    @Test
    void aRefusedLaunchHeartbeatFailsNoRoundAndIsTriedAgain() {
        start(Mode.ONCE, afterTotalLoss());
        groupActions.asked("hold LAUNCHING").completeExceptionally(AwsFailures.of(Kind.DENIED, "not allowed"));
        pass(Duration.ofSeconds(10));
        scanned(afterTotalLoss());
        expectLaunchHeartbeat();
        assertEquals(List.of(), outcomes);
    }

    @Test
    void stopsExtendingTheLaunchHookWhenTheRoundsFail() {
        start(Mode.PERIODIC, afterTotalLoss());
        expectLaunchHeartbeat();
        pass(INTERVAL);
        scanFails(Kind.UNREACHABLE);
        groupActions.expectNone();
    }

    @Test
    void extendsTheLaunchHookWhileARestoreHasHadTheLockSinceTheStart() {
        files.lockedByAnother = true;
        start(Mode.PERIODIC);
        for (int beat = 0; beat < 2; beat++) {
            aws.expectNoMessage(Duration.ZERO);
            pass(Duration.ofSeconds(10));
            scanned(aloneWithTag("Pending:Wait", RESTORING));
            expectLaunchHeartbeat();
        }
        pass(Duration.ofSeconds(10));
        scanned(aloneWithTag("Pending:Wait", "c2"));
        groupActions.expectNone();
    }

    @Test
    void aNodeInServiceStopsAskingAwsWhileItWaitsForTheLock() {
        files.lockedByAnother = true;
        start(Mode.PERIODIC);
        pass(Duration.ofSeconds(10));
        scanned(aloneWithTag("InService", RESTORING));
        pass(INTERVAL);
        aws.expectNoMessage(Duration.ZERO);
        groupActions.expectNone();
    }
}
