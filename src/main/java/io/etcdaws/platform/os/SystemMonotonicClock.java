package io.etcdaws.platform.os;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** A monotonic clock. The wall clock often jumps when NTP first answers after a boot, which would end waits early. */
public final class SystemMonotonicClock implements MonotonicClock {
    private final InstantSource machine;
    private final Instant start;
    private final LongSupplier nanos;
    private final long startNanos;

    /** Starts at the machine's time, and advances with a source such as {@link System#nanoTime()}. */
    public SystemMonotonicClock(InstantSource machine, LongSupplier nanos) {
        this.machine = machine;
        this.start = machine.instant();
        this.nanos = nanos;
        this.startNanos = nanos.getAsLong();
    }

    public static SystemMonotonicClock start() {
        return new SystemMonotonicClock(Threads.REAL::wallClock, Threads.REAL::nanoTime);
    }

    @Override
    public Instant instant() {
        return start.plusNanos(nanos.getAsLong() - startNanos);
    }

    @Override
    public Instant toWallClock(Instant moment) {
        return machine.instant().plus(Duration.between(instant(), moment));
    }
}
