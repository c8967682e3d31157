package io.etcdaws.backup.rules;

import io.etcdaws.model.MonotonicTime;
import java.util.OptionalLong;

/**
 * A request for a snapshot outside the schedule.
 *
 * @param users a snapshot that begins after the request has this version of the users and roles
 * @param urgent whether the latest writes cannot be restored without the snapshot
 */
public record ExtraSnapshotRequest(MonotonicTime at, String because, OptionalLong users, boolean urgent) {}
