package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchStallDetectorTest {
    @ParameterizedTest
    @CsvSource({
        "5, 21, 21, true",
        "5, 20, 600, false", // It has just begun.
        "5, 600, 20, false", // The cluster was idle until just now.
        "6, 600, 600, false" // It catches up.
    })
    void stallsOnlyIfItLacksChangesAndSendsNone(long received, long seconds, long lackingFor, boolean stalled) {
        MonotonicTime now = Samples.M0.plus(Duration.ofSeconds(seconds));

        WatchStallDetector progress = new WatchStallDetector(5, Samples.M0).reaching(received, now);

        assertEquals(stalled, progress.hasStalled(Duration.ofSeconds(lackingFor), now));
    }
}
