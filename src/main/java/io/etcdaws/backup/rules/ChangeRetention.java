package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a cluster with recorded changes keeps, so that any moment of {@code changes.retention} can be restored. Time is counted as in
 * {@link SnapshotRetention}.
 *
 * @param snapshots those of that time, and the last one before it
 * @param neededAfter the revision that the first of them has; 0 while nothing has expired
 * @param replaced whether a later cluster has replaced this one for good
 */
public record ChangeRetention(Set<SnapshotId> snapshots, long neededAfter, boolean replaced) {
    /** Decides by the readable snapshots of all clusters of the group. Those from the future do not count. */
    public static ChangeRetention of(ClusterId cluster, List<SnapshotPosition> all, Duration retention, Instant now) {
        List<SnapshotPosition> past =
                all.stream().filter(it -> !it.id().at().isAfter(now)).toList();
        List<SnapshotPosition> own =
                past.stream().filter(it -> it.id().cluster().equals(cluster)).toList();
        if (own.isEmpty()) {
            return new ChangeRetention(Set.of(), 0, false);
        }
        Instant end = SnapshotRetention.countedFrom(ids(own), ids(past));
        Instant begin = end.minus(retention);
        // By revision, because a member that was cut off may save later snapshots of older data.
        Optional<SnapshotPosition> first = own.stream()
                .filter(it -> !it.takenAt().isAfter(begin))
                .max(Comparator.comparingLong(SnapshotPosition::revision).thenComparing(SnapshotPosition::takenAt));
        List<SnapshotPosition> kept = own.stream()
                .filter(it -> it.takenAt().isAfter(begin) || first.equals(Optional.of(it)))
                .toList();
        return new ChangeRetention(
                Set.copyOf(ids(kept)),
                first.map(SnapshotPosition::revision).orElse(0L),
                own.stream().allMatch(it -> it.id().at().isBefore(end)));
    }

    private static List<SnapshotId> ids(List<SnapshotPosition> snapshots) {
        return snapshots.stream().map(SnapshotPosition::id).toList();
    }

    /** Whether a file has a change that a restore may need. Then so have all that follow it. */
    public boolean needs(ChangeFileName file) {
        return file.last() > neededAfter;
    }

    /** Whether the last file stays in any case. Without it, an idle cluster would look like one that records nothing. */
    public boolean keepsLastFile() {
        return !replaced;
    }
}
