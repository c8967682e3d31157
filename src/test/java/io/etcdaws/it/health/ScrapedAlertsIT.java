package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prometheus finds the nodes in the emulated EC2, and scrapes them. */
@Tag("alerts-scraped")
class ScrapedAlertsIT extends MonitoredTest {
    @Test
    void alertsFollowTheInstancesThatPrometheusFindsInEc2() throws Exception {
        replaceANodeAndLoseTwo();
    }

    @Override
    Prometheus startPrometheus(LabGroup group) throws IOException {
        return Prometheus.scraping(directory, group);
    }

    @Override
    void watch(LabNode node, Prometheus prometheus) {
        node.withEtcdFlag("--listen-metrics-urls=http://" + node.address() + ":2381")
                .with("ETCD_AWS_MANAGEMENT_METRICS_ADDRESS", node.address() + ":2382");
    }

    @Override
    void assertReplaced(LabNode old, LabNode successor, Prometheus prometheus) {
        await(
                "the old node to be forgotten",
                () -> assertEquals(List.of(), prometheus.values("{instance='" + old.id() + "'}")));
        await(
                "both jobs of three nodes",
                () -> assertEquals(List.of(1.0, 1.0, 1.0, 1.0, 1.0, 1.0), prometheus.values("up")));
        successor.etcdctl("put", "/private-key", "private-value").succeeded();
        for (int port : List.of(2381, 2382)) {
            String metrics = get(successor, port + "/metrics");
            assertTrue(metrics.contains("# TYPE etcd_"), metrics);
            assertFalse(metrics.contains("private-"), metrics);
        }
        assertTrue(get(successor, "2378/status").contains(successor.id()));
        assertEquals(
                "not found; this port serves only /metrics",
                get(successor, "2382/status").strip());
    }

    private static String get(LabNode node, String portAndPath) {
        return Processes.shell("curl -s --noproxy '*' " + node.address() + ":" + portAndPath)
                .stdout()
                .replaceFirst("^\\+ curl.*\n", "");
    }

    /** Unlike a dead agent, Prometheus itself reports the failed scrapes. */
    @Override
    List<String> alertsOfADeadMachine() {
        return List.of("EtcdMemberMissing", "EtcdNodeNotReady");
    }
}
