package io.etcdaws.platform.os;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** Reads the monotonic time from a counter such as {@link System#nanoTime()}. Its origin is the time at which it is created. */
public final class CounterClock implements MonotonicClock {
    private final InstantSource wall;
    private final LongSupplier nanos;
    private final long startNanos;

    public CounterClock(InstantSource wall, LongSupplier nanos) {
        this.wall = wall;
        this.nanos = nanos;
        this.startNanos = nanos.getAsLong();
    }

    @Override
    public MonotonicTime now() {
        return new MonotonicTime(Duration.ofNanos(nanos.getAsLong() - startNanos));
    }

    @Override
    public Instant toWallClock(MonotonicTime time) {
        return wall.instant().plus(now().until(time));
    }
}
