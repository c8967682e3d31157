package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ChangeRetention;
import io.etcdaws.backup.rules.PrunedRevisions;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Finds and deletes the snapshots and recorded changes of a group that are no longer needed. Its methods block. */
public final class BackupPruning {
    public record Changes(String cluster, long files, long lastRevision) {
        @Override
        public String toString() {
            return ObservationText.count((int) files, "file") + " with the changes of " + cluster + " up to revision "
                    + lastRevision;
        }
    }

    private interface Action {
        void apply(ChangeFileDirectory files, List<ChangeFileName> some, Consumer<ChangeFileName> done)
                throws IOException;
    }

    private final SnapshotRepository snapshots;
    private final SnapshotCatalog catalog;
    private final Map<ClusterId, ChangeRetention> recorded = new LinkedHashMap<>();

    /** The version of the users in the snapshot with which each cluster's retention begins. No moment needs earlier users. */
    private final Map<ClusterId, Long> firstUsers = new LinkedHashMap<>();

    private final List<SnapshotId> unneeded;
    private PrunedRevisions pruned;

    /** Reads the descriptions, and deletes nothing yet. Any moment of the {@code retention} stays restorable. */
    public BackupPruning(SnapshotRepository snapshots, Duration retention, Instant now) throws IOException {
        this(snapshots, snapshots.catalog(), retention, now);
    }

    public BackupPruning(SnapshotRepository snapshots, SnapshotCatalog catalog, Duration retention, Instant now)
            throws IOException {
        this(snapshots, catalog, retention, now, PrunedRevisions.UNKNOWN);
    }

    /** Continues where the last regular pruning has {@linkplain #pruned ended}. */
    public BackupPruning(SnapshotRepository snapshots, Duration retention, Instant now, PrunedRevisions earlier)
            throws IOException {
        this(snapshots, snapshots.catalog(), retention, now, earlier);
    }

    private BackupPruning(
            SnapshotRepository snapshots,
            SnapshotCatalog catalog,
            Duration retention,
            Instant now,
            PrunedRevisions earlier)
            throws IOException {
        this.pruned = earlier.at(now);
        this.snapshots = snapshots;
        this.catalog = catalog;
        Set<SnapshotId> withData = snapshots.dataFiles();
        List<SnapshotPosition> points = catalog.readable().stream()
                .filter(it -> !it.isSuspect() && withData.contains(it.id()))
                .map(Snapshot::point)
                .toList();
        for (ClusterId cluster : catalog.clusters()) {
            ChangeRetention kept = ChangeRetention.of(cluster, points, retention, now);
            catalog.readable().stream()
                    .filter(it -> kept.neededAfter() > 0 && kept.snapshots().contains(it.id()))
                    .map(it -> it.usersVersion().orElse(0))
                    .min(Comparator.naturalOrder())
                    .filter(version -> !DatabaseStatus.neverHadUsers(version))
                    .ifPresent(version -> firstUsers.put(cluster, version));
            ChangeFileDirectory files = snapshots.changesOf(cluster);
            if (files.firstAfter(pruned.of(cluster)).isPresent() || (pruned.of(cluster) > 0 && files.exist())) {
                recorded.put(cluster, kept);
            }
        }
        List<SnapshotId> expired = new ArrayList<>(new SnapshotDeleter(snapshots).unneeded(catalog, now));
        recorded.values().forEach(it -> expired.removeAll(it.snapshots()));
        this.unneeded = List.copyOf(expired);
    }

    public PrunedRevisions pruned() {
        return pruned;
    }

    /** Returns the snapshots to delete, the newest first. */
    public List<SnapshotId> unneededSnapshots() {
        return unneeded;
    }

    public String describe(SnapshotId id) {
        return catalog.readable().stream()
                .filter(it -> it.id().equals(id))
                .findFirst()
                .map(it -> it.point().toString())
                .orElseGet(id::toString);
    }

    public List<Changes> unneededChanges() throws IOException {
        List<Changes> found = new ArrayList<>();
        for (ClusterId cluster : recorded.keySet()) {
            forUnneeded(cluster, (_, some, done) -> some.forEach(done), found::add, () -> {});
        }
        return found;
    }

    /** Returns why some snapshots cannot be read. Those snapshots are kept. */
    public Optional<IOException> problem() {
        return catalog.problem();
    }

    /** Deletes one snapshot if it is no longer needed, and returns whether it has done so. */
    public boolean deleteIfUnneeded(SnapshotId id) throws IOException {
        if (!unneeded.contains(id)) {
            return false;
        }
        new SnapshotDeleter(snapshots).delete(List.of(id), _ -> {});
        return true;
    }

    /** Deletes what is no longer needed, and tells what it was. Fails at the end if something could not be deleted or read. */
    public void delete(Consumer<SnapshotId> deleted, Consumer<Changes> deletedChanges) throws IOException {
        delete(deleted, deletedChanges, () -> {});
    }

    public void delete(Consumer<SnapshotId> deleted, Consumer<Changes> deletedChanges, Runnable deletedFile)
            throws IOException {
        Optional<IOException> failure = problem();
        for (ClusterId cluster : recorded.keySet()) {
            try {
                pruned = pruned.with(
                        cluster, forUnneeded(cluster, ChangeFileDirectory::delete, deletedChanges, deletedFile));
            } catch (IOException e) {
                failure = Optional.of(new IOException(
                        "cannot delete the changes that are no longer needed: " + FileErrors.describe(e),
                        e.getCause()));
            }
        }
        try {
            deleteOldUsers();
        } catch (IOException e) {
            failure = Optional.of(new IOException(
                    "cannot delete the users that are no longer needed: " + FileErrors.describe(e), e.getCause()));
        }
        new SnapshotDeleter(snapshots).delete(unneeded, deleted);
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private void deleteOldUsers() throws IOException {
        for (Map.Entry<ClusterId, Long> first : firstUsers.entrySet()) {
            snapshots.changesOf(first.getKey()).users().deleteBefore(first.getValue());
        }
    }

    /**
     * Applies the action to the unneeded files, the oldest first, so that an interruption leaves no hole. It stops at the first failure, so that a store
     * that refuses is not asked thousands of times. Returns a revision up to which the action has got all files.
     */
    private long forUnneeded(ClusterId cluster, Action action, Consumer<Changes> done, Runnable doneFile)
            throws IOException {
        ChangeRetention retention = Objects.requireNonNull(recorded.get(cluster));
        ChangeFileDirectory files = snapshots.changesOf(cluster);
        Sweep sweep = new Sweep(files, action, doneFile);
        AtomicLong passed = new AtomicLong(pruned.of(cluster));
        try {
            files.visitAfter(passed.get(), file -> {
                passed.set(file.last() - 1);
                sweep.releaseHeld();
                sweep.held = Optional.of(file).filter(it -> !retention.needs(it));
                return sweep.held.isPresent();
            });
            if (!retention.keepsLastFile()) {
                sweep.releaseHeld();
            }
            sweep.applyToReleased();
            return passed.get();
        } finally {
            if (sweep.count > 0) {
                done.accept(new Changes(cluster.toString(), sweep.count, sweep.lastRevision));
            }
        }
    }

    /** Collects files for one request. It holds each file back until it is known whether it is the last one. */
    private static final class Sweep {
        private final ChangeFileDirectory files;
        private final Action action;
        private final Runnable doneFile;
        private final List<ChangeFileName> released = new ArrayList<>();
        private Optional<ChangeFileName> held = Optional.empty();
        private long count;
        private long lastRevision;

        Sweep(ChangeFileDirectory files, Action action, Runnable doneFile) {
            this.files = files;
            this.action = action;
            this.doneFile = doneFile;
        }

        void releaseHeld() throws IOException {
            held.ifPresent(released::add);
            if (released.size() == SnapshotStore.DELETED_AT_ONCE) {
                applyToReleased();
            }
        }

        void applyToReleased() throws IOException {
            action.apply(files, released, file -> {
                count++;
                lastRevision = Math.max(lastRevision, file.last());
                doneFile.run();
            });
            released.clear();
        }
    }
}
