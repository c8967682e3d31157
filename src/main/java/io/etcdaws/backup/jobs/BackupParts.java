package io.etcdaws.backup.jobs;

import io.etcdaws.backup.rules.Backups;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.snapshot.Confirmer;
import io.etcdaws.backup.snapshot.Drill;
import io.etcdaws.membership.compare.Comparer;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.jobs.JobParts;
import java.util.Optional;

/** What the jobs of the backup need. */
public interface BackupParts extends JobParts {
    /** Receives the state of the backup, for the status and the metrics. It must be thread-safe, and must not block. */
    interface Reports {
        default void backups(Backups backups) {}

        /** The health is empty if no changes are recorded. */
        default void recording(Optional<RecordingHealth> health) {}
    }

    BackupStore store();

    Drill drill();

    Reports reports();

    default Confirmer confirmer(Observation seen) {
        return Confirmer.asking(new Comparer(client(), endpoints()), seen);
    }
}
