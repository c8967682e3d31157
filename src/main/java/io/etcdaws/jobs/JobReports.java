package io.etcdaws.jobs;

import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.model.Agreement;
import io.etcdaws.model.Observation;
import io.etcdaws.rules.backup.Backups;
import io.etcdaws.rules.backup.RecordingHealth;
import io.etcdaws.rules.maintenance.Intervention;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;

/** Receives what the jobs have found and done, for the status, the metrics and the audit log. Thread-safe, and never blocks. */
@FunctionalInterface
public interface JobReports {
    default void backups(Backups backups) {}

    /** Empty if no changes are recorded. */
    default void recording(Optional<RecordingHealth> health) {}

    default void quota(OptionalLong bytes) {}

    default void agreement(Agreement agreement) {}

    void tried(Observation seen, Intervention intervention, ChangeOutcome outcome);

    /** Makes a call to etcd that blocks, and reports its outcome. */
    default void carryOut(Observation seen, Intervention intervention, Runnable call) {
        ChangeOutcome outcome = new ChangeOutcome.Changed(intervention.basis().members(), "etcd confirmed it");
        try {
            call.run();
        } catch (EtcdException e) {
            outcome = e.kind().nothingDone()
                    ? new ChangeOutcome.Refused(e.detail(), false)
                    : new ChangeOutcome.Uncertain(e.detail());
        } catch (CancellationException e) {
            outcome = new ChangeOutcome.Uncertain("the job was cancelled before etcd answered");
        }
        tried(seen, intervention, outcome);
    }
}
