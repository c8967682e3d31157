package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.settings.ForcedStartRules;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The actions on this node's data and on its etcd. They run on another thread, and their results never fail. */
record LocalDataActions(ReconcilerPorts ports) {
    private static final Logger log = LoggerFactory.getLogger(LocalDataActions.class);

    /** Ends a one-shot run with this message. etcd may start even if the notes about its start cannot be written. */
    CompletionStage<ActionOutcome> allowStart(InstanceId instance, NextEtcdStart start, String message) {
        ActionOutcome done = new ActionOutcome.Last(new RunResult(ExitCode.DONE, message));
        return ports.onDisk(() -> {
                    ports.files().claim(instance);
                    if (ForcedStartRules.endsNote(start)) {
                        ports.files().forgetForcedStart();
                    }
                    ports.files().allowStart();
                    return done;
                })
                .exceptionally(failure -> done);
    }

    /** Notes beside the data that this instance uses it, and does not wait for the write. */
    void claim(InstanceId instance) {
        ports.blocking().execute(() -> ports.files().claim(instance));
    }

    /** Stores the placements if they have changed, and does not wait for the write. Only periodic mode on a member stores them. */
    void storeIfChanged(CustomNamePlacements known, LocalFiles.Contents stored) {
        if (ports.isPeriodic()
                && ports.policy().role() == DecisionPolicy.Role.MEMBER
                && !known.equals(stored.placements())) {
            ports.blocking().execute(() -> ports.files().store(known));
        }
    }

    /** Stores or deletes the note about {@code --force-new-cluster}, if an observation requires that. A plan changes nothing. */
    CompletionStage<Void> updateForcedStartNote(Observation seen) {
        if (ports.isPlan()) {
            return CompletableFuture.completedFuture(null);
        }
        return ForcedStartRules.endsNote(seen)
                ? CompletableFuture.runAsync(ports.files()::forgetForcedStart, ports.blocking())
                : noteForcedStart(StartFacts.of(seen));
    }

    CompletionStage<Void> noteForcedStart(StartFacts facts) {
        return ForcedStartRules.toNote(facts)
                .map(id -> CompletableFuture.runAsync(() -> ports.files().noteForcedStart(id), ports.blocking()))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    CompletionStage<ActionOutcome> setAside() {
        return ports.onDisk(ports.files()::setAside).handle((where, failure) -> {
            if (failure != null) {
                return ActionOutcome.failed(
                        ExitCode.PEERS_FILE,
                        "cannot set the old data on this node aside: " + FileErrors.describe(failure));
            }
            log.warn("moved the old data of this node to {}; delete it when you no longer need it", where);
            return ActionOutcome.goOn(Ending.DATA_SET_ASIDE, "old data set aside");
        });
    }

    CompletionStage<ActionOutcome> stopEtcd() {
        return ports.onDisk(this::endEtcd).handle((stopped, failure) -> {
            if (failure != null) {
                return notStopped("cannot stop the etcd on this node: " + FileErrors.describe(failure));
            }
            if (!stopped) {
                return notStopped("cannot find the process of the etcd on this node");
            }
            log.warn("stopped the etcd on this node; its next start decides about its data");
            return ActionOutcome.goOn(Ending.START_PENDING, "etcd stopped");
        });
    }

    private static ActionOutcome notStopped(String why) {
        Problem problem = new Problem(why, Fix.of("restart etcd", ExternalCommand.RESTART_ETCD.here()));
        return new ActionOutcome.Last(new RunResult(ExitCode.REFUSED, problem));
    }

    /**
     * Stops etcd, blocks, and returns whether no etcd runs any more. It first records a start of etcd. The next start then assumes that etcd has just
     * failed, waits for AWS and the peers, and learns why etcd must not run.
     */
    boolean endEtcd() throws IOException {
        ports.files().allowStart();
        return ports.files().endEtcd();
    }
}
