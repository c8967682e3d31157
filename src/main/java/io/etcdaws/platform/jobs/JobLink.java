package io.etcdaws.platform.jobs;

import io.etcdaws.model.MonotonicTime;
import io.etcdaws.model.Observation;
import java.time.Instant;

/**
 * Connects the runner of one job with the facts that the jobs share. No method may block.
 *
 * @param <S> the job's state
 * @param <C> the context, which carries the facts
 */
public interface JobLink<S, C extends JobContext> {
    /** Returns a context with the latest facts. */
    C context(Observation seen, boolean fresh, MonotonicTime now, Instant wallClock);

    /** Receives each new state of the job. */
    void publish(S state);

    /** Registers how a fact can wake the job. */
    void follow(Runnable wake);
}
