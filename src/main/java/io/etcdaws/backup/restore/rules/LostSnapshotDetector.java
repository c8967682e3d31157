package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.S3ObjectVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Distinguishes a loss of snapshots from pruning. Pruning overwrites nothing, and keeps the newest snapshots and those of the last day. */
public final class LostSnapshotDetector {

    private static final Duration TOO_YOUNG_TO_PRUNE = Duration.ofHours(12);
    private static final Duration BETWEEN_INCIDENTS = Duration.ofHours(1);

    private LostSnapshotDetector() {}

    /**
     * Returns when the last series of losses began, or empty if pruning explains all deletions.
     *
     * @param files all versions of the descriptions and the data of a group's snapshots
     * @param saved when descriptions were written
     */
    public static Optional<Instant> began(List<S3ObjectVersion> files, List<Instant> saved) {
        List<Instant> times = saved.stream().distinct().sorted().toList();
        return files.stream()
                .flatMap(file -> file.ended().filter(end -> !mayBePruned(file, end, times)).stream())
                .sorted(Comparator.reverseOrder())
                .reduce((later, earlier) -> isOneIncident(earlier, later) ? earlier : later);
    }

    /** Returns whether two losses are so close in time that they count as one. */
    public static boolean isOneIncident(Instant one, Instant other) {
        return Duration.between(one, other).abs().compareTo(BETWEEN_INCIDENTS) < 0;
    }

    /** Returns whether pruning may have deleted the file. That requires two later descriptions, because the first may be the file's own. */
    private static boolean mayBePruned(S3ObjectVersion file, Instant end, List<Instant> saved) {
        return !file.overwritten()
                && file.written().plus(TOO_YOUNG_TO_PRUNE).isBefore(end)
                && saved.stream()
                        .filter(file.written()::isBefore)
                        .skip(1)
                        .findFirst()
                        .filter(second -> !second.isAfter(end))
                        .isPresent();
    }
}
