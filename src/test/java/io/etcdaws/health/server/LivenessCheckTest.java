package io.etcdaws.health.server;

import static io.etcdaws.Samples.M0;
import static io.etcdaws.health.server.SampleRounds.failed;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.HandClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LivenessCheckTest {
    private final HandClock clock = new HandClock();
    private final LivenessCheck liveness = new LivenessCheck(clock, Duration.ofMinutes(5));

    @Test
    void isLiveForALimitedTimeBeforeTheFirstRound() {
        assertLiveForExactly(Duration.ofMinutes(5));
    }

    @Test
    void isLiveUntilARoundTakesTooLong() {
        clock.forward(Duration.ofHours(1));
        liveness.began(clock.now());
        assertLiveForExactly(Duration.ofMinutes(5));
    }

    @Test
    void isLiveUntilTheNextRoundIsOverdue() {
        liveness.began(M0);
        liveness.ended(failed(1));
        assertLiveForExactly(Duration.ofSeconds(32).plusMinutes(5));
    }

    private void assertLiveForExactly(Duration time) {
        clock.forward(time);
        assertTrue(liveness.problems().isEmpty());
        clock.forward(Duration.ofMillis(1));
        assertFalse(liveness.problems().isEmpty());
    }
}
