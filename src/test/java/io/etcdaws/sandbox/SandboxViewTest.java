package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.alone;
import static io.etcdaws.sandbox.Fixtures.converged;
import static io.etcdaws.sandbox.Fixtures.group;
import static io.etcdaws.sandbox.Fixtures.node;
import static io.etcdaws.sandbox.Fixtures.silent;
import static io.etcdaws.sandbox.Fixtures.waiting;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.health.page.InstanceCard;
import io.etcdaws.health.page.PageView;
import io.etcdaws.health.page.RecordingView;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.sandbox.NodeStatus.ReportedCondition;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SandboxViewTest {
    private static final ReportedCondition NO_QUORUM = new ReportedCondition(
            "no-quorum",
            "this node sees no quorum",
            List.of(new Fix.Shown("restart it", "systemctl restart etcd", null, "node 2", "named", false)));
    private static final RecordingView RECORDING =
            new RecordingView(0, false, null, false, List.of(new RecordingView.Span("then", "now", 1, 9)), false);

    private final RestoreProgress restores = new RestoreProgress();
    private final SandboxView view = new SandboxView(restores);
    private Optional<Instant> snapshot = Optional.of(Instant.ofEpochMilli(7));

    @Test
    void saysHowTheClusterIsAndWhatItDoes() {
        PageView shown = after(waiting(EtcdState.HANGS, "wait for node 3"));
        assertEquals(
                "Degraded: 2 of 3 voters healthy, none can fail",
                shown.headline().text());
        assertEquals("etcd on node 2 is frozen", shown.problems().getFirst().text());
        assertEquals("Now: node 2 decided to wait for node 3, because it is dead", shown.detail());
        assertEquals(
                List.of("leader, healthy", "voter, does not answer", "voter, healthy"),
                shown.cards().stream()
                        .map(card -> card.role() + ", " + card.health())
                        .toList());
    }

    @Test
    void remembersTheVotersWhileNoNodeAnswers() {
        after(converged());
        PageView shown = after(group(down(1), down(2), down(3)));
        assertEquals("No quorum: etcd needs 2 of its 3 voters", shown.headline().text());
        assertEquals("unknown role", shown.cards().getFirst().role());
        assertEquals(List.of(), shown.problems(), "their disks are intact");
        assertEquals(
                "all instances with etcd's data are gone",
                after(group()).problems().getFirst().text());
    }

    @Test
    void showsAMemberWithoutItsInstance() {
        InstanceCard card = after(alone()).cards().get(2);
        assertEquals("node 3", card.name());
        assertEquals("", card.zone());
    }

    @Test
    void theFindingsOfAQuorumWin() {
        NodeState outvoted = reporting(node(1, false), false, NO_QUORUM);
        NodeState isolated = reporting(node(1, false), true, NO_QUORUM);

        PageView stale = after(group(outvoted, node(2, true), node(3, false)));
        assertEquals("Healthy: 3 of 3 voters, one can fail", stale.headline().text());
        assertEquals(List.of(), texts(stale));
        assertEquals(
                List.of("node 1 is isolated: heal 1"), texts(after(group(isolated, node(2, true), node(3, false)))));
    }

    @Test
    void aNodeThatSeesNoQuorumIsHeardIfNoneServesAndTheSandboxKnowsNoCause() {
        NodeState lonely = reporting(node(1, false), false, NO_QUORUM);
        NodeState stopped = node(3, EtcdState.DOWN, false, "wait", "");

        assertEquals(
                List.of("node 1 sees no quorum: kill 2"),
                texts(after(group(lonely, node(2, EtcdState.DOWN, false, "wait", ""), stopped))));
        assertEquals(
                List.of("etcd on node 2 is frozen: resume 2"),
                texts(after(group(lonely, node(2, EtcdState.HANGS, false, "wait", ""), stopped))));
    }

    @Test
    void aProblemOfSeveralNodesIsShownOnceBesideAQuorum() {
        ReportedCondition full = new ReportedCondition(
                "no-space", "it is full", Fix.of("look", EtcdAwsCommand.USAGE).shown());

        assertEquals(
                List.of("it is full: on 1 etcd-aws usage"),
                texts(after(group(
                        reporting(node(1, true), false, full),
                        reporting(node(2, false), false, full),
                        node(3, false)))));
    }

    @Test
    void aLostClusterKeepsItsBackupInViewUntilItsRestoreShowsItsProgress() {
        after(group(reporting(node(1, true), false), node(2, false), node(3, false)));
        SandboxState lost = group(down(4), down(5), down(6));

        PageView shown = after(lost);
        assertEquals(List.of("all instances with etcd's data are gone: restore 6"), texts(shown));
        assertEquals(RECORDING.outdated(), shown.recording());
        assertEquals(7, shown.snapshotAt());

        restores.reached("node 6", "replaying");
        shown = after(lost);
        assertEquals("Restoring on node 6", shown.headline().text());
        assertEquals("Now: replaying", shown.detail());
        assertEquals(List.of(), texts(shown));

        restores.ended("node 6");
        assertEquals(1, after(lost).problems().size(), "the restore has failed");
    }

    @Test
    void advisesTheRestoreOnTheNodeThatStillHasData() {
        SandboxState state = new SandboxState(3, false, List.of(node(1, false), down(4)), alone().strays());

        assertEquals(
                List.of("the quorum is lost for good: the instances of 2 of the 3 voters are gone: restore 1"),
                texts(after(state)));
        assertEquals(
                "node 1",
                SandboxProgramCall.onAnyNode("snapshot restore latest")
                        .nodeIn(state)
                        .name());
    }

    @Test
    void aClusterWithoutASnapshotIsNotCalledHealthy() {
        snapshot = Optional.empty();
        PageView shown = after(converged());

        assertEquals(
                "Serving, but needs attention: 3 of 3 voters, one can fail",
                shown.headline().text());
        assertEquals(List.of("there is no snapshot yet: backup leader"), texts(shown));
    }

    @Test
    void theEndOfTheSandboxIsNoOutage() {
        PageView healthy = after(converged());
        view.end();

        assertEquals(healthy.headline(), after(group()).headline());
    }

    private static NodeState reporting(NodeState node, boolean isolated, ReportedCondition... conditions) {
        NodeStatus status = new NodeStatus(node.status().history(), null, List.of(conditions), RECORDING);
        return new NodeState(node.instance(), node.etcd(), isolated, node.member(), 1, status, Optional.empty());
    }

    private static List<String> texts(PageView shown) {
        return shown.problems().stream()
                .map(it -> it.text() + ": " + it.advice().getFirst().command())
                .toList();
    }

    private PageView after(SandboxState state) {
        view.follow(state, snapshot);
        return view.view(List.of());
    }

    private static NodeState down(int number) {
        return silent(number, "InService", Optional.of(EtcdState.DOWN));
    }
}
