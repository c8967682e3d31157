package io.etcdaws.backup.rules.namespace;

import java.time.Duration;
import java.util.Optional;

/**
 * Judges the signs of the garbage collector while an undo waits for it. Time alone never proves that it has caught up.
 *
 * @param waited since the marker was put behind the collector's queue
 * @param unanswered since the collector last answered a pulse; at most {@code waited}
 * @param silent since the collector last answered, or kube-controller-manager last renewed its lease
 * @param lease the last that was seen; empty without leader election
 */
public record GarbageCollectorWait(Duration waited, Duration unanswered, Duration silent, Optional<LeaderLease> lease) {
    public static final GarbageCollectorWait FIRST =
            new GarbageCollectorWait(Duration.ZERO, Duration.ZERO, Duration.ZERO, Optional.empty());

    private static final Duration LONGEST_WAIT = Duration.ofMinutes(10);
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(30);
    private static final Duration USUAL_ANSWER = Duration.ofSeconds(5);

    /** kube-controller-manager already holds its lease while its collector reads all objects. */
    private static final Duration LONGEST_START = Duration.ofMinutes(2);

    /** The lease without which kube-controller-manager exits. Each renewal gives it a new revision. */
    public record LeaderLease(long revision, Duration lasts) {}

    /** For a new marker. A silence goes on, so that an undo waits only once for controllers that are stopped. */
    public GarbageCollectorWait again() {
        return new GarbageCollectorWait(Duration.ZERO, Duration.ZERO, silent, lease);
    }

    public GarbageCollectorWait after(Duration pause, boolean answered, Optional<LeaderLease> now) {
        boolean alive = answered || !now.equals(lease);
        return new GarbageCollectorWait(
                waited.plus(pause),
                answered ? Duration.ZERO : unanswered.plus(pause),
                alive ? Duration.ZERO : silent.plus(pause),
                now);
    }

    /** A renewed lease does not count, because kube-controller-manager also runs without a collector. */
    public boolean isBusy() {
        return unanswered.compareTo(waited) < 0 && unanswered.compareTo(USUAL_ANSWER) < 0;
    }

    /** Empty while the wait goes on. */
    public Optional<GarbageCollectorState> result(boolean markerIsGone) {
        if (markerIsGone) {
            return Optional.of(GarbageCollectorState.CAUGHT_UP);
        }
        if (silent.compareTo(LONGEST_SILENCE) >= 0 && lease.stream().allMatch(it -> silent.compareTo(it.lasts()) > 0)) {
            return Optional.of(lease.isPresent() ? GarbageCollectorState.STOPPED : GarbageCollectorState.SILENT);
        }
        if (waited.compareTo(LONGEST_WAIT) >= 0) {
            return Optional.of(
                    unanswered.compareTo(LONGEST_SILENCE) < 0
                            ? GarbageCollectorState.BUSY
                            : GarbageCollectorState.OFF_OR_HUNG);
        }
        boolean leaseWasJustRenewed = lease.isPresent() && silent.isZero();
        return leaseWasJustRenewed && unanswered.compareTo(LONGEST_START) >= 0
                ? Optional.of(GarbageCollectorState.OFF_OR_HUNG)
                : Optional.empty();
    }
}
