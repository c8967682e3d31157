package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Certificates;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.Firewall;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Rebuilds;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real etcd has a fault, and {@code status} on its node begins with the cause. Requires root. */
@Tag("failures")
class LocalEvidenceIT extends WholeProgramTest {
    private static final int MEGABYTE = 1_000_000;

    private final List<Runnable> repairs = new ArrayList<>();

    @AfterEach
    void repair() {
        repairs.forEach(Runnable::run);
    }

    @Test
    void aNodeJoinsOnlyWhenTheDatabaseFitsAndThenStartsWithAFullDisk() throws IOException {
        LabGroup group = groupOf(1).serving();
        fill(group.node(0), 70);
        LabNode newcomer = newcomerIn(group);
        mountDisk(newcomer, 178);

        assertCause(newcomer, "has 178 MB free, but the leader's database has ", "needs another 128 MB", "enlarge");
        assertEnds(7, "has 178 MB free", newcomer.run("--once", "--timeout", "10s"));
        assertEquals(1, LabGroup.members(group.node(0)).size());

        // A young cluster sends its whole log instead of its database, so the values are stored twice.
        Processes.run("mount -o remount,size=400m " + newcomer.dataDirectory());
        newcomer.decideAndStartEtcd();
        Awaitility.await("the data")
                .until(() -> newcomer.etcdctl("get", "--consistency=s", "--keys-only", "large/69")
                        .stdout()
                        .contains("large/69"));
        newcomer.killEtcd();
        long free = Files.getFileStore(newcomer.dataDirectory()).getUsableSpace();
        Processes.run("fallocate -l " + (free - MEGABYTE) + " " + newcomer.dataDirectory() + "/filler");
        newcomer.onceSucceeds();
    }

    @Test
    void aDiskThatFillsAfterTheJoinIsNamedWhileEtcdKeepsRunning() throws IOException {
        LabGroup group = groupOf(1, Etcd.CURRENT, "--snapshot-count=10", "--snapshot-catchup-entries=1")
                .serving();
        fill(group.node(0), 30);
        LabNode newcomer = newcomerIn(group);
        mountDisk(newcomer, 300);
        newcomer.onceSucceeds();
        Processes.run("fallocate -l " + 215 * MEGABYTE + " " + newcomer.dataDirectory() + "/filler");
        newcomer.startEtcd();

        String status = assertCause(newcomer, "is joining the cluster", "log repeats", "no space left on device");
        assertFalse(status.contains("forms a new") || status.contains("forming"), status);
        assertTrue(newcomer.run("doctor").stdout().contains("no space left on device"));
    }

    @Test
    void anEtcdAtAnotherAddressIsToldWhereToListen() {
        LabGroup group = groupOf(1).serving();
        LabNode node = examined(group.node(0));
        node.killEtcd();
        String other = node.address().replaceFirst("\\d+$", "200");
        Process astray = Processes.start(
                        directory,
                        "astray",
                        Map.of(),
                        List.of(
                                Etcd.CURRENT.binary("etcd"),
                                "--name=" + node.id(),
                                "--data-dir=" + node.dataDirectory(),
                                "--listen-client-urls=http://" + other + ":2379",
                                "--advertise-client-urls=" + node.clientUrl(),
                                "--listen-peer-urls=http://" + other + ":2380"))
                .process();
        repairs.add(astray::destroyForcibly);

        String status = assertCause(
                node,
                "listens only at " + other + ":2379, " + other + ":2380",
                "add " + node.clientUrl() + " to etcd's listen-client-urls, and " + node.peerUrl());
        assertFalse(status.contains("does not run etcd") || status.contains("systemctl start etcd\n"), status);

        astray.destroyForcibly().onExit().join();
        node.startEtcd();
        LabGroup.awaitHealthy(List.of(node));
        assertFalse(node.run("status").stdout().contains("listens"));
    }

    /** The test sends the signal with which the kernel ends a process for lack of memory. */
    @Test
    void aScratchEtcdThatIsKilledPointsToTheMemoryAndNotToTheData() {
        LabGroup group = groupOf(1).serving();
        LabNode node = examined(group.node(0));
        fill(node, 3);
        node.killEtcd();
        node.onceSucceeds();

        Processes.Running second = node.start("--once");
        Awaitility.await("the scratch etcd")
                .pollInterval(Duration.ofMillis(20))
                .until(() -> second.process()
                        .descendants()
                        .filter(it -> it.info().commandLine().orElse("").contains("--name=scratch"))
                        .anyMatch(ProcessHandle::destroyForcibly));
        second.await(LabNode.LIMIT).succeeded();

        String status = assertCause(
                node, "was killed, probably for lack of memory", "Its database has ", " MB of memory", "more memory");
        assertFalse(status.contains("bad data") || status.contains("no rule keeps"), status);
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_4", "V3_5", "CURRENT"})
    void aMemberWithACertificateOfAnotherAuthorityQuotesTheHandshake(Etcd version) throws IOException {
        LabGroup group = groupOf(3, version);
        Certificates right = Certificates.create(directory, group);
        group.nodes().forEach(right::protect);
        LabNode node = examined(group.serving().node(2));
        node.killEtcd();
        Path other = Certificates.create(Files.createDirectory(directory.resolve("other")), group)
                .directory();
        node.withEtcdFlag("--peer-cert-file=" + other.resolve("node.pem"))
                .withEtcdFlag("--peer-key-file=" + other.resolve("node.key"))
                .startEtcd();

        assertCause(node, "log repeats", "tls: ", "certificate");
    }

    @Test
    void aNewNodeThatTrustsAnotherAuthorityQuotesWhyItReachesNoMember() throws IOException {
        LabGroup group = groupOf(1);
        Certificates right = Certificates.create(directory, group);
        right.protect(group.node(0));
        LabNode newcomer = newcomerIn(group.serving());
        right.protect(newcomer);
        Path other = Certificates.create(Files.createDirectory(directory.resolve("other")), group)
                .directory();
        newcomer.withEtcdFlag("--peer-trusted-ca-file=" + other.resolve("ca.pem"));
        newcomer.machine().etcd().enable();

        assertCause(newcomer, "cannot reach any other member", "x509: certificate signed by unknown authority");
    }

    @Test
    void aMemberBehindAFirewallQuotesTheAddressThatItDoesNotReach() {
        LabGroup group = groupOf(3);
        group.nodes().forEach(LabNode::behindFirewall);
        LabNode node = examined(group.serving().node(2));
        Firewall.cut(node, Firewall.Cut.BOTH);

        assertCause(node, "is not connected to a quorum", "log repeats", ":2380: i/o timeout");
    }

    @Test
    void aPortThatAnotherProgramHasTakenIsNamed() throws IOException {
        LabNode node = stoppedMember();
        try (ServerSocket taken = new ServerSocket(2381, 1, InetAddress.getByName(node.address()))) {
            String address = node.address() + ":" + taken.getLocalPort();
            node.withEtcdFlag("--listen-metrics-urls=http://" + address).decideAndStartEtcd();

            assertCause(node, address + ": bind: address already in use");
        }
    }

    @Test
    void aMissingKeyIsNamedAlthoughEtcdExitsWithAVagueError() {
        LabNode node = stoppedMember();
        node.withEtcdFlag("--auth-token=jwt,sign-method=HS256,priv-key=/nowhere/token.key");
        node.machine().etcd().enable();

        assertCause(node, "/nowhere/token.key: no such file or directory");
    }

    @Test
    void aVolumeThatHasBecomeReadOnlyIsNamed() throws IOException {
        LabGroup group = groupOf(1);
        LabNode node = examined(group.node(0));
        mountDisk(node, 300);
        group.serving();
        node.killEtcd();
        Processes.run("mount -o remount,ro " + node.dataDirectory());
        node.decideAndStartEtcd();

        assertCause(node, "read-only file system");
    }

    private LabNode stoppedMember() {
        LabNode node = examined(groupOf(1).serving().node(0));
        node.killEtcd();
        return node;
    }

    private static LabNode newcomerIn(LabGroup group) {
        group.cloud().setDesired(2);
        return examined(group.launch());
    }

    private static LabNode examined(LabNode node) {
        Rebuilds.showEtcdLog(node);
        return node.knowingItsData().with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
    }

    private void mountDisk(LabNode node, int megabytes) throws IOException {
        Path disk = Files.createDirectory(node.dataDirectory());
        Processes.run("mount -t tmpfs -o mode=700,size=" + megabytes * MEGABYTE + " etcd " + disk);
        repairs.add(() -> Processes.run("umount --lazy " + disk));
    }

    private static void fill(LabNode node, int megabytes) {
        for (int key = 0; key < megabytes; key++) {
            assertTrue(EtcdGateway.put(node, "large/" + key, new byte[MEGABYTE], Duration.ofSeconds(30)));
        }
        Path database = node.dataDirectory().resolve("member/snap/db");
        Awaitility.await("the database").until(() -> Files.size(database) > (long) megabytes * MEGABYTE);
    }

    /** Waits until the lines above the table have these texts, and returns the whole output. */
    private static String assertCause(LabNode node, String... texts) {
        return Awaitility.await("the cause")
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> node.run("status").stdout(),
                        status -> Stream.of(texts).allMatch(status.split("\n\nNAME", 2)[0]::contains));
    }
}
