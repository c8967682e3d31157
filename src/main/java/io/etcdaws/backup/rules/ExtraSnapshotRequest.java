package io.etcdaws.backup.rules;

import io.etcdaws.model.time.MonotonicTime;

/**
 * Asks for a snapshot outside the schedule.
 *
 * @param urgent is true if the latest writes cannot be restored without the snapshot
 */
public record ExtraSnapshotRequest(MonotonicTime at, String because, boolean urgent) {}
