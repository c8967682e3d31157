package io.etcdaws.platform.jobs;

import io.etcdaws.model.Observation;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Instant;

/** Holds what every job knows when it decides. */
public interface JobContext {
    /** Returns the latest observation. It is old while AWS does not answer. */
    Observation seen();

    /** Returns whether a round has just made the observation. Work that acts on the cluster requires that. */
    boolean fresh();

    MonotonicTime now();

    Instant wallClock();

    default boolean hasReached(MonotonicTime moment) {
        return !now().isBefore(moment);
    }
}
