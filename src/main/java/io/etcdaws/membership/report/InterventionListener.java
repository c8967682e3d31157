package io.etcdaws.membership.report;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.etcd.EtcdException;
import java.util.concurrent.CancellationException;

/** Receives what jobs have done to the cluster, for the audit log and the page. It must be thread-safe, and must not block. */
public interface InterventionListener {
    void tried(Observation seen, Intervention intervention, ChangeOutcome outcome);

    /** Makes a blocking call to etcd, and reports its outcome to {@link #tried}. */
    default void carryOut(Observation seen, Intervention intervention, Runnable call) {
        ChangeOutcome outcome = new ChangeOutcome.Changed(intervention.members(), "etcd confirmed it");
        try {
            call.run();
        } catch (EtcdException e) {
            outcome = e.kind().nothingDone()
                    ? new ChangeOutcome.Refused(e.detail(), false)
                    : new ChangeOutcome.Uncertain(e.detail());
        } catch (CancellationException _) {
            outcome = new ChangeOutcome.Uncertain("the job was cancelled before etcd answered");
        }
        tried(seen, intervention, outcome);
    }
}
