package io.etcdaws.undo;

import io.etcdaws.changes.FetchedChanges;
import io.etcdaws.os.Retry;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.rules.backup.ChangeFile;
import io.etcdaws.rules.backup.Moment;
import io.etcdaws.snapshot.Snapshot;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the revision that etcd had at a time. etcd knows no times, so they come from the backup. It never guesses.
 *
 * @param patience how long it waits for the recorder to save the latest changes
 */
public record Dating(Optional<Backup> backup, Scratch scratch, Duration patience, Consumer<String> progress) {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** etcd had reached this revision by that time. */
    private record Known(long revision, Instant at) {}

    /** The present revision was read after that time. */
    public long revisionAt(Instant time, long present) throws IOException, CommandFailed {
        Backup from = backup.orElseThrow(() -> new CommandFailed(
                ExitCode.CONFIGURATION,
                "--at requires recorded changes, because etcd knows no times, but " + Backup.NO_LOCATION
                        + ". Find the revision with etcd-aws history, and use --revision"));
        ChangePortions changes = new ChangePortions(from.changes(), scratch);
        List<Snapshot> snapshots = from.snapshots();
        Retry retry = Retry.within(patience, PAUSE);
        for (boolean first = true; ; first = false) {
            ChangePortions.Around around = changes.around(time);
            Optional<Known> known = lastKnown(time, around.before(), snapshots);
            if (around.after().isPresent()) {
                return findIn(around.after().get(), time, known, from);
            }
            if (known.isEmpty() && !snapshots.isEmpty()) {
                throw unknown(time, from.whyNothingEarlier(), known);
            }
            if (known.filter(it -> it.revision() >= present).isPresent()) {
                return present;
            }
            if (first && !patience.isZero()) {
                progress.accept("waiting until the latest changes are recorded");
            }
            if (!retry.pause()) {
                throw unknown(
                        time,
                        known.isEmpty()
                                ? from.whyNothingEarlier()
                                : "the latest changes are not recorded; etcd-aws doctor says why",
                        known);
            }
        }
    }

    private static Optional<Known> lastKnown(Instant time, Optional<ChangeFile> before, List<Snapshot> snapshots) {
        return Stream.concat(
                        before.stream().map(it -> new Known(it.last(), it.at())),
                        snapshots.stream().map(it -> new Known(it.revision(), it.takenAt())))
                .filter(it -> !it.at().isAfter(time))
                .max(Comparator.comparingLong(Known::revision));
    }

    /** The file is the first one that ends after the time. */
    private long findIn(ChangeFile file, Instant time, Optional<Known> known, Backup from)
            throws IOException, CommandFailed {
        if (file.gap()) {
            String why = "revisions " + file.first() + " to " + file.last() + " were not recorded, because "
                    + from.changes().reasonOf(file);
            throw unknown(time, known.isEmpty() ? from.whyNothingEarlier() : why, known);
        }
        FetchedChanges fetched = new ChangePortions(from.changes(), scratch).fetch(file.first() - 1, Moment.at(time));
        if (fetched.stop().isPresent()) {
            throw unknown(time, fetched.stop().get().why(), known);
        }
        // Before the file's first change, it must be known that the revision before it was reached.
        if (fetched.revision() >= file.first()
                || known.filter(it -> it.revision() >= fetched.revision()).isPresent()) {
            return fetched.revision();
        }
        throw unknown(
                time,
                known.isEmpty() ? from.whyNothingEarlier() : "the changes of that time are not in " + from.changes(),
                known);
    }

    private static CommandFailed unknown(Instant time, String why, Optional<Known> known) {
        return new CommandFailed(
                ExitCode.REFUSED,
                "cannot tell which revision etcd had at " + time + ": " + why
                        + known.map(it -> ". The last known moment before is " + it.at() + "; for that, use --revision "
                                        + it.revision())
                                .orElse(""));
    }
}
