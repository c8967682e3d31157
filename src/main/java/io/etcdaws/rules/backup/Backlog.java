package io.etcdaws.rules.backup;

/** Decides when a new snapshot is better than more recorded changes. */
public final class Backlog {
    /** etcd reads all that a watch is behind ten times a second, under a lock that writes need. */
    private static final long MOST_TO_CATCH_UP = 100_000;

    /** etcd replays about 25,000 revisions a second, and has all of them in memory. */
    private static final long MOST_REVISIONS_TO_REPLAY = 250_000;

    private static final long MOST_BYTES_TO_REPLAY = 256L * 1024 * 1024;

    private Backlog() {}

    /** Whether reading the history from a revision on would slow the member down. */
    public static boolean isTooLongToCatchUp(long saved, long ofMember) {
        return ofMember - saved > MOST_TO_CATCH_UP;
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
