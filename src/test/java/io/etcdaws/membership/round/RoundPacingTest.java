package io.etcdaws.membership.round;

import static io.etcdaws.Samples.M0;
import static io.etcdaws.membership.round.ActionOutcome.Ending.CONFLICT;
import static io.etcdaws.membership.round.ActionOutcome.Ending.CONVERGED;
import static io.etcdaws.membership.round.ActionOutcome.Ending.FAILED;
import static io.etcdaws.membership.round.ActionOutcome.Ending.PROGRESS;
import static io.etcdaws.membership.round.ActionOutcome.Ending.REFUSED;
import static io.etcdaws.membership.round.ActionOutcome.Ending.SETTLING;
import static io.etcdaws.membership.round.ActionOutcome.Ending.WAITING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoundPacingTest {
    private static final MonotonicTime START = M0;
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private static ReconcileSettings settings(Mode mode, Duration interval) {
        return Defaults.RECONCILE.with("mode", mode).with("interval", interval).build();
    }

    private static RoundPacing pacing(Mode mode, Duration interval) {
        return new RoundPacing(settings(mode, interval), pause -> pause, START);
    }

    private static Duration twentieth(Supplier<Duration> pauses) {
        return Stream.generate(pauses).limit(20).toList().get(19);
    }

    private final RoundPacing pacing = pacing(Mode.PERIODIC, INTERVAL);

    @Test
    void aNodeWhoseEtcdStartsWithTheFileLooksSoonAndThenLessOften() {
        assertEquals(Duration.ofMillis(500), pacing.after(SETTLING, true, START));
        assertEquals(Duration.ofMillis(750), pacing.after(WAITING, true, START));
        assertEquals(INTERVAL, twentieth(() -> pacing.after(SETTLING, true, START)));
        assertEquals(
                Duration.ofMillis(200),
                pacing(Mode.PERIODIC, Duration.ofMillis(200)).after(SETTLING, true, START));
    }

    @Test
    void aNodeThatWaitsForItsFileLooksWithinMoments() {
        assertEquals(Duration.ofMillis(100), pacing.after(WAITING, false, START));
        assertEquals(Duration.ofMillis(150), pacing.after(WAITING, false, START));
    }

    @Test
    void aNodeThatHasWaitedForLongAsksLessOften() {
        MonotonicTime late = START.plus(Defaults.RECONCILE.build().timeout()).plus(Duration.ofMillis(1));
        assertEquals(INTERVAL, pacing.after(WAITING, false, late));
        assertEquals(Duration.ofMillis(100), pacing(Mode.ONCE, INTERVAL).after(WAITING, false, late));
    }

    @Test
    void pausesAfterFailuresGrowUpToAFewIntervalsUntilARoundSucceeds() {
        assertEquals(Duration.ofSeconds(2), pacing.after(FAILED, true, START));
        assertEquals(Duration.ofSeconds(3), pacing.after(FAILED, true, START));
        assertEquals(INTERVAL.multipliedBy(4), twentieth(() -> pacing.after(FAILED, true, START)));
        pacing.after(CONVERGED, true, START);
        assertEquals(Duration.ofSeconds(2), pacing.after(FAILED, true, START));
    }

    @Test
    void failuresWaitNoLongerThanAFewShortIntervals() {
        RoundPacing brisk = pacing(Mode.PERIODIC, Duration.ofMillis(200));
        assertEquals(Duration.ofMillis(800), brisk.after(FAILED, true, START));
        assertEquals(Duration.ofMillis(800), brisk.after(FAILED, true, START));
    }

    @Test
    void refusalsAndConflictsRestLongEnoughForEtcdToSettle() {
        assertEquals(Duration.ofSeconds(2), pacing.after(REFUSED, true, START));
        assertEquals(Duration.ofSeconds(3), pacing.after(CONFLICT, true, START));
        assertEquals(Duration.ofMillis(100), pacing.after(CONFLICT, false, START));
        pacing.after(PROGRESS, true, START);
        assertEquals(Duration.ofSeconds(2), pacing.after(REFUSED, true, START));
    }

    @Test
    void theRegularIntervalIsJittered() {
        RoundPacing jittered = new RoundPacing(settings(Mode.PERIODIC, INTERVAL), pause -> pause.plusMillis(7), START);
        assertEquals(INTERVAL.plusMillis(7), jittered.after(CONVERGED, true, START));
    }
}
