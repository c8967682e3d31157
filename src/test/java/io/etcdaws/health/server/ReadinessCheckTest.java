package io.etcdaws.health.server;

import static io.etcdaws.Samples.CLUSTER;
import static io.etcdaws.health.server.SampleRounds.converged;
import static io.etcdaws.health.server.SampleRounds.failed;
import static io.etcdaws.health.server.SampleRounds.healthy;
import static io.etcdaws.health.server.SampleRounds.inLifecycle;
import static io.etcdaws.health.server.SampleRounds.reason;
import static io.etcdaws.health.server.SampleRounds.refused;
import static io.etcdaws.health.server.SampleRounds.round;
import static io.etcdaws.health.server.SampleRounds.serving;
import static io.etcdaws.health.server.SampleRounds.withNotice;
import static io.etcdaws.health.server.SampleRounds.withPeers;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ReadinessCheckTest {
    private static final Duration LATEST = Duration.ofMinutes(2);
    private static final Observation WITHOUT_QUORUM = withPeers(serving(1, CLUSTER, false, false));

    private final HandClock clock = new HandClock();
    private final List<HostAddress> probed = new ArrayList<>();
    private CompletionStage<PeerState> etcd = completedFuture(serving(1));
    private ReadinessCheck readiness = ReadinessCheck.ofMember(clock, LATEST, self -> {
        probed.add(self);
        return etcd;
    });

    @Test
    void isReadyWhileItsEtcdServesAsAVoterOfTheClusterThatWasSeen() {
        readiness.ended(converged(healthy()));
        assertEquals(List.of(), problems());
        assertEquals(List.of(Samples.address(1)), probed);
        assertTrue(readiness.leads());
    }

    @Test
    void isNotReadyBeforeARoundHasSeenAnything() {
        assertNotReady("no round has finished");
        readiness.ended(failed(1));
        assertNotReady("no round has finished");
        assertEquals(List.of(), probed);
    }

    @Test
    void isNotReadyWithoutAnEtcdThatServesNow() {
        readiness.ended(converged(healthy()));
        etcd = completedFuture(new PeerState.NotServing());
        assertNotReady("does not run etcd");
        etcd = completedFuture(serving(1, CLUSTER, false, false));
        assertNotReady("no quorum");
        etcd = completedFuture(serving(1, CLUSTER, true, true));
        assertNotReady("learner");
        etcd = completedFuture(serving(1, new ClusterId(0xc2), true, false));
        assertNotReady("belongs to cluster c1");
        etcd = CompletableFuture.failedFuture(new IllegalStateException("a bug"));
        assertNotReady("unexpected error");
        assertFalse(readiness.leads());
    }

    @Test
    void isReadyAsSoonAsTheClusterThatWasSeenHasQuorumAgain() {
        readiness.ended(refused(WITHOUT_QUORUM));
        assertEquals(List.of(), problems());
    }

    @Test
    void isNotReadyIfTheLastRoundSawNotOneCluster() {
        readiness.ended(refused(withPeers()));
        assertNotReady("no single cluster");
        Observation two = withPeers(serving(1), serving(2, new ClusterId(0xc2), true, false));
        readiness.ended(refused(two));
        assertNotReady("no single cluster");
    }

    @Test
    void isNotReadyOnceTheRoundsHaveStopped() {
        readiness.ended(converged(healthy()));
        clock.forward(LATEST.plusSeconds(32));
        assertEquals(List.of(), problems());
        clock.forward(Duration.ofSeconds(1));
        assertNotReady("the next round is");
    }

    @Test
    void staysReadyWhileAwsDoesNotAnswer() {
        readiness.ended(converged(healthy()));
        readiness.ended(failed(2));
        assertEquals(List.of(), problems());
    }

    @Test
    void isNotReadyWhileThisNodeIsLeaving() {
        Observation terminating =
                withNotice(TerminationNotice.Kind.TERMINATING, "its target lifecycle state is Terminated");
        Observation atRisk = withNotice(TerminationNotice.Kind.AT_RISK, "a rebalance recommendation");
        Decision hold = new Decision.Refuse(Fix.NONE, reason(Rule.LEAVE_CLUSTER));
        readiness.ended(converged(inLifecycle("Terminating:Wait")));
        assertNotReady("this node is leaving: lifecycle state Terminating:Wait");
        readiness.ended(converged(terminating));
        assertNotReady("this node is leaving: its target");
        readiness.ended(round(healthy(), hold));
        assertNotReady("this node is leaving: so it is");
        readiness.ended(converged(atRisk));
        assertEquals(List.of(), problems());
        ObservedCluster cluster = ObservedCluster.in(healthy()).orElseThrow();
        readiness.ended(round(
                atRisk, new Decision.TransferLeadership(Samples.B, cluster.view(), reason(Rule.LEAVE_IF_AT_RISK))));
        assertEquals(List.of(), problems());
        readiness.ended(round(atRisk, new Decision.Refuse(Fix.NONE, reason(Rule.LEAVE_IF_AT_RISK))));
        assertNotReady("this node is leaving: so it is");
    }

    @Test
    void leavesInOrderOnlyWhileNothingElseIsWrong() {
        readiness.ended(converged(healthy()));
        assertEquals(List.of(), problems());
        assertFalse(readiness.leavesInOrder());

        readiness.ended(converged(inLifecycle("Terminating:Wait")));
        assertNotReady("this node is leaving");
        assertTrue(readiness.leavesInOrder());
        clock.forward(LATEST.plusMinutes(1));
        assertNotReady("the next round is");
        assertFalse(readiness.leavesInOrder());
    }

    @Test
    void aLeavingNodeWithoutEtcdIsInOrderOnlyAfterItsMemberHasLeft() {
        etcd = completedFuture(new PeerState.NotServing());
        Decision leave = new Decision.Refuse(Fix.NONE, reason(Rule.LEAVE_CLUSTER));
        readiness.ended(round(withPeers(new PeerState.NotServing(), serving(2), serving(3)), leave));
        assertNotReady("does not run etcd");
        assertFalse(readiness.leavesInOrder());

        List<Member> others = List.of(Samples.B, Samples.C);
        PeerState second = Samples.serving(CLUSTER, Samples.B.id(), others, Optional.of(Samples.B.id()), true, false);
        readiness.ended(round(withPeers(new PeerState.NotServing(), second), leave));
        assertNotReady("does not run etcd");
        assertTrue(readiness.leavesInOrder());

        readiness.ended(round(withPeers(new PeerState.NotServing()), leave));
        assertNotReady("does not run etcd");
        assertFalse(readiness.leavesInOrder());
    }

    @Test
    void probesOnceAtATimeAndNotAgainForASecond() {
        readiness.ended(converged(healthy()));
        CompletableFuture<PeerState> hanging = new CompletableFuture<>();
        etcd = hanging;
        CompletionStage<List<String>> first = readiness.problems();
        clock.forward(Duration.ofSeconds(10));
        CompletionStage<List<String>> second = readiness.problems();
        hanging.complete(serving(1));
        assertTrue(first.toCompletableFuture().join().isEmpty()
                && second.toCompletableFuture().join().isEmpty());
        assertEquals(1, probed.size());
        problems();
        assertEquals(2, probed.size());
        clock.forward(Duration.ofMillis(999));
        problems();
        assertEquals(2, probed.size());
        clock.forward(Duration.ofMillis(1));
        problems();
        assertEquals(3, probed.size());
    }

    @Test
    void aProxyIsReadyIfAClusterWasSeenAndTheFileIsInPlace() {
        List<Boolean> present = new ArrayList<>(List.of(false));
        readiness = ReadinessCheck.ofProxy(clock, LATEST, () -> completedFuture(present.getFirst()));
        readiness.ended(converged(healthy()));
        assertEquals(List.of("the peers file does not exist"), problems());
        present.set(0, true);
        assertTrue(problems().isEmpty());
        assertFalse(readiness.leads());
        readiness.ended(refused(WITHOUT_QUORUM));
        assertFalse(problems().isEmpty());
    }

    private List<String> problems() {
        return readiness.problems().toCompletableFuture().join();
    }

    private void assertNotReady(String why) {
        clock.forward(ReadinessCheck.REUSED_FOR);
        List<String> problems = problems();
        assertTrue(problems.stream().anyMatch(it -> it.contains(why)), problems::toString);
    }
}
