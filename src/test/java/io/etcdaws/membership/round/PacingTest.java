package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PacingTest {
    private static final Instant START = Instant.parse("2026-01-01T12:00:00Z");
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private static ReconcileSettings settings(Mode mode, Duration interval) {
        return Defaults.RECONCILE.with("mode", mode).with("interval", interval).build();
    }

    private static Pacing pacing(Mode mode, Duration interval) {
        return new Pacing(settings(mode, interval), pause -> pause, START);
    }

    private static Duration twentieth(Supplier<Duration> pauses) {
        return Stream.generate(pauses).limit(20).toList().get(19);
    }

    private final Pacing pacing = pacing(Mode.PERIODIC, INTERVAL);

    @Test
    void aNodeWhoseEtcdStartsWithTheFileLooksSoonAndThenLessOften() {
        assertEquals(Duration.ofMillis(500), pacing.settling());
        assertEquals(Duration.ofMillis(750), pacing.whileWaiting(true, START));
        assertEquals(INTERVAL, twentieth(pacing::settling));
        assertEquals(
                Duration.ofMillis(200),
                pacing(Mode.PERIODIC, Duration.ofMillis(200)).settling());
    }

    @Test
    void aNodeThatWaitsForItsFileLooksWithinMoments() {
        assertEquals(Duration.ofMillis(100), pacing.whileWaiting(false, START));
        assertEquals(Duration.ofMillis(150), pacing.whileWaiting(false, START));
    }

    @Test
    void aNodeThatHasWaitedForLongAsksLessOften() {
        Instant late = START.plus(Defaults.RECONCILE.build().timeout()).plusMillis(1);
        assertEquals(INTERVAL, pacing.whileWaiting(false, late));
        assertEquals(Duration.ofMillis(100), pacing(Mode.ONCE, INTERVAL).whileWaiting(false, late));
    }

    @Test
    void pausesAfterFailuresGrowUpToAFewIntervalsUntilARoundSucceeds() {
        assertEquals(Duration.ofSeconds(2), pacing.afterFailure());
        assertEquals(Duration.ofSeconds(3), pacing.afterFailure());
        assertEquals(INTERVAL.multipliedBy(4), twentieth(pacing::afterFailure));
        pacing.regular();
        assertEquals(Duration.ofSeconds(2), pacing.afterFailure());
    }

    @Test
    void failuresWaitNoLongerThanAFewShortIntervals() {
        Pacing brisk = pacing(Mode.PERIODIC, Duration.ofMillis(200));
        assertEquals(Duration.ofMillis(800), brisk.afterFailure());
        assertEquals(Duration.ofMillis(800), brisk.afterFailure());
    }

    @Test
    void refusalsAndConflictsRestLongEnoughForEtcdToSettle() {
        assertEquals(Duration.ofSeconds(2), pacing.afterRefusal());
        assertEquals(Duration.ofSeconds(3), pacing.afterConflict(true));
        assertEquals(Duration.ofMillis(100), pacing.afterConflict(false));
        pacing.madeProgress();
        assertEquals(Duration.ofSeconds(2), pacing.afterRefusal());
    }

    @Test
    void theRegularIntervalIsJittered() {
        Pacing jittered = new Pacing(settings(Mode.PERIODIC, INTERVAL), pause -> pause.plusMillis(7), START);
        assertEquals(INTERVAL.plusMillis(7), jittered.regular());
    }
}
