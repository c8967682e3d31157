package io.etcdaws;

import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.time.Instant;

/** A clock that only moves when the test advances it. */
public final class HandClock implements MonotonicClock {
    private volatile Instant now = Samples.T0;
    private volatile Duration set = Duration.ZERO;

    @Override
    public Instant instant() {
        return now;
    }

    @Override
    public Instant toWallClock(Instant moment) {
        return moment.plus(set);
    }

    /** Sets how far the wall clock is ahead of this clock. */
    public void setMachine(Duration ahead) {
        set = ahead;
    }

    public void forward(Duration by) {
        now = now.plus(by);
    }
}
