package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The snapshots of its cluster that a node has last seen in the store. The store's clock decides when the next one is due, so that all
 * nodes agree.
 *
 * @param at when the store was listed, on the monotonic clock
 * @param ahead how far the store's clock is ahead of this node's
 * @param sawNewAt when a listing last had a new snapshot, on the monotonic clock
 */
public record SnapshotListing(
        Optional<ClusterId> cluster,
        Instant at,
        Duration ahead,
        List<SnapshotId> ids,
        Optional<SnapshotPosition> newest,
        Instant sawNewAt) {
    public static final SnapshotListing NONE =
            new SnapshotListing(Optional.empty(), Instant.MIN, Duration.ZERO, List.of(), Optional.empty(), Instant.MAX);

    public SnapshotListing next(
            ClusterId of,
            Instant now,
            Duration storeAhead,
            List<SnapshotId> listed,
            Optional<SnapshotPosition> latest) {
        return new SnapshotListing(
                Optional.of(of),
                now,
                storeAhead,
                listed,
                latest,
                ids.containsAll(listed) && !equals(NONE) ? sawNewAt : now);
    }

    /** After a restore, the snapshots of the replaced cluster do not count. */
    public boolean isOf(ClusterId present) {
        return cluster.equals(Optional.of(present));
    }

    /** After snapshots were marked as suspect, or have vanished. */
    public SnapshotListing withoutNewest() {
        return new SnapshotListing(cluster, at, ahead, ids, Optional.empty(), sawNewAt);
    }

    /** Without a snapshot there is no backup at all, so no node waits for its turn, or for a round. */
    public boolean isUrgent(SnapshotSchedule turn) {
        return newest.isEmpty() && turn.eligible();
    }

    public boolean isDue(SnapshotSchedule turn, Duration interval, Instant wallClock, Instant now) {
        return isUrgent(turn)
                || (!isUpToDate(interval, wallClock) && turn.hasCome(wallClock.plus(ahead), interval))
                || turn.isOverdue(sinceNew(now), interval);
    }

    /** Whether it has the snapshot that was due last. */
    public boolean isUpToDate(Duration interval, Instant wallClock) {
        Instant due = SnapshotSchedule.lastDue(wallClock.plus(ahead), interval);
        return newest.filter(snapshot -> !snapshot.id().at().isBefore(due)).isPresent();
    }

    public Duration sinceNew(Instant now) {
        return now.isBefore(sawNewAt) ? Duration.ZERO : Duration.between(sawNewAt, now);
    }

    /** The time against which the newest snapshot's age counts. After a clock has stepped back, it is older than its name says. */
    public Instant storeTime(Instant wallClock, Instant now) {
        Instant byClock = wallClock.plus(ahead);
        return newest.map(it -> it.takenAt().plus(sinceNew(now)))
                .filter(byClock::isBefore)
                .orElse(byClock);
    }
}
