package io.etcdaws.backup.rules;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;

/**
 * Decides whether a watch has stalled, so that it must be begun again. It counts changes and not revisions, because a large revision may take long.
 * {@code at} is when the count last grew, or when the watch began.
 */
public record WatchStallDetector(long changes, MonotonicTime at) {
    private static final Duration UNTIL_STALLED = Duration.ofSeconds(20);

    public WatchStallDetector reaching(long received, MonotonicTime now) {
        return received == changes ? this : new WatchStallDetector(received, now);
    }

    /**
     * Returns whether the watch sends nothing, although the member has had a later revision for {@code lackingFor}. A watch that is idle, or catches
     * up, has not stalled.
     */
    public boolean hasStalled(Duration lackingFor, MonotonicTime now) {
        return now.isAfter(at.plus(UNTIL_STALLED)) && lackingFor.compareTo(UNTIL_STALLED) > 0;
    }
}
