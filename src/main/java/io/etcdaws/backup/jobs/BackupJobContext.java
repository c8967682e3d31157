package io.etcdaws.backup.jobs;

import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.jobs.JobContext;
import java.time.Instant;

/** Holds what a job of the backup knows when it decides. The facts stay the same during the work that this context has begun. */
public record BackupJobContext(
        Observation seen, boolean fresh, MonotonicTime now, Instant wallClock, BackupFacts<Snapshot> facts)
        implements JobContext {
    public OwnDataAgreement agreement() {
        return facts.agreement(seen);
    }
}
