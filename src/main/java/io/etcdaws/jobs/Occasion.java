package io.etcdaws.jobs;

import io.etcdaws.model.Agreement;
import io.etcdaws.model.Observation;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * All that a job knows when it decides.
 *
 * @param seen the latest observation. It is old while AWS does not answer
 * @param fresh whether a round has just made it. Work that acts on the cluster requires that
 * @param now on the monotonic clock
 * @param states of all jobs, by their class
 */
record Occasion(Observation seen, boolean fresh, Instant now, Instant wallClock, Map<Class<?>, Object> states) {
    <T> Optional<T> stateOf(Class<T> type) {
        return Optional.ofNullable(states.get(type)).map(type::cast);
    }

    /** The latest verdict about this node's member. */
    Agreement agreement() {
        return CompareJob.agreementIn(states);
    }

    boolean hasReached(Instant moment) {
        return !now.isBefore(moment);
    }
}
