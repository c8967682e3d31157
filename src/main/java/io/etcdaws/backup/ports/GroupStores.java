package io.etcdaws.backup.ports;

import io.etcdaws.backup.restore.rules.LostBackupFiles;
import io.etcdaws.backup.snapshot.BackupUrl;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.snapshot.LostFileSearch;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.platform.CommandFailedException;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.function.Consumer;

/** Gives access to the stores that have a group's backup. */
public interface GroupStores {
    /** Returns the group's snapshots, or empty if no location is configured. */
    Optional<SnapshotRepository> snapshots(Observation observation);

    /** Returns the group's snapshots as they are now, regardless of {@code --as-of}, or empty if no location is configured. */
    default Optional<SnapshotRepository> snapshotsForSaving(Observation observation) {
        return snapshots(observation);
    }

    /** Returns this node's {@code snapshot.location}, or empty if it is not set. */
    Optional<URI> configuredLocation();

    SnapshotStore store(URI location);

    /** Searches the bucket's versions for files of the backup that were deleted or overwritten. See {@link LostFileSearch#runPatiently}. */
    default Optional<SafetyCheckResult<LostBackupFiles>> searchLostFiles(
            GroupBackupLocation group, Consumer<String> operator) {
        return LostFileSearch.in(group).runPatiently(operator);
    }

    /** Returns the backup that a URL names. See {@link GroupBackupLocation#narrowedTo}. */
    default GroupBackupLocation groupAt(BackupUrl url) throws IOException, CommandFailedException {
        return url.group();
    }
}
