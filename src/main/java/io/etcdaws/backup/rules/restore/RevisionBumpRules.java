package io.etcdaws.backup.rules.restore;

import java.time.Instant;

/**
 * Decides at which revision a restored cluster begins. It must be above every revision that was ever served, or clients that watch keep
 * stale data without an error.
 *
 * <p>The last revision of a lost cluster is not known, so the clock gives the floor: the microseconds since 1970. No etcd makes a million
 * changes a second, and the number is still exact in JSON.
 */
public final class RevisionBumpRules {
    /** This margin is added to the highest known revision if the clock is behind that of an earlier restore. */
    private static final long MARGIN = 1_000_000_000;

    private RevisionBumpRules() {}

    /** Returns whether a cluster with this revision began with a restore, and not at revision 1. */
    static boolean isRaised(long revision) {
        return revision >= MARGIN;
    }

    public static long of(Instant now, long highestKnown) {
        long floor = now.toEpochMilli() * 1_000;
        return floor > highestKnown ? floor : highestKnown + MARGIN;
    }
}
