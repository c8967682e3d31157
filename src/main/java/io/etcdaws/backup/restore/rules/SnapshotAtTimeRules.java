package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Resolves a time in a cluster without recorded changes, where a time means the last snapshot before it. */
public final class SnapshotAtTimeRules {

    /** A snapshot may be read this long after its own time, which is taken first and rounded down. A larger difference shows a wrong clock. */
    private static final Duration TO_BEGIN = Duration.ofSeconds(3);

    /** Describes a snapshot that has no write from after {@code readBy}. A snapshot that is not usable only shows that its cluster still existed. */
    public record Saved(DataStateVersion version, Instant readBy, boolean usable) {

        private boolean isBefore(Instant time) {
            // Whoever gives the very time of a snapshot means that snapshot.
            Instant limit = version.at().equals(time) ? time.plus(TO_BEGIN) : time;
            return !version.at().isAfter(time) && !readBy.isAfter(limit);
        }
    }

    private SnapshotAtTimeRules() {}

    /**
     * Returns the moment of the last snapshot before the time. The result is empty if no snapshot is that old, or if the cluster of that time may
     * have recorded changes, because a gap in them is no reason to take older data.
     *
     * @param recordedSince when each cluster with recorded changes has saved the first of them
     */
    public static Optional<PointInTime> momentOf(
            Instant time, List<Saved> snapshots, Map<ClusterId, Instant> recordedSince) {
        List<DataStateVersion> before = snapshots.stream()
                .filter(it -> it.usable() && it.isBefore(time))
                .map(Saved::version)
                .toList();
        Set<DataStateVersion> later = snapshots.stream()
                .filter(it -> !it.isBefore(time))
                .map(Saved::version)
                .collect(Collectors.toSet());
        return DataStateVersion.newestCluster(before, Optional.empty())
                .filter(cluster -> !recordedSince.containsKey(cluster))
                .flatMap(cluster -> before.stream()
                        .filter(it -> it.isOf(cluster))
                        .max(Comparator.comparingLong(DataStateVersion::revision)
                                .thenComparing(DataStateVersion::at)))
                .filter(last -> later.stream().anyMatch(it -> showsSameCluster(it, last, time, recordedSince))
                        || !mayBeFollowedByRecording(last, later, recordedSince))
                .map(last -> new PointInTime(
                        Optional.of(time), OptionalLong.of(last.revision()), last.cluster(), later, Optional.empty()));
    }

    /**
     * Returns whether a snapshot that began after the time shows that no other cluster served then. If another cluster began to record changes
     * between the two snapshots, a clock was wrong.
     */
    private static boolean showsSameCluster(
            DataStateVersion later, DataStateVersion last, Instant time, Map<ClusterId, Instant> recordedSince) {
        return later.cluster().equals(last.cluster())
                && !later.at().isBefore(time)
                && recordedSince.values().stream().noneMatch(it -> it.isAfter(last.at()) && it.isBefore(later.at()));
    }

    /**
     * Returns whether a cluster with recorded changes may have followed the last snapshot. The time of its first changes comes from its recorder,
     * whose clock may be behind, so its later snapshots count, too.
     */
    private static boolean mayBeFollowedByRecording(
            DataStateVersion last, Set<DataStateVersion> later, Map<ClusterId, Instant> recordedSince) {
        return recordedSince.values().stream().anyMatch(last.at()::isBefore)
                || later.stream().flatMap(it -> it.cluster().stream()).anyMatch(recordedSince::containsKey);
    }
}
