package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An agent on each node sends the metrics to Prometheus. */
@Tag("alerts")
class AlertsIT extends MonitoredTest {
    @Test
    void alertsFollowTheClusterWhenMachinesDieWithTheirAgents() throws Exception {
        replaceANodeAndLoseTwo();
    }

    @Override
    Prometheus startPrometheus(LabGroup group) throws IOException {
        return Prometheus.receiving(directory, group);
    }

    @Override
    void watch(LabNode node, Prometheus prometheus) throws IOException {
        node.withEtcdFlag("--listen-metrics-urls=http://" + node.address() + ":2381");
        prometheus.startAgent(node);
    }

    /** Prometheus still repeats that the old node is not ready. */
    @Override
    void assertReplaced(LabNode old, LabNode successor, Prometheus prometheus) throws Exception {
        assertEquals(List.of(0.0), prometheus.values("etcd_aws_ready{instance='" + old.id() + "'}"));
    }

    @Override
    List<String> alertsOfADeadMachine() {
        return List.of("EtcdMemberMissing");
    }
}
