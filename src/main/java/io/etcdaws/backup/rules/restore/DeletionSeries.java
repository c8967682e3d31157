package io.etcdaws.backup.rules.restore;

import io.etcdaws.backup.rules.FileVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Files that were deleted or overwritten without a pause, near the time of a known loss. A tool that empties a bucket begins with the oldest
 * files, which pruning might have deleted, too. Only the series shows that they belong to the loss.
 *
 * @param loss when a file ended that pruning never deletes
 */
public record DeletionSeries(Instant loss, Instant began, Instant ended) {
    /** Under the heaviest writes, pruning runs once a minute. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(20);

    /** The first series among some files that belongs to the same incident as a loss. */
    public static Optional<DeletionSeries> near(Instant loss, List<FileVersion> files) {
        return endsNear(loss, files).min(Comparator.naturalOrder()).map(it -> new DeletionSeries(loss, it, it));
    }

    private static Stream<Instant> endsNear(Instant loss, List<FileVersion> files) {
        return files.stream().flatMap(it -> it.ended().stream()).filter(it -> SnapshotLoss.isOneIncident(it, loss));
    }

    /** Extends it to earlier times, as far as these files allow. */
    public DeletionSeries extendedBy(List<FileVersion> files) {
        Instant first = endsNear(loss, files)
                .filter(began::isAfter)
                .sorted(Comparator.reverseOrder())
                .reduce(began, (later, earlier) -> earlier.plus(LONGEST_PAUSE).isBefore(later) ? later : earlier);
        return new DeletionSeries(loss, first, ended);
    }

    public boolean includes(FileVersion file) {
        return file.ended()
                .filter(it -> !it.isBefore(began) && !it.isAfter(ended.plus(LONGEST_PAUSE)))
                .isPresent();
    }
}
