package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.restore.rules.FileDeletionSeries;
import io.etcdaws.backup.rules.S3ObjectVersion;
import io.etcdaws.backup.store.S3Versions;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Follows a {@link FileDeletionSeries} back through the files of one directory. It lists samples, so a long series costs few requests.
 *
 * @param nameAt gives the text after which the files from a position on sort. A position is a revision or a second
 * @param counts selects the files that belong to the backup
 */
record DeletionSeriesTracer(
        S3Versions versions, String directory, LongFunction<String> nameAt, Predicate<S3ObjectVersion> counts) {
    private static final int SAMPLE = 100;

    /** When the series began that has hit the files at a position. The step doubles inside the series, and then halves towards its beginning. */
    Optional<Instant> began(Instant loss, long start, long firstStep) throws IOException {
        Optional<FileDeletionSeries> near = FileDeletionSeries.near(loss, sampleAt(start));
        if (near.isEmpty()) {
            return Optional.empty();
        }
        FileDeletionSeries series = near.get();
        long position = start;
        long step = firstStep;
        boolean hasOvershot = false;
        while (step > 0 && position > 0) {
            long earlier = Math.max(0, position - step);
            List<S3ObjectVersion> sample = sampleAt(earlier);
            series = series.extendedBy(sample);
            Optional<S3ObjectVersion> first =
                    sample.stream().filter(series::includes).findFirst();
            if (first.isEmpty()) {
                hasOvershot = true;
                step /= 2;
            } else if (first.get().name().equals(sample.getFirst().name())) {
                position = earlier;
                step = hasOvershot ? step : 2 * step;
            } else {
                break; // The series begins in this sample.
            }
        }
        return Optional.of(series.began());
    }

    private List<S3ObjectVersion> sampleAt(long position) throws IOException {
        return versions.firstAfter(directory, nameAt.apply(position), SAMPLE).stream()
                .filter(counts)
                .toList();
    }
}
