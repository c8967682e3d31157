package io.etcdaws.backup.store;

import io.etcdaws.platform.config.Settings;
import java.net.URI;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;

/** Opens the store that a location names. */
public final class SnapshotStoreFactory {

    private SnapshotStoreFactory() {}

    /** The classes for S3 are only loaded if the store is in a bucket. */
    public static SnapshotStore open(URI location, Settings settings, String likelyRegion, ActorSystem<?> system) {
        return open(location, settings, likelyRegion, system, DownloadResources.small());
    }

    /** The same, for a process that may use more for its downloads. */
    public static SnapshotStore open(
            URI location, Settings settings, String likelyRegion, ActorSystem<?> system, DownloadResources downloads) {
        return location.getScheme().equals("file")
                ? new DirectoryStore(Path.of(location.getPath()))
                : new S3Store(
                        system,
                        settings.aws().withProfile(settings.backup().snapshots().profile()),
                        location,
                        settings.aws().region().orElse(likelyRegion),
                        settings.backup().snapshots().endpoint(),
                        settings.backup().snapshots().encryption(),
                        downloads);
    }
}
