package io.etcdaws.backup.rules;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * Which state of etcd's data a snapshot or a database holds.
 *
 * @param cluster whose data it is, if that is known
 * @param revision the last change in it
 * @param at when it was taken or last written
 */
public record DataStateVersion(Optional<ClusterId> cluster, long revision, Instant at) {
    /**
     * Whether it holds later changes. Data of the cluster that the group's tag names is newer than that of the
     * clusters that it replaced: a restore to an older point is deliberate. Revisions of different clusters say nothing
     * about each other.
     */
    public boolean isNewerThan(DataStateVersion other, Optional<ClusterTag> tag) {
        if (cluster.isPresent() && cluster.equals(other.cluster)) {
            return revision > other.revision;
        }
        int successors = successors(cluster, tag);
        int ofOther = successors(other.cluster, tag);
        return successors == ofOther ? at.isAfter(other.at) : successors < ofOther;
    }

    /** Whether a snapshot may hold later changes, if only its name can be read. */
    public boolean mayBeOlderThan(SnapshotId unreadable, Optional<ClusterTag> tag) {
        int successors = successors(cluster, tag);
        int ofOther = successors(Optional.of(unreadable.cluster()), tag);
        return successors == ofOther
                ? !unreadable.at().isBefore(at.truncatedTo(ChronoUnit.SECONDS))
                : ofOther < successors;
    }

    /** Whether the snapshots of a cluster may hold later changes, if nothing is known about them. */
    public boolean mayBeOlderThan(ClusterId unlisted, Optional<ClusterTag> tag) {
        return successors(Optional.of(unlisted), tag) <= successors(cluster, tag);
    }

    /** The cluster whose data a restore prefers: the present one, or else the one that came last. */
    public static Optional<ClusterId> newestCluster(Collection<DataStateVersion> versions, Optional<ClusterTag> tag) {
        return versions.stream()
                .min(Comparator.<DataStateVersion>comparingInt(it -> successors(it.cluster, tag))
                        .thenComparing(
                                Comparator.comparing(DataStateVersion::at).reversed()))
                .flatMap(DataStateVersion::cluster);
    }

    public boolean isOf(ClusterId id) {
        return cluster.equals(Optional.of(id));
    }

    /** Whether the tag names its cluster, as the present one or as one that was replaced. */
    public boolean isKnownTo(Optional<ClusterTag> tag) {
        return successors(cluster, tag) < Integer.MAX_VALUE;
    }

    /** How many clusters came after its own, as far as the tag knows; the largest number if it does not know it. */
    public int successorsIn(Optional<ClusterTag> tag) {
        return successors(cluster, tag);
    }

    private static int successors(Optional<ClusterId> cluster, Optional<ClusterTag> tag) {
        return tag.flatMap(it -> cluster.map(it::successorsOf)).orElse(Integer.MAX_VALUE);
    }
}
