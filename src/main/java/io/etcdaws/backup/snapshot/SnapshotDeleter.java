package io.etcdaws.backup.snapshot;

import static io.etcdaws.backup.snapshot.SnapshotRepository.DATA;
import static io.etcdaws.backup.snapshot.SnapshotRepository.DESCRIPTION;
import static io.etcdaws.backup.snapshot.SnapshotRepository.NEWEST_FIRST;

import io.etcdaws.backup.rules.SnapshotRetention;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

record SnapshotDeleter(SnapshotRepository snapshots, SnapshotStore store, String prefix) {
    /** An interruption leaves at most this many files of data without a description, until the next pruning. */
    private static final int DELETED_AT_ONCE = 100;

    SnapshotDeleter(SnapshotRepository snapshots) {
        this(snapshots, snapshots.group().store(), snapshots.group().directory());
    }

    /** Returns the snapshots that are no longer needed, unless recorded changes build on them: see {@link BackupPruning}. */
    List<SnapshotId> unneeded(SnapshotCatalog catalog, Instant now) throws IOException {
        List<SnapshotId> kept = Stream.concat(
                        catalog.unreadable().stream().map(SnapshotCatalog.Unreadable::id),
                        snapshots.ids(
                                ending -> SnapshotRepository.isUnknown(ending) || SnapshotNameFiles.isName(ending)))
                .toList();
        return SnapshotRetention.unneeded(
                        catalog.revisions(), snapshots.ids(DATA::equals).toList(), kept, now)
                .stream()
                .sorted(NEWEST_FIRST)
                .toList();
    }

    /**
     * Deletes snapshots, and reports each one. If one cannot be deleted, for example because of a bucket policy, the method still deletes the others,
     * and fails at the end.
     */
    void delete(List<SnapshotId> unneeded, Consumer<SnapshotId> deleted) throws IOException {
        Optional<IOException> failure = Optional.empty();
        List<String> names = unneeded.isEmpty() ? List.of() : store.list(prefix, (_, _) -> {});
        Set<SnapshotId> marked = snapshots.marks().in(names);
        Set<SnapshotId> refuted = snapshots
                .ids(names, DrillNotes.FAILED::equals)
                .filter(snapshots.drillNotes()::mayBeRefuted)
                .collect(Collectors.toSet());
        for (int from = 0; from < unneeded.size(); from += DELETED_AT_ONCE) {
            List<SnapshotId> some = unneeded.subList(from, Math.min(unneeded.size(), from + DELETED_AT_ONCE));
            Set<String> gone = tryToDelete(some);
            for (SnapshotId id : some) {
                try {
                    delete(id, gone);
                    if (marked.contains(id)) {
                        store.delete(prefix + SuspectSnapshotMarkers.nameOf(id));
                    }
                    if (refuted.contains(id)) {
                        store.delete(prefix + id + DrillNotes.FAILED);
                    }
                    deleted.accept(id);
                } catch (IOException e) {
                    failure = Optional.of(e);
                }
            }
        }
        if (failure.isPresent()) {
            IOException last = failure.get();
            throw new IOException(
                    "cannot delete all snapshots that are no longer needed: " + FileErrors.describe(last),
                    last.getCause());
        }
    }

    /** Returns the files that were deleted. The data of a snapshot is only deleted after its description. */
    private Set<String> tryToDelete(List<SnapshotId> ids) {
        Set<String> gone = new HashSet<>(store.tryToDelete(
                ids.stream().map(id -> prefix + id + DESCRIPTION).toList()));
        gone.addAll(store.tryToDelete(ids.stream()
                .filter(id -> gone.contains(prefix + id + DESCRIPTION))
                .map(id -> prefix + id + DATA)
                .toList()));
        return gone;
    }

    private void delete(SnapshotId id, Set<String> gone) throws IOException {
        // The description goes first, because a snapshot without one no longer counts.
        for (String name : List.of(prefix + id + DESCRIPTION, prefix + id + DATA)) {
            if (!gone.contains(name)) {
                store.delete(name);
            }
        }
    }
}
