package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.Version;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code status} says about a cluster of real etcd. */
@Tag("status")
class StatusIT extends WholeProgramTest {
    private static final String HEALTHY = "Healthy: 3 of 3 voters, one can fail";
    private static final String NEEDS_ATTENTION = "Serving, but needs attention: 3 of 3 voters, one can fail";
    private static final String LOCATION = "ETCD_AWS_SNAPSHOT_LOCATION";

    @Test
    void agreesWithDoctorAndThePageAndWorksFromOutsideWithAHangingPeerAndWithoutQuorum() throws IOException {
        LabGroup group = groupOf(3).serving();
        String backup = "file://" + directory.resolve("backup");
        LabNode node = group.node(0).knowingItsData().with(LOCATION, backup).with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
        node.with("ETCD_AWS_MANAGEMENT_ADDRESS", node.address() + ":2378").with("ETCD_AWS_RECONCILE_INTERVAL", "2s");
        node.run("snapshot", "save").succeeded();
        node.run("snapshot", "verify").succeeded();
        node.with("ETCD_AWS_LOG_FORMAT", "json").machine().periodic().enable();
        awaitPage(node, "has no lifecycle hook");
        awaitPage(node, NEEDS_ATTENTION);
        assertShows(10, node.run("status"), NEEDS_ATTENTION, "has no lifecycle hook");

        group.cloud().setHooks(true);
        awaitPage(node, HEALTHY);
        assertShows(
                0,
                node.run("status"),
                HEALTHY,
                node.id() + "  us-east-1a  InService",
                "leader",
                "Backup: restorable up to 2",
                "last drill: 2");
        assertShows(0, node.run("doctor"), "Serving, with a warning: 3 of 3 voters", "everybody who reaches its port");
        assertTrue(node.run("plan").succeeded().startsWith("decision: no change needed\n"));
        assertTrue(node.run("plan", "--once").succeeded().startsWith("decision: write the peers file"));
        String program = "etcd-aws " + Version.read();
        awaitPage(node, "with " + program);
        assertTrue(ProgramLogs.messages(node).anyMatch(it -> it.startsWith(program) && it.endsWith("periodic mode")));
        Result once = node.run("--once");
        assertTrue(
                once.stderr().contains(program) && once.stderr().contains("starts in one-shot mode"), once::toString);
        LabNode proxy =
                group.outsider("i-000000fa").with("PROXY_ASG", group.name()).with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
        assertShows(0, proxy.run("status"), HEALTHY, "Backup: only the members check it");
        node.machine().periodic().disable();
        node.machine().periodic().kill();
        assertShows(10, node.run("doctor"), NEEDS_ATTENTION, "FAIL  periodic mode: periodic mode has ended");
        String lock = node.peersFile() + ".periodic";
        assertShows(
                10, node.run("status"), NEEDS_ATTENTION, "Next: start it:\n  systemctl start etcd-aws\n", "rm " + lock);
        Processes.run("rm " + lock);
        assertShows(0, node.run("status"), HEALTHY);

        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String neverAnswers = "http://127.0.0.1:" + silent.getLocalPort();
            LabNode laptop = group.outsider("laptop")
                    .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", neverAnswers)
                    .with("AWS_REGION", "us-east-1")
                    .with("AWS_ACCESS_KEY_ID", "test")
                    .with("AWS_SECRET_ACCESS_KEY", "test")
                    .with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
            assertShows(
                    10, laptop.run("status", "--group", group.name()), "Serving, with a warning", "Backup: unknown");
            assertShows(
                    0,
                    laptop.with(LOCATION, backup).run("status", "--group", group.name(), "--output", "json"),
                    HEALTHY,
                    "\"ok\": true",
                    "\"quotaPercent\": 0",
                    "\"lagEntries\": 0",
                    "\"restorableUntil\"");

            node.with(LOCATION, "s3://silent/etcd").with("ETCD_AWS_SNAPSHOT_ENDPOINT", neverAnswers);
            assertShows(
                    10,
                    node.start("doctor").await(Duration.ofMinutes(1)),
                    NEEDS_ATTENTION,
                    "FAIL  changes: cannot check the backup: s3://silent/etcd did not answer within 10");
            node.with(LOCATION, backup);
        }

        group.node(2).machine().etcd().signal("STOP");
        LabGroup.awaitHealthy(List.of(node, group.node(1)));
        Result hanging = node.run("status");
        assertShows(10, hanging, "Degraded: 2 of 3 voters healthy, none can fail");
        assertTrue(hanging.stdout().matches("(?s).*within (3\\d{3}|4000) ms.*"), hanging::toString);

        group.node(2).killEtcd();
        group.node(1).killEtcd();
        Instant now = Instant.now();
        group.cloud()
                .tag(
                        OperatorPause.TAG,
                        new OperatorPause(now, now.plusSeconds(3600), "alice", "new disks", List.of()).tag());
        assertShows(
                10,
                node.run("status"),
                "No quorum",
                "Next: bring back",
                "Backup: restorable up to 2",
                "alice has paused",
                "etcd-aws resume");
    }

    @Test
    void aClusterWhoseFirstSnapshotNobodyHasDrilledBecomesHealthyByItself() {
        LabGroup group = groupOf(3).serving();
        group.cloud().setHooks(true);
        for (LabNode node : group.nodes()) {
            node.knowingItsData()
                    .with(LOCATION, "file://" + directory.resolve("backup"))
                    .with("ETCD_AWS_SNAPSHOT_INTERVAL", "1d");
            node.with("ETCD_AWS_MANAGEMENT_ADDRESS", node.address() + ":2378")
                    .with("ETCD_AWS_RECONCILE_INTERVAL", "2s");
        }
        group.node(0).run("snapshot", "save").succeeded();
        assertShows(10, group.node(0).run("status"), "no snapshot was ever restored in a drill");

        group.nodes().forEach(node -> node.machine().periodic().enable());
        awaitPage(group.node(0), HEALTHY);
    }

    @Test
    void waitingEndsWhenAClusterOfOneServesAndOtherwiseWithTheCause() {
        LabGroup group = groupOf(1).serving();
        group.cloud().setHooks(true);
        LabNode node = group.node(0).knowingItsData().with(LOCATION, "file://" + directory.resolve("backup"));
        node.run("snapshot", "save").succeeded();
        node.run("snapshot", "verify").succeeded();
        node.with("ETCD_AWS_CHANGES_INTERVAL", "off").onceSucceeds();
        assertShows(10, node.run("status"), "Serving, with a warning");
        assertShows(0, node.run("status", "--wait"), "Serving, with a warning");
        assertShows(0, node.run("status", "--wait", "--output", "json"), "\"ok\": true");

        node.killEtcd();
        assertShows(10, node.run("status", "--wait", "3s"), "Cause: ", "systemctl start etcd");
        long before = scans(group);
        Running waiting = node.start("status", "--wait", "5m");
        Awaitility.await("several looks").until(() -> scans(group) > before + 5);
        node.startEtcd();
        assertShows(0, waiting.await(Duration.ofMinutes(2)), "1 of 1 voter");
    }

    @Test
    void waitingOutlastsAReplacementDuringWhichAllVotersAreHealthy() {
        LabGroup group = groupOf(3).serving();
        group.cloud().setHooks(true);
        LabNode node = group.node(0).knowingItsData().with(LOCATION, "file://" + directory.resolve("backup"));
        node.run("snapshot", "save").succeeded();
        node.run("snapshot", "verify").succeeded();
        node.with("ETCD_AWS_CHANGES_INTERVAL", "off").onceSucceeds();
        LabNode old = group.node(2);
        group.cloud().retire(old.id());
        group.cloud().setHooks(false);
        LabNode successor = group.launch();
        group.cloud().setHooks(true);
        successor.with("ETCD_AWS_MEMBERSHIP_JOIN_AS", "voter").decideAndStartEtcd();
        LabGroup.awaitHealthy(group.nodes());

        assertShows(
                10, node.run("status", "--wait", "3s"), "the group is still changing: " + old.id() + " is Terminating");

        Running waiting = node.start("status", "--wait");
        old.terminate();
        node.onceSucceeds();
        assertShows(0, waiting.await(Duration.ofMinutes(2)), HEALTHY);
    }

    @Test
    void aClusterThatMissesOnlyTheFirstProbeIsNotReportedAsDown() {
        LabGroup group = groupOf(1).serving();
        LabNode node = group.node(0).with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
        String verdict = node.run("status").stdout().lines().findFirst().orElseThrow();
        assertTrue(verdict.startsWith("Serving"), verdict);
        long before = scans(group);

        node.machine().etcd().signal("STOP");
        Running status = node.start("status");
        Awaitility.await("the end of the first probe")
                .until(() -> scans(group) >= before + 2 || !status.process().isAlive());
        node.machine().etcd().signal("CONT");

        assertShows(10, status.await(LabNode.LIMIT), verdict);
    }

    private static long scans(LabGroup group) {
        return group.aws().requests().getOrDefault("DescribeAutoScalingGroups", 0L);
    }

    private static void awaitPage(LabNode node, String text) {
        Awaitility.await(text)
                .pollInterval(Duration.ofMillis(500))
                .until(
                        () -> EtcdGateway.management(node, "/view.json?after=999999")
                                .map(it -> it.body())
                                .orElse(""),
                        page -> page.contains(text));
    }

    private static void assertShows(int exitCode, Result result, String... texts) {
        assertEquals(exitCode, result.exitCode(), result::toString);
        for (String text : texts) {
            assertTrue(result.stdout().contains(text), () -> "'" + text + "' is missing: " + result);
        }
    }
}
