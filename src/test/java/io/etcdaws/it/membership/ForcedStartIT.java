package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.platform.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node remembers a forgotten {@code ETCD_FORCE_NEW_CLUSTER}, and an operator can still use it on purpose. */
@Tag("hindsight")
class ForcedStartIT extends WholeProgramTest {
    private static final String FORCE = "ETCD_FORCE_NEW_CLUSTER";
    private static final String REMEMBERED = "has seen the option while other voters worked";
    private static final int REFUSED = ExitCode.REFUSED.code();

    private static Path noteOf(LabNode node) {
        return Path.of(node.peersFile() + ".forced");
    }

    private LabGroup serving(int nodes) {
        LabGroup group = groupOf(nodes).serving();
        group.nodes().forEach(node -> node.knowingItsData().onceSucceeds());
        return group;
    }

    /** The third member stays down because of the option, and misses a write. */
    private LabGroup withRefusedMember() {
        LabGroup group = serving(3);
        LabNode node = group.node(2).with(FORCE, "true");
        node.killEtcd();
        LabGroup.awaitHealthy(group.nodes().subList(0, 2));
        assertEnds(REFUSED, "Other members of cluster", node.run("--once"));
        group.node(0).etcdctl("put", "later", "acknowledged").succeeded();
        return group;
    }

    @Test
    void theRefusalHoldsThroughSilenceAndAPowerFailureUntilTheOptionIsGone() {
        LabGroup group = withRefusedMember();
        LabNode node = group.node(2);
        List<LabNode> others = group.nodes().subList(0, 2);

        others.forEach(other -> other.machine().etcd().signal("STOP"));
        assertEnds(REFUSED, REMEMBERED, node.run("--once"));
        others.forEach(LabNode::killEtcd);
        assertEnds(REFUSED, REMEMBERED, node.run("--once"));
        String aws = node.variable("AWS_ENDPOINT_URL");
        assertEnds(
                REFUSED,
                REMEMBERED,
                node.with("AWS_ENDPOINT_URL", "http://127.0.0.1:1").run("--once"));

        node.with("AWS_ENDPOINT_URL", aws).without(FORCE).decideAndStartEtcd();
        others.forEach(LabNode::decideAndStartEtcd);
        LabGroup.awaitMembers(group.nodes());
        assertEquals("later\nacknowledged\n", node.etcdctl("get", "later").succeeded());
        assertFalse(Files.exists(noteOf(node)));
    }

    @Test
    void thePrintedStepConfirmsTheLossOfTheOthers() {
        LabGroup group = withRefusedMember();
        LabNode node = group.node(2);
        group.node(0).terminate();
        group.node(1).terminate();

        Result refusal = node.run("--once");
        assertEnds(REFUSED, REMEMBERED, refusal);
        Processes.run(refusal.stderr()
                .lines()
                .map(String::strip)
                .filter(it -> it.startsWith("rm "))
                .findFirst()
                .orElseThrow());

        node.decideAndStartEtcd();
        LabGroup.awaitMembers(List.of(node));
    }

    @Test
    void periodicModeRemembersTheOptionBeforeEtcdWasEverRefused() {
        LabGroup group = serving(3);
        LabNode node = group.node(2).with(FORCE, "true");
        node.machine().periodic().enable();
        node.machine().supervise();
        Awaitility.await("the note").until(() -> Files.exists(noteOf(node)));

        group.nodes().forEach(it -> it.machine().powerOff());

        assertEnds(REFUSED, REMEMBERED, node.run("--once"));
    }

    @Test
    void theFirstUseOnTheLastSurvivorNeedsNoConfirmation() {
        LabGroup group = serving(3);
        LabNode survivor = group.node(2);
        survivor.etcdctl("put", "kept", "yes").succeeded();
        // A forced start drops what the log does not mark as committed, and etcd flushes that mark only with the next
        // entry.
        survivor.etcdctl("put", "next", "entry").succeeded();
        group.node(0).terminate();
        group.node(1).terminate();
        survivor.killEtcd();

        survivor.with(FORCE, "true").decideAndStartEtcd();

        LabGroup.awaitMembers(List.of(survivor));
        assertEquals("kept\nyes\n", survivor.etcdctl("get", "kept").succeeded());
    }

    @Test
    void aClusterOfOneRestartsWithTheOption() {
        LiveGroup live = live(groupOf(1), node -> node.with(FORCE, "true")).formed();
        LabNode node = live.leader();
        Awaitility.await("rounds beside the cluster")
                .until(() -> ProgramLogs.messages(node).anyMatch(it -> it.contains("the only voter is healthy")));
        int starts = node.machine().etcd().starts();

        node.killEtcd();

        Awaitility.await("a new start").until(() -> node.machine().etcd().starts() > starts);
        LabGroup.awaitMembers(List.of(node));
        assertFalse(Files.exists(noteOf(node)));
    }
}
