package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Certificates;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.membership.peersfile.CustomNamePlacementFile;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.sandbox.machine.NodeServices;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that a package or an operator has made. */
@Tag("hand-work")
class HandMadeMembersIT extends WholeProgramTest {

    /** Leaves data with etcd's default ids. */
    private void startOnceAsAPackageDoes(LabNode node) {
        Running etcd = Processes.start(
                node.directory(),
                "package",
                Map.of(),
                List.of(
                        Etcd.CURRENT.binary("etcd"),
                        "--data-dir=" + node.dataDirectory(),
                        "--listen-peer-urls=" + node.peerUrl(),
                        "--listen-client-urls=" + node.labUrl(),
                        "--advertise-client-urls=" + node.labUrl()));
        try {
            LabGroup.awaitHealthy(List.of(node));
            node.etcdctl("put", "key", node.id()).succeeded();
        } finally {
            RecordingTest.kill(etcd);
        }
    }

    private static void startPeriodicMode(LabNode node) {
        node.with("ETCD_AWS_RECONCILE_INTERVAL", "2s").with("ETCD_AWS_MANAGEMENT_ADDRESS", "off");
        node.machine().periodic().enable();
    }

    private static void assertFails(Result result, String... said) {
        assertNotEquals(0, result.exitCode(), result::toString);
        Stream.of(said)
                .forEach(text -> assertTrue(result.stdout().contains(text), () -> text + " is missing: " + result));
    }

    @Test
    void theDataOfAPackageStartsInAGroupOfSeveralOnlyIfTheTagNamesIt() throws IOException {
        LabGroup group = groupOf(2);
        group.nodes().forEach(node -> startOnceAsAPackageDoes(node.knowingItsData()));
        LabNode kept = group.node(0);
        LabNode other = group.node(1);

        group.nodes().forEach(node -> assertEnds(7, "as when a package starts it", node.run("--once")));

        Files.move(
                other.dataDirectory().resolve("member"), other.dataDirectory().resolve("moved"));
        group.cloud().tag("etcd-aws:cluster-id", "cdf818194e3a8c32");
        kept.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(kept));
    }

    @Test
    void aClusterOfOneWithAPeerUrlOnLocalhostRestarts() {
        LabNode node = groupOf(1).node(0).knowingItsData();
        startOnceAsAPackageDoes(node);

        node.decideAndStartEtcd();

        LabGroup.awaitHealthy(List.of(node));
        assertEquals("key\n" + node.id() + "\n", node.etcdctl("get", "key").succeeded());
    }

    @Test
    void twoClustersWithDefaultIdsAreSplitUntilTheFixIsFollowed() throws IOException {
        LabGroup group = groupOf(2);
        LabNode kept = group.node(0).knowingItsData();
        LabNode other = group.node(1).knowingItsData();
        group.nodes().forEach(this::startOnceAsAPackageDoes);
        // Their units start etcd without one-shot mode.
        group.nodes().forEach(node -> node.writePeersFile(LabGroup.newClusterFile(node, group.nodes())));
        group.nodes().forEach(LabNode::startEtcd);
        LabGroup.awaitHealthy(group.nodes());

        assertFails(kept.run("status"), "Split", "split from " + kept.id(), "split from " + other.id());
        assertFails(
                other.run("doctor"),
                "FAIL  cluster: " + kept.id() + " and " + other.id() + " run separate clusters",
                "systemctl stop etcd",
                "member directory away");

        startPeriodicMode(kept);
        other.killEtcd();
        assertEnds(7, "etcd's default ids", other.run("--once"));
        Files.move(
                other.dataDirectory().resolve("member"), other.dataDirectory().resolve("moved"));
        other.decideAndStartEtcd();

        LabGroup.awaitMembers(group.nodes());
        assertEquals("key\n" + kept.id() + "\n", other.etcdctl("get", "key").succeeded());
    }

    @Test
    void aClusterFormsAndIsComparedIfPeersHaveTheirOwnAuthority() throws IOException {
        LabGroup group = groupOf(2);
        Certificates ofClients = Certificates.create(directory, group);
        Certificates ofPeers = Certificates.create(Files.createDirectory(directory.resolve("peers")), group);
        group.nodes().forEach(node -> ofClients.protect(node.knowingItsData()));
        group.nodes().forEach(ofPeers::protectPeerPort);
        LabNode first = group.node(0);
        LabNode second = group.node(1);
        first.decideAndStartEtcd();

        // Until the second node starts, only the peer port of the first one answers.
        Awaitility.await("the peer port").untilAsserted(() -> assertFails(second.run("status"), "forms a new cluster"));
        second.decideAndStartEtcd();

        LabGroup.awaitMembers(group.nodes());
        Result doctor = second.run("doctor");
        assertTrue(doctor.stdout().contains("ok    " + HealthCheckName.SAME_DATA), doctor::toString);

        second.without("ETCD_AWS_ETCD_PEER_TLS_CA_FILE");
        first.killEtcd();
        second.killEtcd();
        first.startEtcd();
        Awaitility.await("the advice").untilAsserted(() -> assertFails(second.run("doctor"), "set etcd.peer-tls.*"));
    }

    @Test
    void aMemberWithACustomNameIsRemovedOnlyByANodeThatHasSeenItsInstance() {
        LabGroup group = groupOf(3);
        String members = IntStream.range(0, 3)
                .mapToObj(at -> "etcd" + (at + 1) + "=" + group.node(at).peerUrl())
                .collect(Collectors.joining(","));
        for (int at = 0; at < 3; at++) {
            group.node(at)
                    .knowingItsData()
                    .writePeersFile("ETCD_NAME=etcd" + (at + 1) + "\nETCD_INITIAL_CLUSTER=" + members + "\n");
            group.node(at).startEtcd();
        }
        LabGroup.awaitHealthy(group.nodes());
        LabNode first = group.node(0);
        LabNode second = group.node(1);
        startPeriodicMode(first);
        Awaitility.await("the instances to be stored")
                .until(() -> new CustomNamePlacementFile(first.peersFile())
                                .read()
                                .places()
                                .size()
                        == 3);
        first.machine().periodic().disable();
        first.machine().periodic().kill();

        group.node(2).terminate();
        // That member may have been the leader.
        LabGroup.awaitHealthy(List.of(first, second));
        LabNode replacement = group.launch().knowingItsData();
        assertFails(second.run("doctor"), "etcd3 belongs to no instance");
        startPeriodicMode(first);

        Awaitility.await("the removal").until(() -> !LabGroup.members(first).containsValue("etcd3"));
        replacement.decideAndStartEtcd();
        Awaitility.await("the replacement")
                .untilAsserted(() -> assertEquals(
                        Set.of("etcd1", "etcd2", replacement.id()),
                        Set.copyOf(LabGroup.members(first).values())));
    }

    @Test
    void aFlagThatMakesEtcdRefuseThePeersFileIsNamed() {
        LabNode node = groupOf(1).node(0).knowingItsData().withEtcdFlag("--name=etcd1");
        node.with(
                "ETCD_AWS_ETCD_LOG_FILE",
                node.directory().resolve(NodeServices.ETCD_LOG).toString());

        node.decideAndStartEtcd();

        Awaitility.await("the advice")
                .untilAsserted(() -> assertFails(node.run("doctor"), "ETCD_NAME", "remove --name from etcd's unit"));
    }
}
