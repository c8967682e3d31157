package io.etcdaws.jobs;

import io.etcdaws.rules.backup.Backups;
import io.etcdaws.rules.backup.RecordingHealth;
import io.etcdaws.snapshot.Drill;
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
}
