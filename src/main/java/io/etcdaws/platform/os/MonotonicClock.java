package io.etcdaws.platform.os;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Instant;

/**
 * Tells the time. Durations come from {@link #now}, because the wall clock often jumps when NTP first answers, and would end waits early.
 * Actors and jobs are given their clock. Blocking code uses that of its thread, through {@link Threads}.
 */
public interface MonotonicClock {
    MonotonicTime now();

    /** Returns the date of a reading, by the wall clock as it is set now. */
    Instant toWallClock(MonotonicTime time);

    default Instant wallClock() {
        return toWallClock(now());
    }

    /** Measures the time from now on. It may stop while the machine is suspended. */
    default Stopwatch stopwatch() {
        return new Stopwatch(this, false);
    }

    /** Measures the age of something that expires, such as a lock. It also counts the time for which the machine is suspended. */
    default Stopwatch stopwatchWithSuspensions() {
        return new Stopwatch(this, true);
    }
}
