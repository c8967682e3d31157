package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.GroupTagRules;
import io.etcdaws.membership.rules.SecondClusterRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.settings.ForcedStartRules;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The actions on this node's data and on its etcd. They run on another thread, and their results never fail. */
record LocalDataActions(ReconcilerPorts ports) {
    private static final Logger log = LoggerFactory.getLogger(LocalDataActions.class);

    /** Ends a one-shot run with this message. etcd may start even if the notes about its start cannot be written. */
    CompletionStage<ActionOutcome> allowStart(StartFacts facts, String message) {
        ActionOutcome done = new ActionOutcome.Last(new RunResult(ExitCode.DONE, message));
        return ports.onDisk(() -> {
                    accept(facts);
                    if (ForcedStartRules.endsNote(facts.nextStart())) {
                        ports.files().forget(StartNote.Kind.FORCED);
                    }
                    ports.files().allowStart();
                    return done;
                })
                .exceptionally(_ -> done);
    }

    /** Notes that the data which etcd serves has passed the guards, and does not wait for the write. */
    void acceptLater(StartFacts facts) {
        ports.blocking().execute(() -> accept(facts));
    }

    private void accept(StartFacts facts) {
        ports.files().claim(facts.instance().orElseThrow());
        if (facts.earlier().refusal().isPresent()) {
            ports.files().forget(StartNote.Kind.REFUSED);
        }
    }

    /** Stores the placements if they have changed, and does not wait for the write. Only periodic mode on a member stores them. */
    void storeIfChanged(CustomNamePlacements known, LocalFiles.Contents stored) {
        if (ports.isPeriodic()
                && ports.policy().role() == DecisionPolicy.Role.MEMBER
                && !known.equals(stored.placements())) {
            ports.blocking().execute(() -> ports.files().store(known));
        }
    }

    /** Stores and deletes the notes that these facts and this decision require. */
    CompletionStage<Void> updateNotes(StartFacts facts, Decision decision) {
        LocalFiles files = ports.files();
        List<Runnable> writes = new ArrayList<>();
        if (facts.seen().filter(ForcedStartRules::endsNote).isPresent()) {
            writes.add(() -> files.forget(StartNote.Kind.FORCED));
        } else {
            ForcedStartRules.toNote(facts)
                    .ifPresent(cluster -> writes.add(() ->
                            files.note(StartNote.Kind.FORCED, cluster, ForcedStartRules.placeIn(facts.nextStart()))));
        }
        if (facts.seen()
                .filter(seen -> GroupTagRules.endsFounding(seen, decision))
                .isPresent()) {
            writes.add(() -> files.forget(StartNote.Kind.FOUNDED));
        }
        SecondClusterRules.toNote(facts, decision)
                .ifPresent(cluster -> writes.add(() -> files.note(StartNote.Kind.REFUSED, cluster, "")));
        return writes.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> writes.forEach(Runnable::run), ports.blocking());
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
