package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides when a restore drill is due. */
public final class DrillSchedule {
    private static final Duration BETWEEN_DRILLS = Duration.ofDays(7);

    private DrillSchedule() {}

    /** The age of the snapshot that has last passed counts, because a recent drill of an old snapshot proves nothing about today's data. */
    public static boolean isDue(Optional<SnapshotId> drilled, Instant now) {
        return drilled.filter(last ->
                        !last.at().isAfter(now) && now.isBefore(last.at().plus(BETWEEN_DRILLS)))
                .isEmpty();
    }
}
