package io.etcdaws.backup.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.backup.rules.FailedDrill;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * The results of each {@link RestoreDrill}, for all nodes. {@code GROUP/CLUSTER/TIME.drilled} names the snapshot that has last passed.
 * If a drill has failed since, {@code GROUP/CLUSTER/TIME.failed} says why.
 */
public final class DrillNotes {
    static final String DRILLED = ".drilled";
    static final String FAILED = ".failed";
    private static final String ENDED_AT = "\nended at ";

    private final SnapshotRepository snapshots;
    private final SnapshotStore store;
    private final String prefix;

    DrillNotes(SnapshotRepository snapshots, SnapshotStore store, String prefix) {
        this.snapshots = snapshots;
        this.store = store;
        this.prefix = prefix;
    }

    /** The snapshot that was last proven to be good by a drill. */
    public Optional<SnapshotId> lastDrilled() throws IOException {
        return snapshots.ids(DRILLED::equals).findFirst();
    }

    /** When a snapshot has passed its drill. Without a readable time in the note, it is the time of the snapshot, which is earlier. */
    public Instant drilledAt(SnapshotId id) {
        try (InputStream note = store.open(prefix + id + DRILLED)) {
            String[] parts = new String(note.readNBytes(SnapshotRepository.LARGEST_DESCRIPTION_BYTES), UTF_8)
                    .split(ENDED_AT, -1);
            return Instant.parse(parts[parts.length - 1].strip());
        } catch (IOException | DateTimeParseException _) {
            return snapshots.readable(id).map(Snapshot::takenAt).orElse(id.at());
        }
    }

    /** Why the last drill failed; empty if it did not. */
    public Optional<String> failedDrill() throws IOException {
        Optional<SnapshotId> good = lastDrilled();
        Optional<SnapshotId> failed = snapshots
                .ids(FAILED::equals)
                .filter(id -> good.filter(it -> !it.at().isBefore(id.at())).isEmpty())
                .findFirst();
        if (failed.isEmpty()) {
            return Optional.empty();
        }
        try (InputStream reason = store.open(prefix + failed.get() + FAILED)) {
            return Optional.of(failed.get() + ": "
                    + new String(reason.readNBytes(SnapshotRepository.LARGEST_DESCRIPTION_BYTES), UTF_8).strip());
        } catch (NoSuchFileException _) {
            return Optional.empty(); // another node has just repeated it
        }
    }

    /**
     * Restores a snapshot in a drill, and notes the result for all nodes.
     *
     * @return what was found, for people
     */
    public String drill(Snapshot snapshot, RestoreDrill drill, Observation seen)
            throws IOException, RestoreDrill.Skipped {
        try {
            String report = drill.run(snapshots, snapshot, seen);
            note(
                    snapshot.id(),
                    DRILLED,
                    report + ENDED_AT + Threads.wallClock().truncatedTo(ChronoUnit.SECONDS),
                    List.of(DRILLED, FAILED));
            return report;
        } catch (IOException | RuntimeException e) {
            try {
                if (!Threads.isCancelled() && RestoreDrill.blamesBackup(e)) {
                    note(snapshot.id(), FAILED, String.valueOf(e.getMessage()), List.of(FAILED));
                }
            } catch (IOException unnoted) {
                e.addSuppressed(unnoted);
            }
            throw e;
        }
    }

    /** Why the last drill of this snapshot has failed; empty if it has no such note. */
    Optional<FailedDrill> failureOf(SnapshotId id) throws IOException {
        return failureIn(store, prefix + id);
    }

    static Optional<FailedDrill> failureIn(SnapshotStore store, String snapshot) throws IOException {
        try (InputStream note = store.open(snapshot + FAILED)) {
            return Optional.of(
                    FailedDrill.in(new String(note.readNBytes(SnapshotRepository.LARGEST_DESCRIPTION_BYTES), UTF_8)));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new IOException(
                    "cannot read " + store + "/" + snapshot + FAILED + ", which says why a drill has failed: "
                            + FileErrors.describe(e),
                    e.getCause());
        }
    }

    /** Whether a drill has found other keys in this snapshot. A note that cannot be read may say so. */
    public boolean mayBeRefuted(SnapshotId id) {
        try {
            return failureOf(id).filter(FailedDrill::refutes).isPresent();
        } catch (IOException _) {
            return true;
        }
    }

    /** A note that makes its snapshot suspect is only replaced if that same snapshot passes. */
    private void note(SnapshotId id, String kind, String text, List<String> replaced) throws IOException {
        if (!store.writeText(prefix + id + kind, text + "\n")
                && (kind.equals(DRILLED) || (FailedDrill.in(text).refutes() && !mayBeRefuted(id)))) {
            // A store replaces no file. A failure between these two calls only makes the next drill come early.
            deleteNote(prefix + id + kind);
            store.writeText(prefix + id + kind, text + "\n");
        }
        for (String ending : replaced) {
            for (SnapshotId old : snapshots.ids(ending::equals).toList()) {
                if (old.equals(id) ? !ending.equals(kind) : !(ending.equals(FAILED) && mayBeRefuted(old))) {
                    deleteNote(prefix + old + ending);
                }
            }
        }
    }

    private void deleteNote(String name) {
        try {
            store.delete(name);
        } catch (IOException _) {
            // prune reports a store that refuses to delete.
        }
    }
}
