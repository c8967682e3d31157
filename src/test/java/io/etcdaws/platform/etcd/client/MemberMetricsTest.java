package io.etcdaws.platform.etcd.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemberMetricsTest {
    private static Optional<String> received(Map<String, Double> values) {
        return new MemberMetrics(values, Optional.empty()).databasesReceived();
    }

    @Test
    void metricsWithoutTheCountDoNotSayThatNoDatabaseWasReceived() {
        String count = "etcd_snap_db_save_total_duration_seconds_count";
        assertEquals(Optional.empty(), received(Map.of("etcd_server_has_leader", 1.0)));
        assertEquals(Optional.of(""), received(Map.of(count, 0.0)));
        assertEquals(Optional.of("1"), received(Map.of(count, 1.0)));
    }
}
