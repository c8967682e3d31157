package io.etcdaws.backup.record;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.TreeMap;

/**
 * Remembers when this node first saw its member at each revision, on the monotonic clock. These times date the changes that are
 * recorded late. The class is thread-safe.
 */
final class RevisionFirstSeenTimes {
    /** This is enough for more than an hour. Later changes get the time at which they are recorded. */
    private static final int MOST = 2000;

    private final InstantSource monotonic;
    private final TreeMap<Long, Instant> byRevision = new TreeMap<>();

    RevisionFirstSeenTimes(InstantSource monotonic) {
        this.monotonic = monotonic;
    }

    synchronized void saw(long revision) {
        if (byRevision.size() < MOST) {
            byRevision.putIfAbsent(revision, monotonic.instant());
        }
    }

    synchronized void forgetUpTo(long revision) {
        byRevision.headMap(revision, true).clear();
    }

    /** Returns the earliest time at which the revision is known to have existed. So a restore to a time never includes a later change. */
    synchronized Instant timeOf(long revision) {
        Map.Entry<Long, Instant> first = byRevision.ceilingEntry(revision);
        return first == null ? monotonic.instant() : first.getValue();
    }

    /** Returns how long the member has had a later revision. */
    synchronized Duration since(long revision) {
        Map.Entry<Long, Instant> first = byRevision.higherEntry(revision);
        return first == null ? Duration.ZERO : Duration.between(first.getValue(), monotonic.instant());
    }
}
