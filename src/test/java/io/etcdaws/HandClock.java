package io.etcdaws;

import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/** A clock that only moves when the test advances it. */
public final class HandClock implements MonotonicClock {
    private volatile MonotonicTime now = Samples.M0;
    private volatile Duration set = Duration.ZERO;

    /** Returns a clock for a test that keeps the time by itself. */
    public static MonotonicClock reading(Supplier<MonotonicTime> time) {
        return new MonotonicClock() {
            @Override
            public MonotonicTime now() {
                return time.get();
            }

            @Override
            public Instant toWallClock(MonotonicTime other) {
                return Samples.date(other);
            }
        };
    }

    @Override
    public MonotonicTime now() {
        return now;
    }

    @Override
    public Instant toWallClock(MonotonicTime time) {
        return Samples.date(time).plus(set);
    }

    /** Returns the true date, however the wall clock is set. */
    public Instant instant() {
        return Samples.date(now);
    }

    /** Sets how far the wall clock is ahead of the true date. */
    public void setMachine(Duration ahead) {
        set = ahead;
    }

    public void forward(Duration by) {
        now = now.plus(by);
    }
}
