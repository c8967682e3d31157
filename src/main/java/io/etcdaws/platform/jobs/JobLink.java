package io.etcdaws.platform.jobs;

import io.etcdaws.model.Observation;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Instant;

/**
 * Connects the runner of one job with the facts that the jobs share. No method may block. {@code S} is the job's state, and {@code C} carries the
 * facts.
 */
public interface JobLink<S, C extends JobContext> {
    C context(Observation seen, boolean fresh, MonotonicTime now, Instant wallClock);

    void publish(S state);

    /** Registers how a fact can wake the job. */
    void follow(Runnable wake);
}
