package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.BackupOwnershipRules;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Hides the clusters in a group's directory that belong to another {@code group.cluster-tag}, as {@link BackupOwnershipRules} decides. It reads
 * the store only for a cluster that the group does not know, and only once. Thread-safe.
 */
public final class ForeignClusterFilter {
    private final SnapshotRepository all;
    private final BackupOwnershipRules owner;
    private final Map<ClusterId, String> keys = new ConcurrentHashMap<>();

    ForeignClusterFilter(SnapshotRepository all, BackupOwnershipRules owner) {
        this.all = all;
        this.owner = owner;
    }

    BackupOwnershipRules owner() {
        return owner;
    }

    String ownKey() {
        return owner.keys().own();
    }

    boolean isOwn(ClusterId cluster) {
        String key = keys.get(cluster);
        if (key == null) {
            key = owner.keyOf(cluster).or(() -> storedKeyOf(cluster)).orElse(ownKey());
            keys.put(cluster, key);
        }
        return key.equals(ownKey());
    }

    private Optional<String> storedKeyOf(ClusterId cluster) {
        try {
            return all.clusterTagOf(cluster);
        } catch (IOException _) {
            return Optional
                    .empty(); // The catalog reports the failure, or corrects the key. Restoring and pruning read it
            // first.
        }
    }

    /** Learns from descriptions, the newest first, what an earlier read has failed to find out. */
    void correctBy(List<Snapshot> readable) {
        readable.stream()
                .collect(Collectors.toMap(it -> it.id().cluster(), it -> it, (newer, _) -> newer))
                .forEach((cluster, newest) -> owner.keyOf(cluster)
                        .or(newest.provenance()::clusterTag)
                        .ifPresent(key -> keys.put(cluster, key)));
    }

    /** Names the clusters that it has hidden so far. */
    public Optional<String> remark() {
        List<String> hidden = keys.entrySet().stream()
                .filter(it -> !it.getValue().equals(ownKey()))
                .map(it -> it.getKey() + " (" + it.getValue() + ")")
                .sorted()
                .toList();
        return hidden.isEmpty()
                ? Optional.empty()
                : Optional.of("Clusters with another group.cluster-tag than " + ownKey()
                        + " have the same location, and their backups are left alone: " + String.join(", ", hidden));
    }

    /** Finds a cluster of the group that shares the location, and does not leave this backup alone. */
    public Optional<Problem> findUnsafeNeighbor() throws IOException {
        for (ClusterId neighbor : owner.neighbors()) {
            if (all.newestDescription(neighbor)
                    .filter(it -> it.provenance().clusterTag().isEmpty())
                    .isPresent()) {
                return Optional.of(owner.unsafeBeside(neighbor));
            }
        }
        return Optional.empty();
    }
}
