package io.etcdaws.backup.restore.rules.recovery;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;

/**
 * Holds the end of {@code recovery.after}, until which an operator can prevent an announced recovery. Messages show {@code byWallClock}, which is the
 * same moment, so that they do not change with the wall clock.
 */
public record RecoveryCountdown(MonotonicTime end, Instant byWallClock) {
    private static final Duration UNTIL_ANNOUNCED_AGAIN = Duration.ofMinutes(3);

    /** Returns whether this countdown is still valid. A short obstacle, such as an instance that boots, does not restart it, but a long one does. */
    public boolean stillCountsAt(MonotonicTime now) {
        return now.isBefore(end.plus(UNTIL_ANNOUNCED_AGAIN));
    }
}
