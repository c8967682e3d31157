package io.etcdaws.platform.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MonotonicClockTest {
    private static final Instant START = Instant.parse("2026-01-01T12:00:00Z");
    private static final Duration SECOND = Duration.ofSeconds(1);

    private Duration counter = Duration.ofHours(7);
    private Instant date = START;

    private final Threads.Scheduler clock = new Threads.OfMachine() {
        @Override
        public long nanoTime() {
            return counter.toNanos();
        }

        @Override
        public Instant wallClock() {
            return date;
        }
    };
    private final Runnable endClock = Threads.use(clock);

    @AfterEach
    void useTheRealClockAgain() {
        endClock.run();
    }

    private void pass(Duration onCounter, Duration onWall) {
        counter = counter.plus(onCounter);
        date = date.plus(onWall);
    }

    @Test
    void advancesWithTheCounterAndReportsTimesByTheMachinesClockAsItIsSetNow() {
        MonotonicTime first = clock.now();

        pass(SECOND, SECOND.plusDays(1));

        assertEquals(SECOND, first.until(clock.now()));
        assertEquals(START.plus(Duration.ofDays(1)), clock.toWallClock(first));
    }

    @Test
    void onlyTheStopwatchWithSuspensionsCountsTheTimeThatTheCounterHasMissed() {
        Stopwatch plain = Threads.stopwatch();
        Stopwatch withSuspensions = Threads.stopwatchWithSuspensions();

        pass(SECOND, Duration.ofMinutes(1));

        assertEquals(SECOND, plain.elapsed());
        assertEquals(Duration.ofMinutes(1), withSuspensions.elapsed());
    }

    @Test
    void aWallClockThatIsSetBackMakesNothingYounger() {
        Stopwatch withSuspensions = Threads.stopwatchWithSuspensions();

        pass(SECOND, Duration.ofMinutes(-1));

        assertEquals(SECOND, withSuspensions.elapsed());
    }

    @Test
    void aLimitIsReachedBeforeItIsExceeded() {
        Stopwatch stopwatch = Threads.stopwatch();
        assertFalse(stopwatch.hasReached(SECOND));

        pass(SECOND, SECOND);
        assertTrue(stopwatch.hasReached(SECOND));
        assertFalse(stopwatch.hasExceeded(SECOND));

        pass(Duration.ofNanos(1), Duration.ZERO);
        assertTrue(stopwatch.hasExceeded(SECOND));
    }

    @Test
    void theClockOfTheProcessTellsTheDateOfTheSystem() {
        Instant before = Instant.now();

        Instant started = Threads.REAL.toWallClock(Threads.REAL.now());
        assertFalse(started.isBefore(before.minusSeconds(1)));
        assertFalse(started.isAfter(Instant.now().plusSeconds(1)));
    }
}
