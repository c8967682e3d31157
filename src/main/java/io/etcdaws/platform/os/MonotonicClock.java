package io.etcdaws.platform.os;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/** Gives actors and jobs their time. They cannot use the wall clock, which often jumps when NTP first answers, and would end waits early. */
public interface MonotonicClock {
    MonotonicTime now();

    /** Returns the date of a reading, by the wall clock as it is set now. */
    Instant toWallClock(MonotonicTime time);

    default Instant wallClock() {
        return toWallClock(now());
    }

    /** Returns this clock, plus the time for which the machine is suspended from now on. Only the wall clock shows that time. */
    default Supplier<MonotonicTime> countingSuspensions() {
        MonotonicTime start = now();
        Instant startOnWall = toWallClock(start);
        return () -> {
            MonotonicTime now = now();
            MonotonicTime byWall = start.plus(Duration.between(startOnWall, toWallClock(now)));
            return byWall.isAfter(now) ? byWall : now;
        };
    }
}
