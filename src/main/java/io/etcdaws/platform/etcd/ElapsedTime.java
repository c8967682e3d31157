package io.etcdaws.platform.etcd;

import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Measures time, including time during which the machine was suspended.
 *
 * @param nanoTime a monotonic clock, which may stop during a suspension
 * @param wallMillis the wall clock, which may be changed
 */
public record ElapsedTime(LongSupplier nanoTime, LongSupplier wallMillis) {
    public static final ElapsedTime OF_MACHINE = new ElapsedTime(Threads::nanoTime, System::currentTimeMillis);

    /** Starts a measurement. The result is the longer time of both clocks. */
    public Supplier<Duration> start() {
        long nanos = nanoTime.getAsLong();
        long millis = wallMillis.getAsLong();
        return () -> {
            Duration monotonic = Duration.ofNanos(nanoTime.getAsLong() - nanos);
            Duration wall = Duration.ofMillis(wallMillis.getAsLong() - millis);
            return monotonic.compareTo(wall) > 0 ? monotonic : wall;
        };
    }
}
