package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** etcd has flags and variables of its own, beside the peers file. */
@Tag("hand-work")
class EtcdsOwnOptionsIT extends WholeProgramTest {
    @Test
    void etcdWithItsOwnTokenFormsAClusterWithALateNodeAndRestarts() {
        LabGroup group = groupOf(3, Etcd.CURRENT, "--initial-cluster-token=prod");
        LabNode first = group.node(0);
        first.decideAndStartEtcd();
        Awaitility.await("the first etcd to wait for the others")
                .until(() -> group.node(1).run("plan").succeeded().contains("other nodes are forming"));
        group.node(1).decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(first, group.node(1)));
        group.node(2).decideAndStartEtcd();
        LabGroup.awaitMembers(group.nodes());

        first.killEtcd();
        first.decideAndStartEtcd();
        LabGroup.awaitMembers(group.nodes());
    }

    @Test
    void aReplacementAtTheSameAddressGetsTheNewIdThatItsTagAnnounces() {
        LabGroup group = groupOf(1);
        LabNode node = group.node(0).knowingItsData();
        String old = form(node);
        group.cloud().tag("etcd-aws:cluster-id", old);
        node.killEtcd();
        node.wipeData();

        String replacement = form(node, "--force-empty-cluster", old);

        assertNotEquals(old, replacement);
        assertEquals(
                "forming " + replacement + " replaces " + old,
                group.cloud().tags().get("etcd-aws:cluster-id"));
    }

    @Test
    void aDataDirectoryThatOnlyEtcdCanSeeNeverRemovesTheMember() {
        LabGroup group = groupOf(3).serving();
        LabNode node = group.node(0);
        node.killEtcd();
        LabGroup.awaitHealthy(List.of(group.node(1), group.node(2)));
        String unseen = directory.resolve("unseen").toString();

        String plan = node.with("ETCD_DATA_DIR", unseen).run("plan").succeeded();
        assertTrue(plan.contains("continue-as-member"), plan);

        plan = node.with("ETCD_AWS_ETCD_DATA_DIR", unseen).run("plan").succeeded();
        assertTrue(plan.contains("replace-lost-disk"), plan);
    }

    private static String form(LabNode node, String... arguments) {
        node.decideAndStartEtcd(arguments);
        LabGroup.awaitHealthy(List.of(node));
        return LabGroup.clusterId(node);
    }
}
