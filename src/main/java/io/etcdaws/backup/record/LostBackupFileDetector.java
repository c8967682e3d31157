package io.etcdaws.backup.record;

import io.etcdaws.backup.rules.RecordedRevisions;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** Notices that the store has lost a snapshot or changes, for example because a directory was unmounted for a while. Blocks. */
final class LostBackupFileDetector {
    private final SnapshotRepository snapshots;
    private final ChangeFileDirectory files;

    /** The snapshot from which the changes led on at the last check. */
    private Optional<Snapshot> base = Optional.empty();

    private long checked;

    LostBackupFileDetector(SnapshotRepository snapshots, ChangeFileDirectory files) {
        this.snapshots = snapshots;
        this.files = files;
    }

    /**
     * The first revision up to the saved one that a restore cannot reach; empty if all is well. It usually looks at one snapshot, and lists
     * only the files since the last check, if there are any.
     */
    OptionalLong firstLost(long saved) throws IOException {
        boolean asBefore = base.isPresent()
                && snapshots.readable(base.get().id()).isPresent()
                && snapshots.hasData(base.get().id())
                // From one revision earlier, so that the last file that was checked must still be there.
                && (saved == checked
                        || reachedFrom(Math.max(base.get().revision(), checked - 1), files::visitRecentAfter) >= saved);
        if (!asBefore) {
            Optional<SnapshotId> newest = snapshots.newest(files.cluster(), Instant.MAX);
            base = Optional.empty();
            Optional<Snapshot> found = newest.isEmpty() ? Optional.empty() : snapshots.find(newest.get());
            long reached = found.isEmpty() ? 0 : reachedFrom(found.get().revision(), files::visitAfter);
            if (reached < saved) {
                return OptionalLong.of(reached + 1);
            }
            base = found;
        }
        checked = saved;
        return OptionalLong.empty();
    }

    private static long reachedFrom(long revision, ChangeFileDirectory.Listing listing) throws IOException {
        RecordedRevisions recorded = new RecordedRevisions();
        listing.visitAfter(revision, file -> {
            recorded.add(file);
            return true;
        });
        return recorded.reachedFrom(revision);
    }
}
