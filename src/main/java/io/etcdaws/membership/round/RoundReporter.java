package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ReconcilerState.Decided;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.jobs.OpenConditions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the log, the open conditions and the {@link RoundListener} about each round. */
final class RoundReporter {
    private static final Logger log = LoggerFactory.getLogger(RoundReporter.class);

    private final ReconcilerPorts ports;
    private final RoundLogger logger;

    private final MonotonicTime endOfRun;

    RoundReporter(ReconcilerPorts ports, RoundLogger logger) {
        this.ports = ports;
        this.logger = logger;
        this.endOfRun = ports.now().plus(ports.settings().timeout());
    }

    ReconcilerState begin(ReconcilerState known) {
        MonotonicTime now = ports.now();
        ports.reports().listener().began(now);
        return known.inNextRound(now);
    }

    /** Logs an observation, and publishes and returns the conditions that need attention, including those of this node's files. */
    List<Finding> observed(Observation seen, LocalFiles.Contents files) {
        logger.logObservation(seen);
        List<Finding> found = new ArrayList<>(ConditionDetector.of(seen, ports.policy()));
        files.expiring().ifPresent(found::add);
        ports.reports().conditions().set(OpenConditions.OF_ROUNDS, found);
        return List.copyOf(found);
    }

    void decided(Decision decision) {
        Duration left = ports.now().until(endOfRun);
        logger.logDecision(decision, ports.now(), ports.isPeriodic() ? Optional.empty() : Optional.of(left));
    }

    /** Says why a node with data needs a whole round. Periodic mode does not, because etcd is usually running already. */
    void judged(StartFacts facts, StartVerdict verdict) {
        if (verdict instanceof StartVerdict.Needs needs && facts.data().holdsData() && !ports.isPeriodic()) {
            log.info(
                    "this node needs AWS to ask its peers before etcd starts: {} (rule {})",
                    needs.why(),
                    Rule.START_WITH_OWN_DATA);
        }
    }

    void cannotAskPeers(RunResult failure) {
        log.warn("this node cannot ask its peers: {}", failure.message());
    }

    void decided(Decision decision, StartFacts facts) {
        if (facts.hasAsked(StartFacts.Stage.TAG) && facts.group().isEmpty()) {
            logger.logObstacle("AWS has not described the group, so this node decides from its own files", ports.now());
        }
        logger.logDecision(decision, ports.now(), Optional.empty());
    }

    void ended(ReconcilerState known, ActionOutcome.GoOn outcome, Duration pause) {
        ReconcilerState.Progress round = known.round();
        Optional<Decided> own = known.last().filter(last -> last.round() == round.number());
        ports.reports()
                .listener()
                .ended(new RoundResult(
                        round.number(),
                        new RoundResult.Timing(
                                round.startedAt(), round.startedAt().until(ports.now()), pause),
                        own.map(Decided::seen),
                        own.map(Decided::decision),
                        known.last().map(Decided::conditions).orElse(List.of()),
                        outcome.result(),
                        outcome.ending() == ActionOutcome.Ending.FAILED,
                        known.settled(),
                        outcome.ending() == ActionOutcome.Ending.CONVERGED));
    }
}
