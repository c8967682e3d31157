package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupStatusTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
    private static final Optional<String> DENIED = Optional.of("s3:PutObject was denied");

    private static Optional<Finding> condition(Optional<String> age, Optional<String> problem) {
        Optional<SnapshotId> newest =
                age.map(text -> new SnapshotId(new ClusterId(0xc1), NOW.minus(Duration.parse(text))));
        return BackupStatus.after(
                        NOW,
                        Duration.ofMinutes(30),
                        "s3://b",
                        newest.map(id -> new SnapshotPosition(id, id.at(), 1)),
                        problem,
                        Optional.empty())
                .condition();
    }

    @Test
    void oneFailureIsNoCondition() {
        assertEquals(Optional.empty(), condition(Optional.of("PT89M"), DENIED));
        assertEquals(Optional.empty(), condition(Optional.of("PT89M"), Optional.empty()));
    }

    @Test
    void threeMissedIntervalsNameTheCause() {
        Finding failing = condition(Optional.of("PT90M"), DENIED).orElseThrow();

        assertEquals(Finding.Kind.BACKUPS_FAILING, failing.kind());
        assertTrue(failing.message().contains("s3:PutObject was denied"), failing.message());
        assertTrue(failing.message().contains("2026-01-01T10:30:00Z"), failing.message());
    }

    @Test
    void aFirstSnapshotThatFailsIsACondition() {
        assertTrue(condition(Optional.empty(), DENIED).isPresent());
        assertEquals(Optional.empty(), condition(Optional.empty(), Optional.empty()));
    }

    @Test
    void otherNodesMayHaveFailed() {
        assertTrue(condition(Optional.of("PT2H"), Optional.empty())
                .orElseThrow()
                .fix()
                .toString()
                .contains("on each node"));
    }
}
