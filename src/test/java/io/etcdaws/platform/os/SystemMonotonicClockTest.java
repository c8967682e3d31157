package io.etcdaws.platform.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class SystemMonotonicClockTest {
    private static final Instant START = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void advancesWithTheCounterAndReportsTimesByTheMachinesClockAsItIsSetNow() {
        AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1);
        AtomicReference<Instant> machine = new AtomicReference<>(START);
        SystemMonotonicClock clock = new SystemMonotonicClock(machine::get, nanos::get);
        MonotonicTime first = clock.now();
        assertEquals(START, clock.wallClock());

        nanos.addAndGet(2_500_000_000L);
        machine.set(START.plusMillis(86_402_500));

        assertEquals(Duration.ofMillis(2500), first.until(clock.now()));
        assertEquals(START.plusSeconds(86_400), clock.toWallClock(first));
    }

    @Test
    void theClockOfTheProcessTellsTheDateOfTheSystem() {
        Instant before = Instant.now();

        Instant started = SystemMonotonicClock.OF_PROCESS.wallClock();
        assertFalse(started.isBefore(before.minusSeconds(1)));
        assertFalse(started.isAfter(Instant.now().plusSeconds(1)));
    }
}
