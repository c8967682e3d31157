package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.SnapshotId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Where a snapshot is in its cluster's history.
 *
 * @param takenAt may be later than the time in its name
 * @param revision it has every change up to this one, and perhaps later ones
 */
public record SnapshotPosition(SnapshotId id, Instant takenAt, long revision) {
    /** For people, who would otherwise go by the time in the name. */
    @Override
    public String toString() {
        return id + " (taken at " + takenAt.truncatedTo(ChronoUnit.SECONDS) + ")";
    }
}
