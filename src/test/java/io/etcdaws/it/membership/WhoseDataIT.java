package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.os.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The owner of a node's data determines whether etcd starts with it, and whether a new cluster may form. */
@Tag("own-data")
class WhoseDataIT extends WholeProgramTest {
    @Test
    void aWholeGroupThatRebootsContinuesEvenIfItsDataCannotBeSeen() {
        LabGroup three = groupOf(3, Etcd.V3_4).serving();
        three.nodes().forEach(LabNode::killEtcd);

        three.nodes().forEach(LabNode::decideAndStartEtcd);

        LabGroup.awaitMembers(three.nodes());
        LabNode member = three.node(1);
        assertEquals(LabGroup.newClusterFile(member, three.nodes()), member.onceSucceeds());
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_4", "V3_5"})
    void aRestoredClusterThatHasNoQuorumYetIsNotFormedAgain(Etcd version) {
        LabGroup three = groupOf(3, version);
        restoreOnFirst(three, version.binary("etcdctl"));

        Processes.Running run = three.node(1).knowingItsData().start("--once");

        try {
            Awaitility.await("the reason to wait")
                    .until(() -> Files.readAllLines(run.stderr()).stream()
                            .anyMatch(line -> line.contains("waiting ") && line.contains("to report its version")));
            assertTrue(run.process().isAlive());
        } finally {
            ChildProcess.kill(run.process());
        }
        assertFalse(Files.exists(three.node(1).peersFile()));
    }

    /** Since 3.6, a restored member reports its cluster version, which another etcd requires to join. */
    @Test
    void aRestoredClusterThatHasNoQuorumYetIsJoinedIfItReportsItsVersion() {
        LabGroup three = groupOf(3, Etcd.CURRENT);
        restoreOnFirst(three, Etcd.CURRENT.binary("etcdutl"));
        LabNode joining = three.node(1).knowingItsData();

        assertEquals(LabGroup.existingClusterFile(joining, three.nodes()), joining.decideAndStartEtcd());

        LabGroup.awaitHealthy(three.nodes().subList(0, 2));
        assertEquals("kept\nyes\n", joining.etcdctl("get", "kept").succeeded());
    }

    /** Restores a snapshot on the first node, with all nodes in the initial cluster, and starts its etcd alone. */
    private static void restoreOnFirst(LabGroup group, String tool) {
        LabNode node = group.node(0);
        node.writePeersFile(LabGroup.newClusterFile(node, List.of(node)));
        node.startEtcd();
        LabGroup.awaitHealthy(List.of(node));
        Path snapshot = node.directory().resolve("snapshot");
        node.etcdctl("put", "kept", "yes").succeeded();
        node.etcdctl("snapshot", "save", snapshot.toString()).succeeded();
        node.killEtcd();
        node.wipeData();
        node.writePeersFile(LabGroup.newClusterFile(node, group.nodes()));
        Processes.run(tool + " snapshot restore " + snapshot + " --name=" + node.id()
                + " --data-dir=" + node.dataDirectory() + " --initial-cluster="
                + LabGroup.initialCluster(group.nodes()) + " --initial-advertise-peer-urls=" + node.peerUrl());
        node.startEtcd();
        Awaitility.await("the restored member")
                .untilAsserted(() -> Processes.run("curl -sSf " + node.peerUrl() + "/members"));
    }

    @ParameterizedTest
    @EnumSource
    void aClusterThatWasGivenUpIsReplacedByOneWithOtherIdsAndItsDataIsSetAside(Etcd version) {
        LabGroup three = groupOf(3, version).serving();
        String old = LabGroup.clusterId(three.node(0));
        three.cloud().tag("etcd-aws:cluster-id", old);
        three.nodes().forEach(node -> node.knowingItsData().killEtcd());
        LabNode first = three.node(0);
        LabNode second = three.node(1);
        LabNode returning = three.node(2);
        first.wipeData();
        second.wipeData();

        first.decideAndStartEtcd("--force-empty-cluster", old);
        second.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(first, second));
        returning.decideAndStartEtcd();

        LabGroup.awaitMembers(three.nodes());
        String replacement = LabGroup.clusterId(first);
        assertNotEquals(old, replacement);
        assertEquals(replacement, LabGroup.clusterId(returning));
        assertEquals(1, returning.dataSetAside());
        first.killEtcd();
        first.decideAndStartEtcd("--force-empty-cluster", old);
        LabGroup.awaitHealthy(List.of(first));
        assertEquals(replacement, LabGroup.clusterId(first), "the flag works once");
    }

    @ParameterizedTest
    @EnumSource
    void dataInUseIsNeverSetAside(Etcd version) {
        LabNode node = groupOf(1, version).serving().node(0);
        EtcdData data = new EtcdData(node.dataDirectory(), EtcdData.Origin.SETTING, Optional.empty());

        assertThrows(IOException.class, () -> data.setAside(Instant.now()));
        assertEquals(0, node.dataSetAside());
    }

    @ParameterizedTest
    @EnumSource
    void aCopyOfAnotherInstancesDataNeverStarts(Etcd version) throws IOException {
        LabGroup group = groupOf(1, version).serving();
        LabNode original = group.node(0);
        original.killEtcd();
        original.knowingItsData().onceSucceeds();
        LabNode copy = group.launch().knowingItsData();
        Processes.run("cp -a " + original.dataDirectory() + " " + copy.dataDirectory());
        String refusal = "was copied from instance " + original.id();

        assertEnds(7, refusal, copy.run("--once"));

        // A volume image may lack the note that names the data's owner. The cluster then identifies the copy.
        Files.delete(copy.dataDirectory().resolve("etcd-aws-instance"));
        original.startEtcd();
        LabGroup.awaitHealthy(List.of(original));
        assertEnds(7, refusal, copy.run("--once"));
    }

    /** etcd creates its database before its write-ahead log. If it exits in between, it has never been a member. */
    @Test
    void filesFromAFailedFirstStartDoNotCountAsData() {
        LabNode node = groupOf(1, Etcd.CURRENT).node(0).knowingItsData();
        String unreachable = "default=http://localhost:2380,other=http://" + node.address() + ":1";
        Processes.shell(Etcd.CURRENT.binary("etcd") + " --initial-cluster-state=existing --data-dir="
                + node.dataDirectory() + " --initial-cluster=" + unreachable);
        assertTrue(Files.exists(node.dataDirectory().resolve("member/snap/db")));

        node.decideAndStartEtcd();

        LabGroup.awaitHealthy(List.of(node));
    }
}
