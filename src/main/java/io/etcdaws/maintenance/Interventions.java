package io.etcdaws.maintenance;

import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.model.Observation;
import io.etcdaws.rules.maintenance.Intervention;

/** Receives what the actors beside the rounds have tried. Thread-safe. */
@FunctionalInterface
public interface Interventions {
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
        }
        tried(seen, intervention, outcome);
    }
}
