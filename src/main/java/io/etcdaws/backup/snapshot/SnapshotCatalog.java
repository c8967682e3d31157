package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All snapshots of a group, the newest first. One that cannot be read does not hide the others.
 *
 * @param unlisted the clusters whose directory cannot be read
 */
public record SnapshotCatalog(
        List<Snapshot> readable,
        List<Unreadable> unreadable,
        Map<ClusterId, IOException> unlisted,
        BackupHistories histories) {
    /** A snapshot that is damaged, comes from a later version, or that the store does not hand out. */
    public record Unreadable(SnapshotId id, IOException failure) {
        @Override
        public String toString() {
            return FileErrors.describe(failure);
        }
    }

    public SnapshotCatalog {
        readable = List.copyOf(readable);
        unreadable = List.copyOf(unreadable);
        unlisted = Collections.unmodifiableMap(new LinkedHashMap<>(unlisted));
    }

    /** The name and the problem of each snapshot that cannot be read. */
    public Optional<IOException> problem() {
        List<IOException> failures = Stream.concat(
                        unreadable.stream().map(Unreadable::failure), unlisted.values().stream())
                .toList();
        String problems = failures.stream().map(FileErrors::describe).collect(Collectors.joining("; "));
        return failures.stream().findFirst().map(first -> new IOException(problems, first.getCause()));
    }

    /** The revision of each snapshot that counts as a backup: it is readable, and not suspect. */
    Map<SnapshotId, Long> revisions() {
        return readable.stream()
                .filter(it -> !it.isSuspect())
                .collect(Collectors.toMap(Snapshot::id, Snapshot::revision));
    }

    /** The clusters that have a readable snapshot, the latest first. */
    public List<ClusterId> clusters() {
        return readable.stream().map(it -> it.id().cluster()).distinct().toList();
    }
}
