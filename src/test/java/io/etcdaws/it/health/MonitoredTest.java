package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.WholeProgramTest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/**
 * Runs the alerts and the dashboard in real Prometheus, in real time. It waits only until the slower alerts are pending.
 * {@code monitoring/alerts.test.yaml} shows when they fire.
 */
abstract class MonitoredTest extends WholeProgramTest {
    private static final String EVER_FIRED = "count_over_time(ALERTS{alertstate='firing'}[1h])";
    private static final String READY_NODES = "Nodes that are ready";

    abstract Prometheus startPrometheus(LabGroup group) throws IOException;

    /** Sets a node up for the monitoring before its first boot. */
    abstract void watch(LabNode node, Prometheus prometheus) throws IOException;

    /** Checks what Prometheus knows after the old node was replaced, and all alerts have ended. */
    abstract void assertReplaced(LabNode old, LabNode successor, Prometheus prometheus) throws Exception;

    abstract List<String> alertsOfADeadMachine();

    /** The times that it allows are the same, however the metrics reach Prometheus. */
    void replaceANodeAndLoseTwo() throws Exception {
        LabGroup group = groupOf(3);
        String store = directory.resolve("backup").toUri().toString();
        LiveGroup live = live(
                group,
                node -> node.with("ETCD_AWS_SNAPSHOT_LOCATION", store)
                        .with("ETCD_AWS_LOG_LEVEL", "info")
                        .with("ETCD_AWS_RECONCILE_INTERVAL", "5s"));
        live.withoutInvariants();
        try (Prometheus prometheus = startPrometheus(group)) {
            prometheus.awaitReady();
            bootForTheFirstTime(live, prometheus);
            replaceAsPlanned(live, prometheus);
            assertEquals(List.of(), prometheus.alerts(EVER_FIRED));
            loseOneMachine(live, prometheus);
            loseQuorum(live, prometheus);
        }
    }

    /** One machine is earlier than the others, and reports that it has no quorum. */
    private void bootForTheFirstTime(LiveGroup live, Prometheus prometheus) throws Exception {
        List<LabNode> nodes = live.group().nodes();
        for (LabNode node : nodes) {
            watch(node, prometheus);
        }
        live.switchOn(nodes.getFirst());
        await("the first node's report", () -> assertEquals(List.of(0.0), prometheus.values("etcd_aws_ready")));
        nodes.subList(1, 3).forEach(live::switchOn);
        awaitPanel(prometheus, READY_NODES, 3);
        awaitPanel(prometheus, "Quorum", 1);
        assertEquals(List.of(), prometheus.alerts("count_over_time(ALERTS{alertname='EtcdNoQuorum'}[1h])"));
        String rounds =
                "sum(etcd_aws_rounds_total{instance='" + nodes.getFirst().id() + "', result='";
        assertEquals(
                List.of(1.0),
                prometheus.values(rounds + "waiting'}) > bool " + rounds + "failed'})"),
                "the first node has waited for the lock of --once");
    }

    private void replaceAsPlanned(LiveGroup live, Prometheus prometheus) throws Exception {
        live.enableHooks();
        LabNode old = live.running().get(0);
        live.retire(old);
        String ready = "etcd_aws_ready{instance='" + old.id() + "'}";
        await("the leaving member's report", () -> assertEquals(List.of(0.0), prometheus.values(ready)));
        LabNode successor = live.group().launch();
        watch(successor, prometheus);
        live.join(successor);
        await("the completed hook", () -> assertTrue(live.isReleased(old)));
        prometheus.killAgent(old);
        live.terminate(old);
        awaitPanel(prometheus, READY_NODES, 3);
        await("the end of all alerts", () -> assertEquals(List.of(), prometheus.alerts("ALERTS")));
        assertReplaced(old, successor, prometheus);
    }

    /** EC2 still reports the machine as running. */
    private void loseOneMachine(LiveGroup live, Prometheus prometheus) throws Exception {
        Instant death = kill(live.running().get(0), prometheus);
        await("a pending alert", () -> assertEquals(alertsOfADeadMachine(), prometheus.alerts("ALERTS")));
        assertSince(death, 0, 75, "EtcdMemberMissing is pending");
        awaitPanel(prometheus, READY_NODES, 2);
        awaitPanel(prometheus, "Quorum", 1);
    }

    private static void loseQuorum(LiveGroup live, Prometheus prometheus) throws Exception {
        Instant death = kill(live.running().get(1), prometheus);
        awaitPanel(prometheus, "Quorum", 0);
        assertSince(death, 0, 45, "the panel Quorum says no");
        awaitPanel(prometheus, READY_NODES, 0);
        assertSince(death, 0, 120, "the dashboard shows no ready node");
        await("a firing alert", () -> assertEquals(List.of("EtcdNoQuorum"), prometheus.alerts(EVER_FIRED)));
        assertSince(death, 100, 160, "EtcdNoQuorum fires");
        assertEquals(
                1,
                prometheus
                        .dashboard()
                        .getOrDefault("Time since members and group matched", List.of())
                        .size());
        // These nodes have no TLS.
        assertEquals(
                List.of("First certificate expires in"),
                prometheus.dashboard().entrySet().stream()
                        .filter(panel -> panel.getValue().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList());
    }

    private static Instant kill(LabNode node, Prometheus prometheus) {
        prometheus.killAgent(node);
        node.machine().powerOff();
        return Instant.now();
    }

    private static void awaitPanel(Prometheus prometheus, String title, double value) {
        await(title, () -> assertEquals(List.of(value), prometheus.dashboard().get(title)));
    }

    static void await(String what, ThrowingRunnable assertion) {
        Awaitility.await(what)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(assertion);
    }

    private static void assertSince(Instant death, int leastSeconds, int mostSeconds, String event) {
        long seconds = Duration.between(death, Instant.now()).toSeconds();
        String finding = event + " after " + seconds + " s";
        System.out.println(finding);
        assertTrue(seconds >= leastSeconds && seconds <= mostSeconds, finding);
    }
}
