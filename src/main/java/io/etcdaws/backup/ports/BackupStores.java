package io.etcdaws.backup.ports;

import io.etcdaws.backup.snapshot.BackupUrl;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DownloadResources;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.backup.store.SnapshotStoreFactory;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.CommandFailedException;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Opens the stores of backups as the settings say. They share one fetch budget and one download cache. */
public sealed class BackupStores implements GroupStores permits BackupAccess {
    /** S3 is asked in this region if the node's region is unknown. It answers there with the region of any bucket. */
    private static final String FIRST_REGION = "us-east-1";

    private final ClusterAccess cluster;
    private final DownloadResources downloads;
    private final Consumer<Closeable> atEnd;
    private final Map<URI, SnapshotStore> stores = new HashMap<>();
    private boolean hasBegun;

    public BackupStores(ClusterAccess cluster, DownloadResources downloads, Consumer<Closeable> atEnd) {
        this.cluster = cluster;
        this.downloads = downloads;
        this.atEnd = atEnd;
    }

    @Override
    public GroupBackupLocation groupAt(BackupUrl url) throws IOException, CommandFailedException {
        return url.group().narrowedTo(cluster.settings().aws().group().clusterTagKey());
    }

    @Override
    public Optional<URI> configuredLocation() {
        return cluster.settings().backup().snapshots().location();
    }

    @Override
    public SnapshotStore store(URI location) {
        return presentStore(location);
    }

    @Override
    public Optional<SnapshotRepository> snapshotsForSaving(Observation seen) {
        return cluster.settings().backup().snapshots().location().map(location -> present(location, seen));
    }

    @Override
    public Optional<SnapshotRepository> snapshots(Observation seen) {
        return cluster.settings()
                .backup()
                .snapshots()
                .location()
                .map(location -> SnapshotRepository.of(store(location), seen));
    }

    /** Returns the group's snapshots as they are now, regardless of {@code --as-of}, for a command that writes. */
    public SnapshotRepository present(URI location, Observation seen) {
        return SnapshotRepository.of(presentStore(location), seen);
    }

    /** Returns the store as it is now, regardless of {@code --as-of}. Opening it requires no metadata and no group. */
    public SnapshotStore presentStore(URI location) {
        String region = cluster.lastSeen().map(seen -> seen.self().region()).orElse(FIRST_REGION);
        if (!hasBegun) {
            hasBegun = true;
            downloads.cache().begin();
            atEnd.accept(downloads.cache()::end);
        }
        return stores.computeIfAbsent(location, it -> {
            SnapshotStore opened =
                    SnapshotStoreFactory.open(it, cluster.settings(), region, cluster.system(), downloads);
            atEnd.accept(opened::close);
            return opened;
        });
    }
}
