package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotRetryScheduleTest {
    @ParameterizedTest
    @CsvSource({
        "0, 8000, 5, 5",
        "1, 8000, 5, 5",
        "3, 8000, 20, 20",
        "99, 8000, 180, 180",
        "99, 400, 100, 180",
        "99, 60, 15, 180"
    })
    void thePauseGrowsWithTheWastedWork(int reads, long megabytes, long afterFailure, long afterUseless) {
        SnapshotRetrySchedule retry = SnapshotRetrySchedule.NONE;
        for (int i = 0; i < reads; i++) {
            retry = retry.reading(megabytes * 1_000_000);
        }

        assertEquals(afterFailure, retry.afterFailure(Duration.ofMinutes(3)).toSeconds());
        assertEquals(
                afterUseless, retry.afterUselessSnapshot(Duration.ofMinutes(3)).toSeconds());
    }
}
