package io.etcdaws.backup.rules;

import java.time.Duration;

/** Decides when a new snapshot is better than more recorded changes. */
public final class ExtraSnapshotRules {
    /** Follows "because". */
    public static final String WHY_NOT_READ = "reading that many would slow etcd down";

    /** etcd reads all that a watch is behind ten times a second, under a lock that writes need. */
    private static final long MOST_TO_CATCH_UP = 100_000;

    private static final long MOST_BYTES_TO_CATCH_UP = 256L * 1024 * 1024;
    private static final long REVISIONS_IN_AN_ANSWER = 1000;

    /** etcd replays about 25,000 revisions a second, and has all of them in memory. */
    private static final long MOST_REVISIONS_TO_REPLAY = 250_000;

    private static final long MOST_BYTES_TO_REPLAY = 256L * 1024 * 1024;

    private static final Duration MOST_BEHIND = Duration.ofSeconds(30);

    private ExtraSnapshotRules() {}

    /** Whether reading so much history would slow the member down. */
    public static boolean isTooLongToCatchUp(long revisions, long bytes) {
        return revisions > MOST_TO_CATCH_UP || bytes > MOST_BYTES_TO_CATCH_UP;
    }

    /** Whether a watch that works is slower than the writes. A new one first gets the time to catch up. */
    public static boolean hasFallenBehind(Duration oldestUnread, Duration watching) {
        return oldestUnread.compareTo(MOST_BEHIND) > 0 && watching.compareTo(MOST_BEHIND) > 0;
    }

    /** Whether a watch gives up a history that proves larger than it was estimated. Its last answer costs etcd nothing more. */
    public static boolean endsCatchingUp(long bytesRead, long revisionsLeft) {
        return bytesRead > MOST_BYTES_TO_CATCH_UP && revisionsLeft > REVISIONS_IN_AN_ANSWER;
    }

    /** About how many bytes some of the revisions since a snapshot have, by how much the database has grown in all of them. */
    public static long bytesOf(long revisions, long sinceSnapshot, long growth) {
        return revisions > 0 && growth > 0
                ? (long) ((double) growth * revisions / Math.max(revisions, sinceSnapshot))
                : 0;
    }

    /** Whether so many changes since the last snapshot would make a restore slow. */
    public static boolean isTooLongToReplay(long revisions, long bytes) {
        return revisions > MOST_REVISIONS_TO_REPLAY || bytes > MOST_BYTES_TO_REPLAY;
    }

    /** About how many of the bytes since a snapshot follow a later one, which the recorder has noticed only now. */
    public static long bytesAfter(long bytes, long ofEarlier, long ofLater, long saved) {
        return ofEarlier < ofLater && ofLater < saved
                ? (long) ((double) bytes * (saved - ofLater) / (saved - ofEarlier))
                : 0;
    }

    /** The last revision of a gap that begins after {@code saved}. A snapshot that is newer ends it; otherwise the next one will. */
    public static long endOfGap(long saved, long ofNewestSnapshot, long ofMember) {
        return ofNewestSnapshot > saved ? ofNewestSnapshot : ofMember;
    }
}
