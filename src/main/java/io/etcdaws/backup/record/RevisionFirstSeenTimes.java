package io.etcdaws.backup.record;

import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Remembers when this node first saw its member at each revision. These times date the changes that are
 * recorded late. The class is thread-safe.
 */
final class RevisionFirstSeenTimes {
    /** This many entries last for more than an hour. Later changes get the time at which they are recorded. */
    private static final int MOST = 2000;

    private final MonotonicClock clock;
    private final TreeMap<Long, MonotonicTime> byRevision = new TreeMap<>();

    RevisionFirstSeenTimes(MonotonicClock clock) {
        this.clock = clock;
    }

    synchronized void saw(long revision) {
        if (byRevision.size() < MOST) {
            byRevision.putIfAbsent(revision, clock.now());
        }
    }

    synchronized void forgetUpTo(long revision) {
        byRevision.headMap(revision, true).clear();
    }

    /** Returns the earliest time at which the revision is known to have existed. So a restore to a time never includes a later change. */
    synchronized MonotonicTime timeOf(long revision) {
        Map.Entry<Long, MonotonicTime> first = byRevision.ceilingEntry(revision);
        return first == null ? clock.now() : first.getValue();
    }

    /** Returns how long the member has had a later revision. */
    synchronized Duration since(long revision) {
        Map.Entry<Long, MonotonicTime> first = byRevision.higherEntry(revision);
        return first == null ? Duration.ZERO : first.getValue().until(clock.now());
    }
}
