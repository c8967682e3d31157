package io.etcdaws.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.sandbox.Machine.EtcdState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SandboxTimelineTest {
    private final SandboxTimeline timeline = new SandboxTimeline(Sights.converged());

    private List<String> follow(Sight sight) {
        return timeline.follow(sight).stream().map(News::text).toList();
    }

    @Test
    void saysNothingIfNothingIsNew() {
        follow(Sights.converged());
        assertEquals(List.of(), follow(Sights.converged()));
    }

    @Test
    void reportsADecisionOnce() {
        follow(Sights.converged());
        NodeSight waiting = Sights.node(2, EtcdState.RUNS, false, "wait for node 3 (2 s so far)", "it is dead");
        Sight sight = Sights.of(Sights.node(1, true), waiting, Sights.node(3, false));
        assertEquals(List.of("node 2 decided: wait for node 3 (2 s so far) (remove-dead-member)"), follow(sight));
        NodeSight longer = Sights.node(2, EtcdState.RUNS, false, "wait for node 3 (7 s so far)", "it is dead");
        assertEquals(List.of(), follow(Sights.of(Sights.node(1, true), longer, Sights.node(3, false))));
    }

    @Test
    void reportsWhoLeadsAndWhoseEtcdIsDown() {
        follow(Sights.converged());
        NodeSight down = Sights.node(1, EtcdState.DOWN, false, "no change needed", "every member is a healthy voter");
        assertEquals(
                List.of(
                        "node 1: etcd stopped",
                        "member a1 (node 1) is no longer the leader",
                        "member a2 (node 2) is the leader"),
                follow(Sights.of(down, Sights.node(2, true), Sights.node(3, false))));
    }

    @Test
    void reportsWhenQuorumIsLostAndBack() {
        follow(Sights.converged());
        assertTrue(follow(Sights.of(Sights.node(1, true), down(2), down(3)))
                .contains("the cluster has lost its quorum: etcd serves on 1 of 3 voters, and 2 are a quorum"));
        assertTrue(follow(Sights.converged()).contains("the cluster has regained its quorum"));
    }

    @Test
    void reportsWhenQuorumCannotComeBack() {
        follow(Sights.converged());
        List<MemberSight> gone =
                List.of(down(2).member().orElseThrow(), down(3).member().orElseThrow());
        Sight alone = new Sight("sandbox", 3, false, List.of(Sights.node(1, true)), gone);
        assertTrue(follow(alone)
                .contains("the quorum is lost for good, so a snapshot must be restored: instances are left for 1 of 3"
                        + " voters, and 2 are a quorum"));
    }

    @Test
    void doesNotReportLostQuorumWhileAClusterForms() {
        List<String> news = follow(Sights.of(Sights.node(1, true), down(2), down(3)));
        assertTrue(news.stream().noneMatch(line -> line.contains("quorum")), news::toString);
    }

    private static NodeSight down(int number) {
        return Sights.node(number, EtcdState.DOWN, false, "keep the peers file", "this node holds data");
    }

    @Test
    void reportsLaunchesAndDepartures() {
        follow(Sights.converged());
        NodeSight fresh = Sights.silent(4, "Pending", Optional.empty());
        Sight sight = Sights.of(Sights.node(1, true), Sights.node(2, false), fresh);
        assertEquals(
                List.of(
                        "node 4 launched: i-00000004 at 127.77.0.4 in us-east-1a",
                        "node 3 is terminated",
                        "member a3 (node 3) has left the cluster"),
                follow(sight));
    }

    @Test
    void reportsNoMemberChangesWhileNodesAreSilent() {
        follow(Sights.converged());
        NodeSight mute = Sights.silent(1, "InService", Optional.of(EtcdState.RUNS));
        Sight sight = new Sight("sandbox", 3, false, List.of(mute), List.of());
        assertEquals(List.of("node 2 is terminated", "node 3 is terminated"), follow(sight));
    }

    @Test
    void givesEachDecisionWithItsRuleAndEvidence() {
        NodeSight waiting = Sights.node(2, EtcdState.RUNS, false, "wait for node 3", "it is dead");
        News decision = timeline.follow(Sights.of(Sights.node(1, true), waiting, Sights.node(3, false))).stream()
                .filter(news -> news.text().startsWith("node 2 decided"))
                .findFirst()
                .orElseThrow();
        assertEquals("remove-dead-member", decision.rule());
        assertEquals(List.of("it is dead", "a fact"), decision.evidence());
    }

    @Test
    void countsASingleVoter() {
        Sight one = new Sight("sandbox", 1, false, List.of(Sights.node(1, true)), List.of());
        assertTrue(new SandboxTimeline(Sight.nothing("sandbox"))
                .follow(one).stream().anyMatch(news -> news.text().equals("healthy: the only instance has a voter")));
    }
}
