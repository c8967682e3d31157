package io.etcdaws.platform.os;

import java.time.Instant;
import java.time.InstantSource;

/** A monotonic clock. The machine's clock may be changed while etcd-aws runs. */
public interface MonotonicClock extends InstantSource {
    /** Converts an instant to the machine's clock, for people. */
    Instant toWallClock(Instant moment);
}
