package io.etcdaws.management;

import static io.etcdaws.Samples.T0;
import static io.etcdaws.management.SampleRounds.failed;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.HandClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LivenessTest {
    private final HandClock clock = new HandClock();
    private final Liveness liveness = new Liveness(clock, Duration.ofMinutes(5));

    @Test
    void isLiveForALimitedTimeBeforeTheFirstRound() {
        clock.forward(Duration.ofMinutes(5));
        assertTrue(lives());
        clock.forward(Duration.ofMillis(1));
        assertFalse(lives());
    }

    @Test
    void isLiveUntilARoundTakesTooLong() {
        clock.forward(Duration.ofHours(1));
        liveness.began(clock.instant());
        clock.forward(Duration.ofMinutes(5));
        assertTrue(lives());
        clock.forward(Duration.ofSeconds(1));
        assertFalse(lives());
    }

    @Test
    void isLiveUntilTheNextRoundIsOverdue() {
        liveness.began(T0);
        liveness.ended(failed(1));
        clock.forward(Duration.ofSeconds(32).plusMinutes(5));
        assertTrue(lives());
        clock.forward(Duration.ofSeconds(1));
        assertFalse(lives());
    }

    private boolean lives() {
        return liveness.problems().isEmpty();
    }
}
