package io.etcdaws.membership.round;

import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnLifecycle;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks this instance's termination notice, its lifecycle hooks and its last snapshot, from one observation to the next.
 *
 * @param completeAgainAt is the time from which a completed hook counts as open again
 * @param saving says whether the {@link LastSnapshotSaver} is at work
 */
record OwnLifecycleTracker(
        TerminationNoticeTracker notices,
        LifecycleHookState hooks,
        MonotonicTime completeAgainAt,
        LastSnapshotState lastSnapshot,
        boolean saving) {
    /** A hook is completed again if the instance still waits after this time. Normally the instance continues within seconds. */
    private static final Duration UNTIL_COMPLETED_AGAIN = Duration.ofMinutes(1);

    static OwnLifecycleTracker atStart(boolean hasBackup) {
        LastSnapshotState none = hasBackup ? LastSnapshotState.NONE_YET : LastSnapshotState.IMPOSSIBLE;
        return new OwnLifecycleTracker(
                TerminationNoticeTracker.NONE, LifecycleHookState.UNKNOWN, MonotonicTime.NEVER, none, false);
    }

    OwnLifecycle forRules() {
        return notices.with(hooks, lastSnapshot);
    }

    OwnLifecycleTracker with(TerminationNoticeTracker latest) {
        return new OwnLifecycleTracker(latest, hooks, completeAgainAt, lastSnapshot, saving);
    }

    OwnLifecycleTracker inRoundAt(MonotonicTime now) {
        return now.isBefore(completeAgainAt) ? this : withHooks(hooks.withNoneHandled(), MonotonicTime.NEVER);
    }

    /** Forgets what no longer applies, because the instance has a new lifecycle state or a shutdown was called off. */
    OwnLifecycleTracker after(ObserverFindings found) {
        return withHooks(hooks.in(found.lifecycle(), found.now()), completeAgainAt)
                .withSnapshot(lastSnapshot.in(found.group()), saving);
    }

    OwnLifecycleTracker handled(LifecycleTransition transition, MonotonicTime now) {
        return withHooks(hooks.withHandled(transition), now.plus(UNTIL_COMPLETED_AGAIN));
    }

    /** Notes that the group has no terminate hook, unless the instance has left the state in which AWS was asked. */
    OwnLifecycleTracker withoutTerminateHook(Optional<LifecycleState> askedIn) {
        return hooks.state().equals(askedIn) ? withHooks(hooks.withoutTerminateHook(), completeAgainAt) : this;
    }

    OwnLifecycleTracker snapshotBegun(Observation seen) {
        return withSnapshot(LastSnapshotState.endsEtcd(seen) ? lastSnapshot.stoppingEtcd() : lastSnapshot, true);
    }

    OwnLifecycleTracker snapshotEnded(LastSnapshotState.Attempt attempt) {
        return withSnapshot(lastSnapshot.with(attempt), false);
    }

    private OwnLifecycleTracker withHooks(LifecycleHookState latest, MonotonicTime again) {
        return new OwnLifecycleTracker(notices, latest, again, lastSnapshot, saving);
    }

    private OwnLifecycleTracker withSnapshot(LastSnapshotState latest, boolean isSaving) {
        return new OwnLifecycleTracker(notices, hooks, completeAgainAt, latest, isSaving);
    }
}
