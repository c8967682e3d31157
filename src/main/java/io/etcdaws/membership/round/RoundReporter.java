package io.etcdaws.membership.round;

import io.etcdaws.membership.round.Knowledge.Decided;
import io.etcdaws.membership.rules.Conditions;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.jobs.OpenConditions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells the log, the open conditions and the {@link RoundListener} about each round. */
final class RoundReporter {
    private final Environment environment;
    private final Narrator narrator;
    private final OpenConditions conditions;
    private final RoundListener listener;
    private final Instant endOfRun;

    RoundReporter(Environment environment, Narrator narrator, OpenConditions conditions, RoundListener listener) {
        this.environment = environment;
        this.narrator = narrator;
        this.conditions = conditions;
        this.listener = listener;
        this.endOfRun = environment.now().plus(environment.settings().timeout());
    }

    /** Begins the next round. */
    Knowledge begin(Knowledge known) {
        Instant now = environment.now();
        listener.began(now);
        return known.inNextRound(now);
    }

    /** Returns the conditions that need attention, including those of this node's files. */
    List<Condition> observed(Observation seen, LocalFiles.Contents files) {
        narrator.logObservation(seen);
        List<Condition> found = new ArrayList<>(Conditions.of(seen, environment.policy()));
        files.expiring().ifPresent(found::add);
        conditions.set(OpenConditions.OF_ROUNDS, found);
        return List.copyOf(found);
    }

    void decided(Decision decision) {
        Duration left = Duration.between(environment.now(), endOfRun);
        narrator.logDecision(
                decision, environment.now(), environment.isPeriodic() ? Optional.empty() : Optional.of(left));
    }

    void decided(OwnDataEvidence.Start start) {
        if (start.evidence().group().isEmpty()) {
            narrator.logObstacle(
                    "AWS has not described the group, so this node decides from its own files", environment.now());
        }
        narrator.logDecision(start.decision(), environment.now(), Optional.empty());
    }

    void ended(Knowledge known, Outcome.GoOn outcome, Duration pause) {
        Knowledge.Progress round = known.round();
        Optional<Decided> own = known.last().filter(last -> last.round() == round.number());
        listener.ended(new Round(
                round.number(),
                round.startedAt(),
                Duration.between(round.startedAt(), environment.now()),
                own.map(Decided::seen),
                own.map(Decided::decision),
                known.last().map(Decided::conditions).orElse(List.of()),
                outcome.result(),
                outcome.ending() == Outcome.Ending.FAILED,
                known.settled(),
                outcome.ending() == Outcome.Ending.CONVERGED,
                pause));
    }
}
