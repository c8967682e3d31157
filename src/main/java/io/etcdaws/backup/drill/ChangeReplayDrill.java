package io.etcdaws.backup.drill;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.ReplayHashCheck;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotCatalog;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.files.LocalResourceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The part of a drill that replays recorded changes: those after the snapshot if they have a hash, and otherwise those that lead to it. A
 * snapshot that was just saved has none after it.
 */
record ChangeReplayDrill(ChangeReplayer replayer, BackupInventoryBuilder stored, DrillDirectory place, Path directory) {
    /**
     * Returns what was found, for people; empty if no changes were recorded. Fails if a file is damaged or missing, or the keys differ.
     *
     * @param file has the snapshot, and is used up
     * @throws RestoreDrill.Skipped if there are changes, but they cannot be replayed
     */
    Optional<String> around(Snapshot snapshot, Path file) throws IOException, RestoreDrill.Skipped {
        ClusterId cluster = snapshot.id().cluster();
        RestoreCandidate tested = BackupInventoryBuilder.candidateOf(snapshot);
        Optional<RestoreCandidate> next =
                stored.rankingAt(snapshot.revision(), cluster).nextSnapshot();
        Optional<RestoreCandidate> previous = stored.rankingAt(snapshot.revision() - 1, cluster).snapshots().stream()
                .findFirst();
        FetchedChanges after = fetch(tested, next);
        String notes = stored
                        .backup()
                        .changesOf(cluster)
                        .suspectBetween(previous.orElse(tested).version().revision(), after.revision())
                        .stream()
                        .map(mark -> ". Note that " + SnapshotProvenance.describeSuspect(mark))
                        .collect(Collectors.joining())
                + (next.isEmpty() && after.stop().isPresent()
                        ? ". Note that nothing after revision " + after.revision() + " can be restored: "
                                + after.stop().get().why()
                        : "");
        if (after.hash().isEmpty() && previous.isPresent()) {
            FetchedChanges before = fetch(previous.get(), Optional.of(tested));
            if (before.wereRecorded()) {
                Snapshot base = stored.snapshotOf(previous.get());
                Files.delete(file);
                requireRoom(base.size(), before, notes);
                return Optional.of(replay(base, stored.backup().fetch(base, file), before, notes));
            }
        }
        if (after.hash().isEmpty()) {
            requireNoUnreadBase(
                    snapshot.id(), previous.map(it -> it.version().at()).orElse(Instant.MIN));
        }
        if (!after.wereRecorded()) {
            return Optional.empty();
        }
        // The file has taken half of its room already.
        requireRoom(snapshot.size() / 2, after, notes);
        return Optional.of(replay(snapshot, file, after, notes));
    }

    /** The changes that lead to the snapshot may begin at one whose description cannot be read. */
    private void requireNoUnreadBase(SnapshotId id, Instant lastRead) throws IOException, RestoreDrill.Skipped {
        for (SnapshotCatalog.Unreadable other : stored.backup().catalog().unreadable()) {
            if (other.id().cluster().equals(id.cluster())
                    && other.id().at().isAfter(lastRead)
                    && other.id().at().isBefore(id.at())
                    && stored.backup().changesOf(id.cluster()).exist()) {
                throw new RestoreDrill.Skipped(
                        "the changes before snapshot " + id + " were not replayed, because etcd-aws " + other,
                        Fix.of(ProblemText.of(Rerun.after("correct that, and "))));
            }
        }
    }

    private FetchedChanges fetch(RestoreCandidate base, Optional<RestoreCandidate> next) throws IOException {
        PointInTime until = next.map(it -> PointInTime.of(it.version())).orElse(PointInTime.LATEST);
        FetchedChanges changes = stored.continued(base, until, next, directory).changes();
        Optional<FetchedChanges.Stop> damage = changes.stop().filter(FetchedChanges.Stop::recorded);
        if (damage.isPresent()) {
            Optional<RestoreCandidate> between = savedMeanwhile(base, next);
            if (between.isPresent()) {
                return fetch(base, between);
            }
            String finding = "the recorded changes end at revision " + changes.revision() + ", because "
                    + damage.get().why();
            throw damage.get()
                    .failure()
                    .map(unread -> new IOException(finding, unread.getCause()))
                    .orElseGet(() -> new RestoreDrill.WrongData(finding));
        }
        return changes;
    }

    /** The first recording begins at the newest snapshot, which may have been saved after this drill has read the catalog. */
    private Optional<RestoreCandidate> savedMeanwhile(RestoreCandidate base, Optional<RestoreCandidate> next)
            throws IOException {
        long limit = next.map(it -> it.version().revision()).orElse(Long.MAX_VALUE);
        return new BackupInventoryBuilder(new BackupReader(stored.backup().files()))
                .rankingAt(base.version().revision(), base.version().cluster().orElseThrow())
                .nextSnapshot()
                .filter(it -> it.version().revision() < limit);
    }

    private void requireRoom(long size, FetchedChanges changes, String notes) throws IOException {
        if (!place.hasRoomFor(size + 2 * changes.bytes())) {
            throw new LocalResourceException(
                    "the recorded changes were read, but " + place.directory() + " has no room to replay them" + notes);
        }
    }

    private String replay(Snapshot base, Path file, FetchedChanges changes, String notes) throws IOException {
        ChangeReplayer.Result result = replayer.onto(file, changes, directory.resolve("replay"));
        if (result.proof() == ReplayHashCheck.OTHER_KEYS) {
            throw new RestoreDrill.WrongData(new Problem(
                    "after a replay of the changes since " + base.point() + ", the keys differ from the recorded hash"
                            + notes,
                    Fix.of("find a member whose data differs", EtcdAwsCommand.DOCTOR)));
        }
        return result.describe(changes) + notes;
    }
}
