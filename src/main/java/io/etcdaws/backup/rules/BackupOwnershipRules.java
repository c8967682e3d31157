package io.etcdaws.backup.rules;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whose backup a cluster's files are. Clusters that share a group and a location also share a directory, and each must use only
 * the files of its own {@code group.cluster-tag}.
 *
 * @param tag the group's tag with the own key
 * @param running the clusters on this node's ports and in its data directory
 */
public record BackupOwnershipRules(GroupRecord.TagKeys keys, Optional<ClusterTag> tag, Set<ClusterId> running) {
    public static BackupOwnershipRules of(Observation seen) {
        return new BackupOwnershipRules(
                seen.group().record().keys(),
                seen.tag(),
                Stream.concat(
                                seen.clusters().view().map(ClusterView::id).stream(),
                                seen.dataDirectory().cluster().stream())
                        .collect(Collectors.toSet()));
    }

    public static BackupOwnershipRules of(ScalingGroup group) {
        return new BackupOwnershipRules(group.record().keys(), group.clusterTag(), Set.of());
    }

    /** For a backup that is read without its group. */
    public static BackupOwnershipRules withKey(String key) {
        return new BackupOwnershipRules(new GroupRecord.TagKeys(key, Map.of()), Optional.empty(), Set.of());
    }

    /**
     * The key of the tag that a cluster belongs to. If the group does not show it, the cluster's newest snapshot decides. Without a key
     * there, the cluster counts as an own one.
     */
    public Optional<String> keyOf(ClusterId cluster) {
        if (running.contains(cluster) || tag.filter(it -> it.names(cluster)).isPresent()) {
            return Optional.of(keys.own());
        }
        // The other tags come first: with an earlier version, an operator may have "given up" the other cluster to
        // form this one.
        return keys.others().entrySet().stream()
                .filter(other -> knows(other.getValue(), cluster))
                .map(Map.Entry::getKey)
                .min(String::compareTo)
                .or(() -> tag.filter(it -> knows(it, cluster)).map(_ -> keys.own()));
    }

    private static boolean knows(ClusterTag tag, ClusterId cluster) {
        return tag.successorsOf(cluster) < Integer.MAX_VALUE;
    }

    /** The present clusters of the other tags. */
    public Set<ClusterId> neighbors() {
        return keys.others().values().stream()
                .map(other -> ClusterId.parseHex(other.cluster()))
                .filter(cluster -> !keyOf(cluster).equals(Optional.of(keys.own())))
                .collect(Collectors.toSet());
    }

    /** For a neighbor whose newest snapshot names no key. */
    public Problem unsafeBeside(ClusterId neighbor) {
        return new Problem(
                "cluster " + neighbor + " of the tag " + keyOf(neighbor).orElseThrow()
                        + " has the same snapshot.location, and an earlier version of etcd-aws saved its newest snapshot."
                        + " That version may prune or restore this cluster's backup",
                Fix.of("upgrade etcd-aws for that cluster, and save a snapshot of it."
                        + " Or give this cluster a snapshot.location of its own"));
    }
}
