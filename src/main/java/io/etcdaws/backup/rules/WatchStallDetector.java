package io.etcdaws.backup.rules;

import io.etcdaws.model.MonotonicTime;
import java.time.Duration;

/**
 * Decides whether a watch has stalled, so that it must be begun again.
 *
 * @param changes how many it has sent. Revisions would not do, because a large one may take long
 * @param at when that was noticed, or when the watch began
 */
public record WatchStallDetector(long changes, MonotonicTime at) {
    private static final Duration UNTIL_STALLED = Duration.ofSeconds(20);

    /** The progress once the watch has sent so many changes. */
    public WatchStallDetector reaching(long received, MonotonicTime now) {
        return received == changes ? this : new WatchStallDetector(received, now);
    }

    /**
     * Whether the watch has long lacked changes, and sends none. One that is idle, or catches up, has not stalled.
     *
     * @param lackingFor how long the member has had a later revision
     */
    public boolean hasStalled(Duration lackingFor, MonotonicTime now) {
        return now.isAfter(at.plus(UNTIL_STALLED)) && lackingFor.compareTo(UNTIL_STALLED) > 0;
    }
}
