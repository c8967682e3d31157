package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Holds the snapshots of its cluster that a node has last seen in the store. The store's clock decides when the next one is due, so that all nodes
 * agree.
 *
 * @param ahead says how far the store's clock is ahead of this node's
 * @param withheld is a later snapshot than {@code newest} that the store does not hand out. It counts for the schedule, because another upload would
 *     not help
 * @param sawNewAt says when a listing last had a new snapshot
 * @param expiration is the store's last answer about a rule that deletes the backup
 */
public record SnapshotListing(
        Optional<ClusterId> cluster,
        MonotonicTime at,
        Duration ahead,
        List<SnapshotId> ids,
        Optional<SnapshotPosition> newest,
        Optional<Withheld> withheld,
        MonotonicTime sawNewAt,
        Optional<ExpirationRule> expiration) {
    public record Withheld(SnapshotId id, String why) {}

    public static final SnapshotListing NONE = new SnapshotListing(
            Optional.empty(),
            MonotonicTime.LONG_AGO,
            Duration.ZERO,
            List.of(),
            Optional.empty(),
            Optional.empty(),
            MonotonicTime.NEVER,
            Optional.empty());

    public SnapshotListing next(
            ClusterId of,
            MonotonicTime now,
            Duration storeAhead,
            List<SnapshotId> listed,
            Optional<SnapshotPosition> latest) {
        return new SnapshotListing(
                Optional.of(of),
                now,
                storeAhead,
                listed,
                latest,
                Optional.empty(),
                ids.containsAll(listed) && !equals(NONE) ? sawNewAt : now,
                expiration);
    }

    public SnapshotListing under(Optional<ExpirationRule> rule) {
        return new SnapshotListing(cluster, at, ahead, ids, newest, withheld, sawNewAt, rule);
    }

    /**
     * Adds a snapshot that the store does not hand out. A node that can read none still saves one of its own, because the store may only refuse the
     * older files, for example after a change of its KMS key.
     */
    public SnapshotListing withholding(Withheld snapshot, boolean hasSavedOne) {
        return newest.isPresent() || hasSavedOne
                ? new SnapshotListing(cluster, at, ahead, ids, newest, Optional.of(snapshot), sawNewAt, expiration)
                : this;
    }

    /** After a restore, the snapshots of the replaced cluster do not count. */
    public boolean isOf(ClusterId present) {
        return cluster.equals(Optional.of(present));
    }

    /** Drops the newest snapshot, because it may have been marked as suspect, or have vanished. */
    public SnapshotListing withoutNewest() {
        return new SnapshotListing(cluster, at, ahead, ids, Optional.empty(), withheld, sawNewAt, expiration);
    }

    /** Returns whether a snapshot is urgent: without one there is no backup at all, so no node waits for its turn, or for a round. */
    public boolean isUrgent(SnapshotSchedule turn) {
        return newest.isEmpty() && withheld.isEmpty() && turn.eligible();
    }

    public boolean isDue(SnapshotSchedule turn, Duration interval, Instant wallClock, MonotonicTime now) {
        return isUrgent(turn)
                || (!isUpToDate(interval, wallClock) && turn.hasCome(wallClock.plus(ahead), interval))
                || turn.isOverdue(sinceNew(now), interval);
    }

    /** Returns whether the listing has the snapshot that was due last. */
    public boolean isUpToDate(Duration interval, Instant wallClock) {
        Instant due = SnapshotSchedule.lastDue(wallClock.plus(ahead), interval);
        return withheld.map(Withheld::id)
                .or(() -> newest.map(SnapshotPosition::id))
                .filter(id -> !id.at().isBefore(due))
                .isPresent();
    }

    public Duration sinceNew(MonotonicTime now) {
        return now.isBefore(sawNewAt) ? Duration.ZERO : sawNewAt.until(now);
    }

    /** Returns the time up to which the age of the newest snapshot counts. After a clock has stepped back, the snapshot is older than its name says. */
    public Instant storeTime(Instant wallClock, MonotonicTime now) {
        Instant byClock = wallClock.plus(ahead);
        return newest.map(it -> it.takenAt().plus(sinceNew(now)))
                .filter(byClock::isBefore)
                .orElse(byClock);
    }
}
