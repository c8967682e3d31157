package io.etcdaws.simulation;

import io.etcdaws.Samples;
import io.etcdaws.membership.round.GroupObservationHistory;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.PlanRules;
import io.etcdaws.membership.rules.PlanRules.Unknown;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedHistory;
import io.etcdaws.model.OwnLifecycle;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.simulation.checker.Invariant;
import io.etcdaws.simulation.checker.Violation;
import io.etcdaws.simulation.program.Program;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * On a settled node, {@code plan} and periodic mode decide alike from the same observation, or {@code plan} says what it cannot know. So the two
 * must agree when {@code plan} is given what it has named as unknown, and nothing else.
 */
final class PlanDecidesLikePeriodicMode extends Invariant {
    /** The last decision that was compared. Most rounds only repeat it. */
    private final Map<Program, String> compared = new HashMap<>();

    @Override
    public void round(Program program, RoundResult round) {
        Optional<Observation> settled = round.observation()
                .filter(seen -> program.isPeriodic() && seen.process().actions().settled() && seen.peersFilePresent());
        String decided = round.decision().map(Decision::summary).orElse("");
        if (settled.isPresent() && !decided.equals(compared.put(program, decided))) {
            // The guards that fire here have protected nothing, so they must not count as covered.
            Optional<String> difference = Guard.without(Set.of(), () -> difference(settled.get(), program.policy()));
            if (difference.isPresent()) {
                throw new Violation(getClass().getSimpleName(), program + " " + difference.get());
            }
        }
    }

    static Optional<String> difference(Observation seen, DecisionPolicy policy) {
        Decision periodic = Decider.decide(seen, policy);
        Observation fresh = knowingOnly(List.of(), seen);
        Decision planned = PlanRules.decide(fresh, policy);
        List<Unknown> unknown = PlanRules.unknown(planned, fresh, policy);
        Decision informed = PlanRules.decide(knowingOnly(unknown, seen), policy);
        return informed.summary().equals(periodic.summary())
                ? Optional.empty()
                : Optional.of("decides to " + periodic.summary() + ", but plan to " + planned.summary()
                        + ", and knowing " + unknown + " to " + informed.summary());
    }

    /** The observation as a new process would have made it, if it knew these things from earlier rounds. */
    private static Observation knowingOnly(List<Unknown> known, Observation seen) {
        Observation progress = known.contains(Unknown.PROGRESS) ? seen : withoutProgress(seen);
        boolean hasFindings = known.contains(Unknown.FINDINGS);
        StoppedEtcdExamination examination = seen.dataDirectory().examination();
        return Defaults.of(progress)
                .with("process.actions.settled", false)
                .with("history.waits.lost", hasFindings ? seen.history().waits().lost() : Map.of())
                .with("files.dataDirectory.examination.flaw", examination.flaw().filter(_ -> hasFindings))
                .build();
    }

    private static Observation withoutProgress(Observation seen) {
        // A new process asks for the same proofs, so its first observation also shows who is unreached.
        Map<MemberId, MemberRecord> once = new HashMap<>(seen.history().members());
        once.replaceAll((_, known) -> Samples.record(
                MemberRecord.Standing.STABLE,
                known.unreachedSince().map(_ -> seen.now()),
                Optional.empty(),
                known.sighting()
                        .map(it -> InstanceSighting.once(it.instance(), it.state(), it.inGroup(), it.lastRead()))));
        ObservedHistory history = GroupObservationHistory.blank()
                .withScan(seen.group(), seen.history().stability().scannedAt())
                .withPeers(once, true)
                .forRules(seen.pause());
        OwnLifecycle own = seen.process().lifecycle();
        LifecycleHookState hooks = LifecycleHookState.UNKNOWN.in(own.hooks().state(), seen.now());
        LastSnapshotState snapshot = new LastSnapshotState(own.lastSnapshot().possible(), Optional.empty(), false);
        return Defaults.of(seen)
                .with("history", history)
                .with("process.lifecycle", new OwnLifecycle(own.notice(), seen.now(), false, hooks, snapshot))
                .with("process.actions", ActionResults.NONE)
                .build();
    }
}
