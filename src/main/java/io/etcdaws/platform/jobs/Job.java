package io.etcdaws.platform.jobs;

import io.etcdaws.model.check.Finding;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.config.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/**
 * Defines background work of periodic mode. A job says what is due; its {@link JobRunner} owns the thread, the deadline, the retry and the condition
 * of a failure. Only {@link Work} and {@link #finish} may block. The methods that return something are pure.
 *
 * @param <S> is the job's state, which is immutable. No other job reads it
 * @param <C> is what the job knows when it decides
 */
public interface Job<S, C extends JobContext> {
    /**
     * Holds one piece of work. The action blocks, and returns how its outcome changes the state. If it throws, the job has failed. After the
     * deadline, the work is interrupted, and the job counts as stalled.
     */
    record Work<S>(Duration deadline, Callable<UnaryOperator<S>> action) {
        public static <S> Optional<Work<S>> when(boolean due, Duration deadline, Callable<UnaryOperator<S>> action) {
            return due ? Optional.of(new Work<>(deadline, action)) : Optional.empty();
        }
    }

    S initial();

    /**
     * Returns the work that is due. The runner asks after each round, after each piece of work, and when a fact wakes the job, unless work is under
     * way.
     */
    Optional<Work<S>> due(S state, C context);

    /** Returns the pause after a failure. */
    Duration retryAfter();

    /** Returns the pause after a failure, if it depends on the state. A new state also changes a pause that has begun. */
    default Duration retryAfter(S state) {
        return retryAfter();
    }

    /** Updates the state at each occasion for {@link #due}, also while work is under way. */
    default S observed(S state, C context) {
        return state;
    }

    /** Returns the state after a failure. By default the state stays, so the work is due again. */
    default S failed(S state, String reason) {
        return state;
    }

    /** Returns the state that this job takes over from the job of the last configuration. */
    default S reloaded(S state, Settings before) {
        return state;
    }

    /** Returns an additional time at which the runner asks for {@link #due} work that cannot wait for a round. */
    default Optional<MonotonicTime> wakeAt(S state) {
        return Optional.empty();
    }

    /** Returns what needs an operator's attention. */
    default List<Finding> conditions(S state) {
        return List.of();
    }

    /** Gives a new state to the status and the metrics. */
    default void report(S state) {}

    /** Releases what this instance holds, after its last work has ended. */
    default void finish(C last) {}
}
