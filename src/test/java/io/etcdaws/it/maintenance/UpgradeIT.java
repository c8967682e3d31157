package io.etcdaws.it.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Recorder.Entry;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.released.Release;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster that a released jar has formed gets the present jar, node by node and under writes. */
@Tag("upgrades")
class UpgradeIT extends WholeProgramTest {
    /** Its data has no note that names the instance. */
    @Test
    void aClusterOfTheFirstReleaseWhoseEtcdHasItsOwnTokenIsUpgraded() {
        LabGroup group = groupOf(3, Etcd.CURRENT, "--initial-cluster-token=prod");

        assertEquals(List.of(), install(Release.named("eee2aa00"), group, List.of(LabNode::upgrade)));
    }

    @Test
    void aClusterOfTheLastReleaseIsUpgradedAndGoesBack() {
        List<String> token = install(
                Release.last(), groupOf(3), List.of(LabNode::upgrade, node -> node.withRelease(Release.last())));

        assertEquals(List.of(), token, "the plain peers file keeps its three variables");
    }

    /** Makes each installation on one node after another. Returns the token lines that all peers files had throughout. */
    private List<String> install(Release release, LabGroup group, List<Consumer<LabNode>> installations) {
        group.nodes().forEach(node -> node.withRelease(release));
        LiveGroup live = live(group).formed();
        String cluster = LabGroup.clusterId(group.node(0));
        Map<String, String> tags = Awaitility.await("the tag")
                .until(group::tagsWithoutMarks, it -> cluster.equals(it.get("etcd-aws:cluster-id")));
        Set<Entry> members = Set.copyOf(live.recorder().members());
        List<String> token = awaitSameTokenLines(group);

        for (Consumer<LabNode> installation : installations) {
            for (LabNode node : live.running()) {
                awaitWrites(live);
                node.machine().powerOff();
                installation.accept(node);
                node.machine().boot();
                LabGroup.awaitHealthy(List.of(node));
                awaitNoChangeNeeded(node);

                assertEquals(token, tokenLines(node));
                assertEquals(members, Set.copyOf(live.recorder().members()));
                assertEquals(cluster, LabGroup.clusterId(node));
            }
        }

        live.replace(live.follower());
        live.awaitConverged();
        awaitWrites(live);
        live.verify();
        assertEquals(tags, group.tagsWithoutMarks());
        live.running().forEach(node -> awaitMark(group, node.id() + " " + cluster + " "));
        Awaitility.await("the agreement")
                .until(() -> group.cloud()
                        .tags()
                        .getOrDefault("etcd-aws:founders:data", "")
                        .startsWith(cluster));
        assertTrue(live.running().stream().map(LabGroup::clusterId).allMatch(cluster::equals));
        return token;
    }

    private static void awaitMark(LabGroup group, String start) {
        Awaitility.await("the mark " + start)
                .until(
                        () -> group.cloud().tags().values(),
                        tags -> tags.stream().anyMatch(it -> it.startsWith(start)));
    }

    /** A node that starts after the others have quorum joins without the token. Its periodic mode adds it later. */
    private static List<String> awaitSameTokenLines(LabGroup group) {
        return Awaitility.await("the same token in all peers files")
                .until(
                        () -> group.nodes().stream()
                                .map(UpgradeIT::tokenLines)
                                .distinct()
                                .toList(),
                        tokens -> tokens.size() == 1)
                .getFirst();
    }

    private static List<String> tokenLines(LabNode node) {
        return node.peers().lines().filter(line -> line.contains("TOKEN")).toList();
    }

    private static void awaitWrites(LiveGroup live) {
        int before = live.writer().acknowledged();
        Awaitility.await("acknowledged writes").until(() -> live.writer().acknowledged() >= before + 5);
    }

    /** Periodic mode has then read the tag, the note and the peers file, and has written its own. */
    private static void awaitNoChangeNeeded(LabNode node) {
        Awaitility.await("a round without changes on " + node.id())
                .until(() -> EtcdGateway.lastRound(node)
                        .filter(round -> round.toString().contains("\"no-change-needed\""))
                        .isPresent());
    }
}
