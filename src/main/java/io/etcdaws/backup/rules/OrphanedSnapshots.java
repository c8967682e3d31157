package io.etcdaws.backup.rules;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Snapshots whose data the group's cluster lacks, because the group was created again with the same name and location.
 *
 * @param best the one with the highest revision, so that an empty cluster in between hides nothing
 */
public record OrphanedSnapshots(SnapshotId best, long revision) {
    /** A cluster that has served for longer than a weekend is meant to be there. */
    private static final Duration NEW_FOR = Duration.ofDays(3);

    /**
     * Whether it is worth reading the descriptions. A tag that names a replaced cluster, or one that does not serve, shows that the group
     * knows its past.
     *
     * @param serving empty before a cluster forms
     */
    public static boolean mayExist(
            Collection<SnapshotId> all, Optional<ClusterId> serving, Optional<ClusterTag> tag, Instant now) {
        return tag.filter(it -> serving.isEmpty() || !it.replaced().isEmpty()).isEmpty()
                && all.stream().anyMatch(id -> !isOf(serving, id))
                && all.stream()
                        .noneMatch(
                                id -> isOf(serving, id) && id.at().plus(NEW_FOR).isBefore(now));
    }

    /** Empty if the serving cluster began at their revision or later, as it does after a restore. */
    public static Optional<OrphanedSnapshots> among(Map<SnapshotId, Long> revisions, Optional<ClusterId> serving) {
        long began = revisions.entrySet().stream()
                .filter(it -> isOf(serving, it.getKey()))
                .mapToLong(Map.Entry::getValue)
                .min()
                .orElse(1);
        return revisions.entrySet().stream()
                .filter(it -> !isOf(serving, it.getKey()) && it.getValue() > began)
                .map(it -> new OrphanedSnapshots(it.getKey(), it.getValue()))
                .max(Comparator.comparingLong(OrphanedSnapshots::revision)
                        .thenComparing(it -> it.best().at()));
    }

    private static boolean isOf(Optional<ClusterId> cluster, SnapshotId id) {
        return cluster.equals(Optional.of(id.cluster()));
    }

    public String finding() {
        return "the new cluster does not have the data of an earlier cluster of this group, whose snapshots are in the"
                + " location, such as " + best + " (revision " + revision + ")";
    }

    public String fix() {
        return "etcd-aws snapshot restore " + best
                + " --replace. If you want a new cluster, ignore this; it is reported" + " for " + NEW_FOR.toDays()
                + " days";
    }

    @Override
    public String toString() {
        return finding() + ". To fix: " + fix();
    }
}
