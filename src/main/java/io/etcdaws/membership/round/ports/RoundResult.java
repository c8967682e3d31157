package io.etcdaws.membership.round.ports;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Describes a finished round.
 *
 * @param number counts from 1, and again after a reload
 * @param observation is empty if the round failed earlier, and so is the decision
 * @param result is a text for operators
 * @param settled says whether this node's peers file is in place
 * @param converged says whether nothing needed to change
 */
public record RoundResult(
        long number,
        Timing timing,
        Optional<Observation> observation,
        Optional<Decision> decision,
        List<Finding> conditions,
        String result,
        boolean failed,
        boolean settled,
        boolean converged) {
    public record Timing(MonotonicTime startedAt, Duration took, Duration nextIn) {}

    public RoundResult {
        conditions = List.copyOf(conditions);
    }

    public MonotonicTime endedAt() {
        return timing.startedAt().plus(timing.took());
    }
}
