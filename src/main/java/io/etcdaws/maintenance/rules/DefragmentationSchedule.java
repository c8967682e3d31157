package io.etcdaws.maintenance.rules;

import io.etcdaws.maintenance.rules.MaintenanceStep.Action;
import io.etcdaws.maintenance.rules.MaintenanceStep.Nothing;
import io.etcdaws.maintenance.rules.MaintenanceStep.OfDefragmentation;
import io.etcdaws.maintenance.rules.MaintenanceStep.Wait;
import io.etcdaws.model.Observation;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Decides when periodic mode looks for a step of the {@link DefragmentationRules}: at each interval, and at once while it has work left or etcd
 * refuses writes. Work is {@code unfinished} if the last step changed something.
 */
public record DefragmentationSchedule(Duration interval, MonotonicTime nextCheck, boolean unfinished) {
    public static final int ROUNDS_BETWEEN_CHECKS = 20;

    public static DefragmentationSchedule every(Duration interval) {
        return new DefragmentationSchedule(interval, MonotonicTime.LONG_AGO, false);
    }

    /** Keeps the check due while another node has the turn, so that the node of a new leader continues the work at once. */
    public DefragmentationSchedule observed(Observation seen) {
        return DefragmentationRules.isTurnOf(seen)
                ? this
                : new DefragmentationSchedule(interval, MonotonicTime.LONG_AGO, unfinished);
    }

    public boolean wantsStep(Observation seen) {
        return seen.pause().isEmpty()
                && DefragmentationRules.isTurnOf(seen)
                && (isDue(seen) || unfinished || DefragmentationRules.isFull(seen));
    }

    /** Decides the step that {@code seen} has started. It is decided again under the lock, on newer observations. */
    public Function<Observation, OfDefragmentation> plan(Observation seen, OptionalLong quota) {
        return now ->
                isDue(seen) ? DefragmentationRules.nextAtCheck(now, quota) : DefragmentationRules.next(now, quota);
    }

    public DefragmentationSchedule started(Observation seen) {
        return isDue(seen) ? new DefragmentationSchedule(interval, seen.now().plus(interval), unfinished) : this;
    }

    /** A check that had to wait is repeated at once while etcd refuses writes. */
    public DefragmentationSchedule taken(OfDefragmentation step, Observation seen) {
        return switch (step) {
            case Action _ -> new DefragmentationSchedule(interval, nextCheck, true);
            case Wait _
            when DefragmentationRules.isFull(seen) ->
                new DefragmentationSchedule(interval, MonotonicTime.LONG_AGO, false);
            case Wait _, Nothing _ -> new DefragmentationSchedule(interval, nextCheck, false);
        };
    }

    private boolean isDue(Observation seen) {
        return !seen.now().isBefore(nextCheck);
    }
}
