package io.etcdaws.backup.drill;

import io.etcdaws.backup.Backup;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.replay.Replay;
import io.etcdaws.backup.restore.ReplayPlan;
import io.etcdaws.backup.rules.Provenance;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.rules.restore.ReplayProof;
import io.etcdaws.backup.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The part of a drill that replays recorded changes: those after the snapshot if they have a hash, and otherwise those that lead to it. A
 * snapshot that was just saved has none after it.
 */
record ReplayDrill(Replay replay, Backup backup, DrillPlace place, Path directory) {
    /** Returns what was found, for people; empty if no changes were recorded. Fails if a file is damaged or missing, or the keys differ. */
    Optional<String> around(Snapshot snapshot) throws IOException {
        List<Snapshot> ofCluster = backup.trusted(snapshot.id().cluster()).stream()
                .sorted(Comparator.comparingLong(Snapshot::revision))
                .toList();
        OptionalLong next = ofCluster.stream()
                .mapToLong(Snapshot::revision)
                .filter(it -> it > snapshot.revision())
                .findFirst();
        FetchedChanges after = fetch(snapshot, next);
        Optional<Snapshot> previous = ofCluster.stream()
                .filter(it -> it.revision() < snapshot.revision())
                .reduce((one, later) -> later);
        String notes = backup
                        .changesOf(snapshot.id().cluster())
                        .suspectBetween(previous.orElse(snapshot).revision(), after.revision())
                        .stream()
                        .map(mark -> ". Note that " + Provenance.describeSuspect(mark))
                        .collect(Collectors.joining())
                + after.stop()
                        .filter(gap -> next.isEmpty())
                        .map(gap -> ". Note that nothing after revision " + after.revision() + " can be restored: "
                                + gap.why())
                        .orElse("");
        if (after.hash().isEmpty() && previous.isPresent()) {
            FetchedChanges before = fetch(previous.get(), OptionalLong.of(snapshot.revision()));
            if (before.wereRecorded()) {
                return Optional.of(replay(previous.get(), before, notes));
            }
        }
        return after.wereRecorded() ? Optional.of(replay(snapshot, after, notes)) : Optional.empty();
    }

    private FetchedChanges fetch(Snapshot base, OptionalLong upTo) throws IOException {
        FetchedChanges changes = backup.fetchChanges(
                base.id().cluster(),
                base.revision(),
                new Moment(Optional.empty(), upTo),
                upTo.orElse(Long.MAX_VALUE),
                directory);
        Optional<FetchedChanges.Stop> damage = changes.stop().filter(FetchedChanges.Stop::recorded);
        if (damage.isPresent()) {
            throw new IOException("the recorded changes end at revision " + changes.revision() + ", because "
                    + damage.get().why());
        }
        return changes;
    }

    private String replay(Snapshot base, FetchedChanges changes, String notes) throws IOException {
        if (!place.hasRoomFor(base.size() + 2 * changes.bytes())) {
            return "The recorded changes were read, but " + place.directory() + " has no room to replay them" + notes;
        }
        Path file = backup.fetch(base, directory.resolve("base.db"));
        Replay.Result result = replay.onto(file, changes, directory.resolve("replay"));
        if (result.proof() == ReplayProof.OTHER_KEYS) {
            throw new IOException(
                    "after a replay of the changes since " + base.point() + ", the keys differ from the recorded hash."
                            + " To find a member whose data differs, run etcd-aws doctor" + notes);
        }
        return ReplayPlan.describe(result, changes) + notes;
    }
}
