package io.etcdaws.backup.jobs;

import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.snapshot.HistoryKeeper;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.SnapshotConfirmer;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.datadir.RunningDatabase;
import io.etcdaws.platform.jobs.JobDependencies;
import java.util.Optional;

/** What the jobs of the backup need. */
public interface BackupJobDependencies extends JobDependencies {
    /** Receives the state of the backup, for the status and the metrics. It must be thread-safe, and must not block. */
    interface Reports {
        default void backups(BackupStatus backups) {}

        /** The health is empty if no changes are recorded. */
        default void recording(Optional<RecordingHealth> health) {}
    }

    LazySnapshotStore store();

    RestoreDrill drill();

    Reports reports();

    RunningDatabase database();

    default HistoryKeeper historyKeeper(SnapshotRepository snapshots, Observation seen) {
        return new HistoryKeeper(
                snapshots, seen, address -> client().changesOf(endpoints().apply(address)));
    }

    default SnapshotConfirmer confirmer(Observation seen) {
        return SnapshotConfirmer.asking(new MemberHashComparer(client(), endpoints()), seen);
    }
}
