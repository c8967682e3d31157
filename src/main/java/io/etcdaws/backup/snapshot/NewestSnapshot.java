package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.SnapshotPosition;
import java.io.IOException;
import java.util.Optional;

/**
 * The result of a search for the newest good snapshot.
 *
 * @param withheld the newest snapshot, if the store lists it but does not hand out its description. Unlike a damaged snapshot, it may be good
 */
public record NewestSnapshot(Optional<SnapshotPosition> readable, Optional<SnapshotCatalog.Unreadable> withheld) {
    /** Fails if the store withholds the newest snapshot. */
    public Optional<SnapshotPosition> exact() throws IOException {
        if (withheld.isPresent()) {
            throw withheld.get().failure();
        }
        return readable;
    }

    /** An older snapshot will do. The result is only empty if none is withheld. */
    Optional<SnapshotPosition> orOlder() throws IOException {
        return readable.isPresent() ? readable : exact();
    }
}
