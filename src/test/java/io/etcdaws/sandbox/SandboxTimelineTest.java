package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.alone;
import static io.etcdaws.sandbox.Fixtures.converged;
import static io.etcdaws.sandbox.Fixtures.group;
import static io.etcdaws.sandbox.Fixtures.node;
import static io.etcdaws.sandbox.Fixtures.reporter;
import static io.etcdaws.sandbox.Fixtures.silent;
import static io.etcdaws.sandbox.Fixtures.waiting;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.health.page.TimelineEvent;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SandboxTimelineTest {
    private final SandboxReporter reporter = reporter();
    private SandboxTimeline timeline = new SandboxTimeline(reporter, converged());
    private List<TimelineEvent> events = List.of();

    @BeforeEach
    void converge() {
        follow(converged());
    }

    private List<String> follow(SandboxState state) {
        int known = reporter.events().after(0).size();
        timeline.follow(state);
        events = reporter.events().after(known);
        return events.stream().map(TimelineEvent::text).toList();
    }

    @Test
    void reportsARecoveryWithoutSentencesThatIntroduceACommand() {
        assertEquals(
                Optional.of("the automatic recovery begins on this node at noon. It is lost"),
                SandboxTimeline.recoveryIn(
                        "WARN the automatic recovery begins on this node at noon. It is lost. To fix: pause:"));
        assertEquals(
                Optional.of("automatic recovery: etcd does not serve yet"),
                SandboxTimeline.recoveryIn(
                        "INFO automatic recovery: etcd does not serve yet. If its unit does not run, start it:"));
        assertEquals(
                Optional.empty(),
                SandboxTimeline.recoveryIn(
                        "To fix: the automatic recovery begins again. Only if status says that it waits, run on one node:"));
    }

    @Test
    void saysNothingIfNothingIsNew() {
        assertEquals(List.of(), follow(converged()));
    }

    @Test
    void reportsADecisionOnceWithItsRuleAndEvidence() {
        SandboxState state = waiting(EtcdState.RUNS, "wait for node 3 (2 s so far)");
        assertEquals(List.of("node 2 decided: wait for node 3 (2 s so far) (remove-dead-member)"), follow(state));
        assertEquals("remove-dead-member", events.getFirst().rule());
        assertEquals(List.of("it is dead", "a fact"), events.getFirst().evidence());
        assertEquals(List.of(), follow(waiting(EtcdState.RUNS, "wait for node 3 (7 s so far)")));
    }

    @Test
    void reportsWhoLeadsAndWhoseEtcdIsDown() {
        NodeState down = node(1, EtcdState.DOWN, false, "no change needed", "every member is a healthy voter");
        assertEquals(
                List.of(
                        "node 1: etcd stopped",
                        "member a1 (node 1) is no longer the leader",
                        "member a2 (node 2) is the leader"),
                follow(group(down, node(2, true), node(3, false))));
    }

    @Test
    void reportsWhenQuorumIsLostAndBack() {
        assertTrue(follow(group(node(1, true), down(2), down(3)))
                .contains("the cluster has lost its quorum: etcd serves on 1 of 3 voters, and quorum requires 2"));
        assertTrue(follow(converged()).contains("the cluster has regained its quorum"));
    }

    @Test
    void reportsWhenQuorumCannotComeBack() {
        assertTrue(follow(alone())
                .contains(
                        "the quorum is lost for good, so a snapshot must be restored: an instance exists for only 1 of 3"
                                + " voters, and quorum requires 2"));
    }

    @Test
    void doesNotReportLostQuorumWhileAClusterForms() {
        timeline = new SandboxTimeline(reporter, converged());
        List<String> news = follow(group(node(1, true), down(2), down(3)));
        assertTrue(news.stream().noneMatch(line -> line.contains("quorum")), news::toString);
    }

    @Test
    void doesNotReportLostQuorumWhileARestoredClusterStarts() {
        MemberState restored = new MemberState("b1", "i-00000001", "127.77.0.1", false, false);
        NodeState old = down(1);
        NodeState starting = new NodeState(
                old.instance(), old.etcd(), false, Optional.of(restored), 1, old.status(), old.etcdStatus());
        follow(alone());

        List<String> news = follow(new SandboxState(3, false, List.of(starting), List.of()));

        assertTrue(news.stream().noneMatch(line -> line.contains("quorum")), news::toString);
    }

    private static NodeState down(int number) {
        return node(number, EtcdState.DOWN, false, "keep the peers file", "this node holds data");
    }

    @Test
    void reportsLaunchesAndDepartures() {
        NodeState fresh = silent(4, "Pending", Optional.empty());
        SandboxState state = group(node(1, true), node(2, false), fresh);
        assertEquals(
                List.of(
                        "node 4 launched: i-00000004 at 127.77.0.4 in us-east-1a",
                        "node 3 is terminated",
                        "member a3 (node 3) has left the cluster"),
                follow(state));
    }

    @Test
    void reportsNoMemberChangesWhileNodesAreSilent() {
        NodeState mute = silent(1, "InService", Optional.of(EtcdState.RUNS));
        SandboxState state = group(mute);
        assertEquals(List.of("node 2 is terminated", "node 3 is terminated"), follow(state));
    }

    @Test
    void countsASingleVoter() {
        SandboxState one = new SandboxState(1, false, List.of(node(1, true)), List.of());
        timeline = new SandboxTimeline(reporter, SandboxState.EMPTY);
        assertTrue(follow(one).contains("healthy: the only instance has a voter"));
    }
}
