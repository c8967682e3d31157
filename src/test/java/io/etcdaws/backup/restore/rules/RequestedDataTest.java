package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestedDataTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "latest",
                "-",
                "c1/2026-01-01T120000Z",
                "i-0123456789abcdef0",
                "/srv/my backup.db",
                "latest --revision 5",
                "latest --revision 5@c1 --as-of 2026-01-01T12:00:00Z",
                "s3://bucket/etcd --at 2026-01-01T12:00:00.125Z",
                "/srv/a --at noon",
                "- --revision 5"
            })
    void theStoredFormIsReadBackWhole(String stored) {
        assertEquals(stored, RequestedData.parse(stored).toString());
    }

    @Test
    void readsTheTimesOfAnInterruptedRestore() {
        assertEquals(
                new RequestedData(
                        DataName.LATEST,
                        PointInTime.at(Instant.parse("2026-01-01T12:00:00.125Z")),
                        Optional.of(Instant.parse("2026-01-02T00:00:00Z"))),
                RequestedData.parse("latest --at 2026-01-01T12:00:00.125Z --as-of 2026-01-02T00:00:00Z"));
    }
}
