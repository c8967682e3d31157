package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.S3ObjectVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes a period near a known loss in which files were deleted or overwritten without a pause. A tool that empties a bucket begins with the
 * oldest files, which pruning might have deleted, too. Only the unbroken series shows that they belong to the loss.
 *
 * @param loss when a file that pruning never deletes was deleted or overwritten
 */
public record FileDeletionSeries(Instant loss, Instant began, Instant ended) {
    /** A longer pause ends a series. Pruning runs at most once a minute, even under the heaviest writes. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(20);

    /** Returns the first series among the files that belongs to the same incident as the loss, or empty if there is none. */
    public static Optional<FileDeletionSeries> near(Instant loss, List<S3ObjectVersion> files) {
        return endsNear(loss, files).min(Comparator.naturalOrder()).map(it -> new FileDeletionSeries(loss, it, it));
    }

    private static Stream<Instant> endsNear(Instant loss, List<S3ObjectVersion> files) {
        return files.stream()
                .flatMap(it -> it.ended().stream())
                .filter(it -> LostSnapshotDetector.isOneIncident(it, loss));
    }

    /** Returns this series extended to earlier times, as far as the files were deleted or overwritten without a pause. */
    public FileDeletionSeries extendedBy(List<S3ObjectVersion> files) {
        Instant first = endsNear(loss, files)
                .filter(began::isAfter)
                .sorted(Comparator.reverseOrder())
                .reduce(began, (later, earlier) -> earlier.plus(LONGEST_PAUSE).isBefore(later) ? later : earlier);
        return new FileDeletionSeries(loss, first, ended);
    }

    public boolean includes(S3ObjectVersion file) {
        return file.ended()
                .filter(it -> !it.isBefore(began) && !it.isAfter(ended.plus(LONGEST_PAUSE)))
                .isPresent();
    }
}
