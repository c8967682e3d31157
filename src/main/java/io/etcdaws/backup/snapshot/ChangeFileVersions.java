package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.S3ObjectVersion;
import io.etcdaws.backup.store.S3Versions;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;

/** Reads the versions of the files of changes that follow one snapshot. There may be 250,000, so none are kept in memory. */
record ChangeFileVersions(GroupBackupLocation group, S3Versions versions, Snapshot base) {
    /** The files of two recorders may overlap, so the first file that is of no use does not end a listing. */
    private static final int MOST_USELESS_IN_A_ROW = 500;

    private static final long FIRST_STEP_REVISIONS = 4096;

    /**
     * What became of the files that were written before a time.
     *
     * @param firstEnd when the first of them was deleted or overwritten
     * @param lastLost the last change in those that were
     * @param last the last change in all of them
     */
    record Fate(Optional<Instant> firstEnd, Optional<DataStateVersion> lastLost, Optional<DataStateVersion> last) {
        static final Fate NO_FILES = new Fate(Optional.empty(), Optional.empty(), Optional.empty());

        private Fate with(Optional<Instant> end, DataStateVersion change) {
            return new Fate(
                    firstEnd.filter(it -> end.filter(it::isAfter).isEmpty()).or(() -> end),
                    end.isPresent() ? Optional.of(change) : lastLost,
                    Optional.of(change));
        }
    }

    Fate writtenBefore(Instant time) throws IOException {
        AtomicReference<Fate> fate = new AtomicReference<>(Fate.NO_FILES);
        visit((file, version) -> {
            boolean counts = version.written().isBefore(time);
            if (counts) {
                fate.updateAndGet(it -> it.with(version.ended(), endOf(file)));
            }
            return counts;
        });
        return Objects.requireNonNull(fate.get());
    }

    /** How far the snapshot and the intact files of a time lead. */
    DataStateVersion reachAt(Instant time) throws IOException {
        AtomicReference<DataStateVersion> reach = new AtomicReference<>(base.version());
        visit((file, version) -> {
            boolean continues = version.existedAt(time)
                    && file.continues(Objects.requireNonNull(reach.get()).revision());
            if (continues) {
                reach.set(endOf(file));
            }
            return continues;
        });
        return Objects.requireNonNull(reach.get());
    }

    /** When the series of deletions began that has hit the changes before the snapshot. */
    Optional<Instant> deletionsBegan(Instant loss) throws IOException {
        return new DeletionSeriesTracer(
                        versions,
                        directory(),
                        revision -> ChangeFileName.after(revision - 1),
                        it -> parse(it).isPresent())
                .began(loss, base.revision(), FIRST_STEP_REVISIONS);
    }

    /** The visitor returns whether the file was of use. */
    private void visit(BiPredicate<ChangeFileName, S3ObjectVersion> visitor) throws IOException {
        AtomicInteger useless = new AtomicInteger();
        versions.visitOriginals(directory(), ChangeFileName.after(base.revision()), version -> {
            if (parse(version).filter(file -> visitor.test(file, version)).isPresent()) {
                useless.set(0);
                return true;
            }
            return useless.incrementAndGet() < MOST_USELESS_IN_A_ROW;
        });
    }

    private String directory() {
        return ChangeFileDirectory.directoryOf(group.directory()) + base.id().cluster() + "/";
    }

    private Optional<ChangeFileName> parse(S3ObjectVersion version) {
        return ChangeFileName.parse(version.name().substring(directory().length()));
    }

    private DataStateVersion endOf(ChangeFileName file) {
        return new DataStateVersion(Optional.of(base.id().cluster()), file.last(), file.at());
    }
}
