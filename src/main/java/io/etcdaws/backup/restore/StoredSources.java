package io.etcdaws.backup.restore;

import io.etcdaws.backup.rules.restore.KnownData;
import io.etcdaws.backup.snapshot.Catalog;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.model.Shell;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The snapshots of a group, as a restore sees them.
 *
 * @param unreadable those whose description is missing or cannot be read, with the reason. Their data may still be intact
 * @param unlisted the clusters whose snapshots cannot be listed, with the reason
 */
record StoredSources(List<Source> readable, Map<SnapshotId, String> unreadable, Map<ClusterId, String> unlisted) {
    static StoredSources in(Snapshots snapshots) throws IOException {
        Map<SnapshotId, String> files = snapshots.dataFiles();
        Catalog catalog = snapshots.catalog();
        Map<SnapshotId, String> unreadable = new TreeMap<>(Comparator.comparing(SnapshotId::toString));
        files.keySet().forEach(id -> unreadable.put(id, "finds no description of snapshot " + id));
        catalog.readable().forEach(snapshot -> unreadable.remove(snapshot.id()));
        catalog.unreadable().forEach(it -> unreadable.put(it.id(), it.toString()));
        files.forEach((id, url) -> unreadable.computeIfPresent(
                id, (same, why) -> why + ". To try its data, run: etcd-aws snapshot restore " + Shell.quote(url)));
        Map<ClusterId, String> unlisted = new LinkedHashMap<>();
        catalog.unlisted().forEach((cluster, failure) -> unlisted.put(cluster, String.valueOf(failure.getMessage())));
        return new StoredSources(
                catalog.readable().stream()
                        .map(it -> Source.stored(it, snapshots))
                        .toList(),
                unreadable,
                unlisted);
    }

    KnownData known() {
        return new KnownData(readable.stream().map(Source::candidate).toList(), unreadable, unlisted, List.of());
    }
}
