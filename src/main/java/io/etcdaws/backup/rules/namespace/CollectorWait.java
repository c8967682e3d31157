package io.etcdaws.backup.rules.namespace;

import java.time.Duration;
import java.util.Optional;

/**
 * Judges the signs of the garbage collector while an undo waits for it. Time alone never proves that it has caught up.
 *
 * @param waited since the marker was put behind the collector's queue
 * @param silent since the collector last answered, or kube-controller-manager last renewed its lease
 * @param lease the last that was seen; empty without leader election
 */
public record CollectorWait(Duration waited, Duration silent, Optional<LeaderLease> lease) {
    public static final CollectorWait FIRST = new CollectorWait(Duration.ZERO, Duration.ZERO, Optional.empty());

    private static final Duration LONGEST_WAIT = Duration.ofMinutes(10);
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(30);

    /** The lease without which kube-controller-manager exits. Each renewal gives it a new revision. */
    public record LeaderLease(long revision, Duration lasts) {}

    /** For a new marker. A silence goes on, so that an undo waits only once for controllers that are stopped. */
    public CollectorWait again() {
        return new CollectorWait(Duration.ZERO, silent, lease);
    }

    public CollectorWait after(Duration pause, boolean answered, Optional<LeaderLease> now) {
        boolean alive = answered || !now.equals(lease);
        return new CollectorWait(waited.plus(pause), alive ? Duration.ZERO : silent.plus(pause), now);
    }

    /** Empty while the wait goes on. */
    public Optional<CollectorState> result(boolean markerIsGone) {
        if (markerIsGone) {
            return Optional.of(CollectorState.CAUGHT_UP);
        }
        if (silent.compareTo(LONGEST_SILENCE) >= 0 && lease.stream().allMatch(it -> silent.compareTo(it.lasts()) > 0)) {
            return Optional.of(lease.isPresent() ? CollectorState.STOPPED : CollectorState.SILENT);
        }
        return waited.compareTo(LONGEST_WAIT) >= 0 ? Optional.of(CollectorState.BUSY) : Optional.empty();
    }
}
