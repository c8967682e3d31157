package io.etcdaws.backup.rules;

import io.etcdaws.model.time.MonotonicTime;
import java.util.OptionalLong;

/**
 * Asks for a snapshot outside the schedule.
 *
 * @param users is the version of the users and roles that a snapshot has if it begins after the request
 * @param urgent is true if the latest writes cannot be restored without the snapshot
 */
public record ExtraSnapshotRequest(MonotonicTime at, String because, OptionalLong users, boolean urgent) {}
