package io.etcdaws.backup.restore.rules;

import java.time.Duration;
import java.time.Instant;

/**
 * Decides at which revision a restored cluster begins. It must be above every revision that was ever served, or clients that watch keep
 * stale data without an error.
 *
 * <p>The last revision of a lost cluster is not known, so the clock gives the floor: 50,000 for each second since 2026. etcd does not keep
 * up such a rate. Until 2089 the number has at most 14 digits, which is all that Lua's cjson keeps.
 */
public final class RevisionBumpRules {
    /** This margin is added to the highest known revision if the clock is behind that of an earlier restore. */
    private static final long MARGIN = 1_000_000_000;

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final long PER_MILLISECOND = 50;

    /** Releases up to 0.6.0 began at the microseconds since 1970, which have more digits than this. */
    static final long LARGEST_SHORT = 99_999_999_999_999L;

    private RevisionBumpRules() {}

    /** Returns whether a cluster with this revision began with a restore, and not at revision 1. */
    static boolean isRaised(long revision) {
        return revision >= MARGIN;
    }

    public static long of(Instant now, long highestKnown) {
        // After a restore by such a release, only its floor is above the clusters that have left no trace.
        long floor = highestKnown > LARGEST_SHORT
                ? now.toEpochMilli() * 1_000
                : MARGIN + Math.max(0, Duration.between(START, now).toMillis()) * PER_MILLISECOND;
        return floor > highestKnown ? floor : highestKnown + MARGIN;
    }
}
