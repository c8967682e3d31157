package io.etcdaws.platform.os;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** A monotonic clock. The machine's clock may be changed while etcd-aws runs. */
public interface MonotonicClock extends InstantSource {
    /** Converts an instant to the machine's clock, for people. */
    Instant toWallClock(Instant moment);

    /** Returns this clock, plus the time for which the machine is suspended from now on. Only the wall clock shows that time. */
    default InstantSource countingSuspensions() {
        Instant start = instant();
        Instant startOnWall = toWallClock(start);
        return () -> {
            Instant now = instant();
            Instant byWall = start.plus(Duration.between(startOnWall, toWallClock(now)));
            return byWall.isAfter(now) ? byWall : now;
        };
    }
}
