package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.WholeProgramTest;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code --force-empty-cluster} without a value, after all nodes of a tagged cluster have stopped. */
@Tag("hand-work")
class OverruledTagIT extends WholeProgramTest {
    private static final String TAG = "etcd-aws:cluster-id";

    @Test
    void formsAnEmptyClusterIfEveryNodeHasTheFlag() {
        LabGroup three = stoppedCluster();
        three.nodes().forEach(LabNode::wipeData);

        three.nodes().forEach(node -> node.decideAndStartEtcd("--force-empty-cluster"));

        LabGroup.awaitHealthy(three.nodes());
        assertEquals("", valueOn(three.node(0)));
    }

    @Test
    void aFlagThatWasForgottenOnOneNodeCostsNoData() {
        LabGroup three = stoppedCluster();
        String tag = three.cloud().tags().get(TAG);
        three.node(0).wipeData();
        three.node(0).onceSucceeds("--force-empty-cluster");

        List<LabNode> others = three.nodes().subList(1, 3);
        others.forEach(node -> node.decideAndStartEtcd());

        LabGroup.awaitHealthy(others);
        assertEquals("kept", valueOn(three.node(1)));
        assertEquals(tag, three.cloud().tags().get(TAG));
    }

    private LabGroup stoppedCluster() {
        LabGroup three = groupOf(3).serving();
        three.node(0).etcdctl("put", "key", "kept").succeeded();
        three.cloud().tag(TAG, LabGroup.clusterId(three.node(0)));
        three.nodes().forEach(node -> node.knowingItsData().killEtcd());
        return three;
    }

    private static String valueOn(LabNode node) {
        return node.etcdctl("get", "key", "--print-value-only").succeeded().strip();
    }
}
