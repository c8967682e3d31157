package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.model.ObservationText;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a client has asked a watch for its progress, one metric of etcd 3.7 is infinite until etcd restarts. */
@Tag("clients")
class WatchProgressIT extends WholeProgramTest {
    private static final long DEFAULT_QUOTA = 2L << 30;
    private static final String INFINITE =
            "etcd_debugging_server_watch_send_loop_watch_stream_duration_per_event_seconds_sum";

    @Test
    void aClusterOfOneGrowsAndItsQuotaIsKnown() {
        LabGroup group = groupOf(1).withOrdinaryClients();
        LiveGroup live = live(group).formed();
        LabNode first = group.node(0);
        assertEquals(Double.POSITIVE_INFINITY, EtcdGateway.metric(first, INFINITE));

        group.cloud().setDesired(3);
        live.join();
        live.join();

        live.verify();
        Awaitility.await("the quota").untilAsserted(() -> {
            String page =
                    EtcdGateway.management(first, "/view.json").orElseThrow().body();
            assertTrue(page.contains(" of " + ObservationText.size(DEFAULT_QUOTA)), page);
        });
    }
}
