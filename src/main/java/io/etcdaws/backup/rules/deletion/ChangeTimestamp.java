package io.etcdaws.backup.rules.deletion;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When a change happened.
 *
 * @param at empty if the time was not recorded
 */
public record ChangeTimestamp(long revision, Optional<Instant> at) {
    /** Kubernetes, for one, pauses for 5 seconds between the steps of a deletion. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

    /** Without times, the revisions of other clients are the only measure of a pause. */
    private static final long MOST_REVISIONS_BETWEEN = 100;

    /** Whether both can be steps of one deletion. */
    public boolean isSoonFollowedBy(ChangeTimestamp next) {
        return isFollowedWithin(LONGEST_PAUSE, next);
    }

    boolean isFollowedWithin(Duration pause, ChangeTimestamp next) {
        return (at.isPresent() && next.at.isPresent())
                ? !next.at.get().isAfter(at.get().plus(pause))
                : next.revision - revision <= MOST_REVISIONS_BETWEEN;
    }
}
