package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes that are terminated while the cluster needs their data. */
@Tag("failures")
class HandOverIT extends WholeProgramTest {

    /** The cluster was set up by hand, before etcd-aws was installed. */
    @ParameterizedTest
    @EnumSource
    void theOnlyNodeLosesPowerWhileItIsReplacedAndServesAgainUntilItsReplacementVotes(Etcd version) throws IOException {
        LabGroup group = groupOf(1, version);
        LabNode old = group.node(0);
        String url = "http://etcd-1.example:2380";
        Path hosts = Files.writeString(directory.resolve("hosts"), old.address() + " etcd-1.example\n");
        old.setUpByHand("etcd-1", url);
        old.writePeersFile(
                "ETCD_INITIAL_CLUSTER_STATE=new\nETCD_NAME=etcd-1\nETCD_INITIAL_CLUSTER=etcd-1=" + url + "\n");
        old.startEtcd();
        LabGroup.awaitHealthy(List.of(old));
        old.killEtcd();
        LiveGroup live = live(group, node -> node.resolvingBy(hosts));
        live.enableHooks();
        live.switchOn(old);
        LabGroup.awaitHealthy(List.of(old));

        old.machine().powerOff();
        live.retire(old);
        live.mayLeave("etcd-1");
        Awaitility.await("the power cut to be seen")
                .until(() -> live.recorder().healthyNodes().isEmpty());
        old.machine().boot();
        LabGroup.awaitHealthy(List.of(old));
        assertEquals("Terminating:Wait", live.lifecycle(old));

        LabNode fresh = live.join();
        Awaitility.await("the completed hook").until(() -> live.isReleased(old));
        live.terminate(old);
        LabGroup.awaitMembers(List.of(fresh));
        live.verify();
    }

    @ParameterizedTest
    @CsvSource({"3, CURRENT", "2, V3_5"})
    void aQuorumThatLosesPowerWhileItIsTerminatedServesAgain(int nodes, Etcd version) {
        LiveGroup live = live(groupOf(3, version)).formed();
        List<LabNode> old = live.running().subList(0, nodes);
        live.enableHooks();

        old.forEach(node -> node.machine().powerOff());
        old.forEach(live::retire);
        Awaitility.await("the power cut to be seen")
                .until(() -> live.recorder().healthyNodes().isEmpty());
        old.forEach(node -> node.machine().boot());

        // If two have a quorum again before the third etcd has started, that member leaves.
        Awaitility.await("each to serve or to have left")
                .until(() -> old.stream()
                        .allMatch(node -> live.isReleased(node)
                                || live.recorder().healthyNodes().contains(node.id())));
        List<LabNode> left = old.stream().filter(live::isReleased).toList();
        assertTrue(left.size() <= 1, left::toString);
        left.forEach(live::terminate);
        live.awaitConverged();
        old.stream()
                .filter(node -> !left.contains(node))
                .forEach(node -> assertEquals("Terminating:Wait", live.lifecycle(node)));
        live.verify();
    }
}
