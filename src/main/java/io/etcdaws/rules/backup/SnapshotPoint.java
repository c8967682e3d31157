package io.etcdaws.rules.backup;

import io.etcdaws.model.SnapshotId;
import java.time.Instant;

/**
 * Where a snapshot is in its cluster's history.
 *
 * @param takenAt may be later than the time in its name
 * @param revision it has every change up to this one, and perhaps later ones
 */
public record SnapshotPoint(SnapshotId id, Instant takenAt, long revision) {}
