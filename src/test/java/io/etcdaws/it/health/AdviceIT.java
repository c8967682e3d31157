package io.etcdaws.it.health;

import static io.etcdaws.it.RecordingTest.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Certificates;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.S3Server;
import io.etcdaws.it.Spoiling;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.sandbox.machine.NodeServices;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Causes a problem, carries out the advice, and sees the problem end. */
@Tag("status")
class AdviceIT extends RecordingTest {
    private static final String RESTORE = "etcd-aws snapshot restore latest";

    @Test
    void aHangingPeerIsRestartedAndATerminatedMajorityIsRestored() {
        LabGroup group = groupOf(3).serving();
        LabNode node = backedUp(group.node(0)).with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
        etcdctl(node, "put key kept");
        group.node(2).machine().etcd().signal("STOP");
        LabGroup.awaitHealthy(List.of(node, group.node(1)));

        assertLacks(awaitStatus(node, "Run on " + group.node(2).id() + ":\n  systemctl restart etcd"), "open port");
        restartEtcd(group.node(2));
        awaitStatus(node, "3 of 3 voters");

        LabNode laptop =
                group.outsider("laptop").with("AWS_REGION", "us-east-1").with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
        group.node(1).terminate();
        group.node(2).terminate();
        group.cloud().setDesired(1);
        String where = "(" + node.id() + ")";
        for (String status : List.of(
                awaitStatus(node, where + ":\n  " + RESTORE),
                awaitStatus(
                        laptop, where + ". Run on an instance of the group:\n  " + RESTORE, "--group", group.name()))) {
            assertTrue(status.startsWith("No quorum: etcd needs 2 of its 3 voters\nCause: cluster "), status);
            assertSays(status, RESTORE + "\nThe others then join it");
            assertLacks(status, "Ask another node", "start etcd", "open port");
        }
        node.killEtcd();
        restoreOn(node);
        assertSays(etcdctl(node, "get key"), "kept");
    }

    @Test
    void theHangingOnlyMemberOfAGroupWithoutATagIsRestarted() {
        LabGroup group = groupOf(1).serving();
        LabNode member = group.node(0);
        etcdctl(member, "put key kept");
        group.cloud().setDesired(3);
        group.launch();
        LabNode newcomer = group.launch().knowingItsData().with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
        member.machine().etcd().signal("STOP");

        String status = awaitStatus(newcomer, "Run on " + member.id() + ":\n  systemctl restart etcd");
        assertTrue(status.startsWith("Unknown: an etcd hangs, so a cluster may exist\n"), status);
        assertLacks(status, "wait while the nodes form", "snapshot restore");
        restartEtcd(member);
        awaitStatus(newcomer, "1 of 3 voters have joined");
        assertSays(etcdctl(member, "get key"), "kept");
    }

    @Test
    void theOnlyMemberWithABadLogIsRestored() {
        LabNode node = backedUp(groupOf(1).serving().node(0));
        IntStream.range(0, 5).forEach(key -> etcdctl(node, "put key" + key + " " + "kept".repeat(2000)));
        node.run("snapshot", "save").succeeded();
        node.killEtcd();
        Spoiling.tearLog(node);

        assertEnds(
                9,
                "No etcd listens there (exit code 9). To fix: see why, and what to do:\n      etcd-aws status\n",
                node.run("snapshot", "save"));
        assertLacks(awaitStatus(node, "run on this node:\n  " + RESTORE), "start etcd", "other nodes");
        node.machine().boot();
        node.machine().supervise();
        // At a terminal, the plan asks about the damaged log. A script needs the command that the refusal gives.
        Processes.Result unattended = node.run("snapshot", "restore", "latest", "--yes");
        assertEnds(ExitCode.REFUSED.code(), "is cut off or damaged", unattended);
        node.run(RestoringTest.adviceIn(unattended, "--yes")).succeeded();
        assertSays(etcdctl(node, "get key4"), "kept");
    }

    @Test
    void periodicModeIsStartedAgainAndAPauseThatIsTooShortBlamesNoNode() {
        LabNode node = backedUp(groupOf(1).serving().node(0)).with("ETCD_AWS_RECONCILE_INTERVAL", "2s");
        String ended = "periodic mode has ended";
        assertLacks(node.run("status").stdout(), ended);
        Processes.Running first = periodicMode(node);
        awaitSaid(first, RECORDING);
        kill(first);
        assertSays(node.run("status").stdout(), ended);

        assertEnds(2, "with a unit, such as 30m or 2h, between 1 second and 7 days", node.run("pause", "--for", "2"));
        assertEnds(6, "Run this again with a longer --for, or without it", node.run("pause", "--for", "1s"));

        awaitSaid(periodicMode(node), RECORDING);
        assertLacks(node.run("status").stdout(), ended);
        node.run("pause", "--timeout", "2m").succeeded();
    }

    @Test
    void aWipedBucketIsReadAsItWasAndGetsANewSnapshot() throws IOException {
        S3Server.start();
        LabNode node = S3Server.use(groupOf(1).serving().node(0).knowingItsData(), "wiped-advice");
        node.run("snapshot", "save").succeeded();
        String before = node.run("snapshot", "list").succeeded().split(" ", 2)[0];
        S3Server.cli("s3 rm --recursive " + S3Server.location("wiped-advice"));

        String status = awaitStatus(node, "the bucket has old versions");
        assertLacks(status, "no snapshot yet");
        String toRead = status.replaceFirst("(?s).*run:\\s+etcd-aws (snapshot list --as-of \\S+).*", "$1");
        assertSays(node.run(toRead.split(" ", -1)).succeeded(), before);
        node.run("snapshot", "save").succeeded();
        awaitStatus(node, "Backup: restorable up to");

        node.with("ETCD_AWS_SNAPSHOT_LOCATION", S3Server.location("wiped-advice") + "?region=eu-west-1");
        assertEnds(0, "the path of a URL ends at ? or #. Remove the rest", node.run("snapshot", "list"));
    }

    @Test
    void aVerdictThatFailsDoesNotWaitForTheStore() throws IOException {
        LabNode node = S3Server.use(groupOf(1).node(0), "silent").with("ETCD_AWS_AWS_CALL_TIMEOUT", "5m");
        try (ServerSocket store = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            store.setSoTimeout((int) LabNode.LIMIT.toMillis());
            programs.add(node.with("ETCD_AWS_SNAPSHOT_ENDPOINT", "http://127.0.0.1:" + store.getLocalPort())
                    .start("status"));

            try (Socket unanswered = store.accept()) {
                assertEquals(
                        "No cluster yet\n", Files.readString(programs.getFirst().stdout()), unanswered::toString);
            }
        }
    }

    @Test
    void aCertificateGetsTheUsageClientAuthAndLosesItsCommonName() throws IOException {
        LabGroup group = groupOf(1);
        LabNode node = group.node(0);
        Certificates.create(directory, group, "/CN=node", "serverAuth").protect(node);
        group.serving();
        // Otherwise the gateway may call etcd through the lab's port, which has no TLS.
        restartEtcd(node.withLabPort(false));
        assertLacks(awaitStatus(node, "Unknown: etcd answers, but"), "wait while the nodes form", "snapshot restore");
        assertEnds(10, "lacks the extended key usage clientAuth", node.run("status"));

        // The running etcd keeps its certificate for the gateway, and etcd-aws gets a good one of the same authority.
        Processes.run(
                "cd " + directory
                        + " && sed s/serverAuth/clientAuth/ node.ext >client.ext && openssl x509 -req -in node.csr -CA ca.pem -CAkey ca.key -days 2 -extfile client.ext -out client.pem");
        String options = node.variable("ETCD_CURLOPTS");
        awaitStatus(
                node.with("ETCD_CURLOPTS", options.replace("node.pem", "client.pem")),
                "its server certificate also needs the extended key usage clientAuth");
        Certificates.create(directory, group);
        restartEtcd(node.with("ETCD_CURLOPTS", options));
        awaitStatus(node, "1 of 1 voter");

        restartEtcd(node.withLabPort(true));
        LabGroup.awaitHealthy(List.of(node));
        requireLogin(node);
        awaitStatus(node, "a certificate without one");
        Certificates.create(directory, group, "/O=node");
        restartEtcd(node);
        awaitStatus(node, "1 of 1 voter");
    }

    @Test
    void aNewNodeNamesThePeerUrlThatItCannotReach() {
        LabGroup group = groupOf(1).serving();
        LabNode member = group.node(0);
        String listed = member.peerUrl();
        // The member list keeps the old port, so for others it is closed.
        restartEtcd(member.listening("http", 2379, "http", 2390));
        LabGroup.awaitHealthy(List.of(member));
        group.cloud().setDesired(2);
        LabNode newcomer = group.launch().knowingItsData();
        newcomer.with(
                "ETCD_AWS_ETCD_LOG_FILE",
                newcomer.directory().resolve(NodeServices.ETCD_LOG).toString());
        newcomer.decideAndStartEtcd();

        String status = awaitStatus(newcomer, "cannot reach any other member: " + listed + "\n");
        assertLacks(status, "If it is the data", "start etcd there", "Possible causes");
        // Its unit starts etcd again, so the log repeats the reason.
        newcomer.startEtcd();
        assertSays(awaitStatus(newcomer, "etcd's log repeats"), "connection refused");
        restartEtcd(member.listening("http", 2379, "http", 2380));
        LabGroup.awaitHealthy(List.of(member));
        newcomer.decideAndStartEtcd();
        Awaitility.await("the new member")
                .until(() -> LabGroup.members(member).size() == 2
                        && newcomer.etcdctl("endpoint", "status").exitCode() == 0);
    }

    @Test
    void aCertificateOfAnotherAuthorityIsReportedWithThatAuthorityAndTheFile() throws IOException {
        LabGroup group = groupOf(1);
        LabNode node = group.node(0);
        Certificates.create(directory, group).protect(node);
        group.serving();
        Path other = Files.createDirectory(directory.resolve("other"));
        Certificates.create(other, group);
        String own = node.variable("ETCD_CURLOPTS");

        node.with("ETCD_CURLOPTS", own.replace(directory + "/ca.pem", other + "/ca.pem"));
        String status = awaitStatus(node, "from the authority 'CN=lab', which is not in " + other + "/ca.pem");
        assertSays(status, "another authority of the same name");
        assertLacks(status, "trust anchors", "snapshot restore");
        awaitStatus(node.with("ETCD_CURLOPTS", own), "1 of 1 voter");
    }

    private static void restartEtcd(LabNode node) {
        node.killEtcd();
        node.startEtcd();
    }

    private static String awaitStatus(LabNode node, String text, String... options) {
        String[] command =
                Stream.concat(Stream.of("status"), Stream.of(options)).toArray(String[]::new);
        return Awaitility.await(text)
                .atMost(Duration.ofMinutes(2))
                .until(() -> node.run(command).stdout(), it -> it.contains(text));
    }

    private static void assertLacks(String output, String... parts) {
        Stream.of(parts).forEach(part -> assertFalse(output.contains(part), () -> "'" + part + "' is in\n" + output));
    }
}
