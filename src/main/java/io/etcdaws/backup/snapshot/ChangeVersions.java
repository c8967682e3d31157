package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.FileVersion;
import io.etcdaws.backup.store.S3Versions;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;

/** Reads the versions of the files of changes that follow one snapshot. There may be 250,000, so none are kept in memory. */
record ChangeVersions(StoredGroup group, S3Versions versions, Snapshot base) {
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
    record Fate(Optional<Instant> firstEnd, Optional<DataVersion> lastLost, Optional<DataVersion> last) {
        static final Fate NO_FILES = new Fate(Optional.empty(), Optional.empty(), Optional.empty());

        private Fate with(Optional<Instant> end, DataVersion change) {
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
    DataVersion reachAt(Instant time) throws IOException {
        AtomicReference<DataVersion> reach = new AtomicReference<>(base.version());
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
        return new DeletionTrace(
                        versions,
                        directory(),
                        revision -> ChangeFile.after(revision - 1),
                        it -> parse(it).isPresent())
                .began(loss, base.revision(), FIRST_STEP_REVISIONS);
    }

    /** The visitor returns whether the file was of use. */
    private void visit(BiPredicate<ChangeFile, FileVersion> visitor) throws IOException {
        AtomicInteger useless = new AtomicInteger();
        versions.visitOriginals(directory(), ChangeFile.after(base.revision()), version -> {
            if (parse(version).filter(file -> visitor.test(file, version)).isPresent()) {
                useless.set(0);
                return true;
            }
            return useless.incrementAndGet() < MOST_USELESS_IN_A_ROW;
        });
    }

    private String directory() {
        return ChangeFiles.directoryOf(group.directory()) + base.id().cluster() + "/";
    }

    private Optional<ChangeFile> parse(FileVersion version) {
        return ChangeFile.parse(version.name().substring(directory().length()));
    }

    private DataVersion endOf(ChangeFile file) {
        return new DataVersion(Optional.of(base.id().cluster()), file.last(), file.at());
    }
}
