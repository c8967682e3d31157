package io.etcdaws.cli;

import io.etcdaws.model.Observation;
import io.etcdaws.snapshot.DirectoryStore;
import io.etcdaws.snapshot.S3Store;
import io.etcdaws.snapshot.SnapshotStore;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;

/** Opens the store that a location names. */
final class SnapshotStores {
    static final String LOCATIONS = "s3://bucket/prefix or file:///directory";

    private SnapshotStores() {}

    /** Parses a location; empty if it is invalid. */
    static Optional<URI> location(String text) {
        try {
            URI location = new URI(text);
            boolean ofBucket = "s3".equals(location.getScheme()) && location.getAuthority() != null;
            boolean ofDirectory = "file".equals(location.getScheme())
                    && location.getAuthority() == null
                    && location.getPath() != null;
            return ofBucket || ofDirectory ? Optional.of(location) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** The classes for S3 are only loaded if the store is in a bucket. */
    static SnapshotStore open(URI location, Settings settings, Observation seen, ActorSystem<?> system) {
        return location.getScheme().equals("file")
                ? new DirectoryStore(Path.of(location.getPath()))
                : new S3Store(
                        system,
                        settings.aws(),
                        location,
                        settings.aws().region().orElse(seen.self().region()),
                        settings.snapshots().endpoint());
    }
}
