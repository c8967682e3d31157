package io.etcdaws.membership.round.ports;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.MonotonicTime;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.Condition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A finished round.
 *
 * @param number counts from 1, and again after a reload
 * @param observation empty if the round failed earlier
 * @param decision empty if the round failed earlier
 * @param conditions what needs attention
 * @param result for people
 * @param settled whether this node's peers file is in place
 * @param converged whether nothing needed to change
 */
public record RoundResult(
        long number,
        Timing timing,
        Optional<Observation> observation,
        Optional<Decision> decision,
        List<Condition> conditions,
        String result,
        boolean failed,
        boolean settled,
        boolean converged) {
    /** When a round began, how long it took, and the pause before the next one. */
    public record Timing(MonotonicTime startedAt, Duration took, Duration nextIn) {}

    public RoundResult {
        conditions = List.copyOf(conditions);
    }

    public MonotonicTime endedAt() {
        return timing.startedAt().plus(timing.took());
    }
}
