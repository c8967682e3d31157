package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.history.GroupObservationHistory;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.ActionResults.LearnerRefusal;
import io.etcdaws.model.ActionResults.TagRefusal;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * All that the {@link Reconciler} keeps between two messages. Each of its behaviors passes this value on to the next one.
 *
 * @param self empty until the metadata has named this instance
 * @param ownData present as long as etcd may still start with this node's own data, without an observation
 * @param last the last round that reached a decision
 * @param unlistedSince since when AWS has answered that the group does not list this instance
 */
record ReconcilerState(
        Progress round,
        Optional<LocalNode> self,
        Optional<OwnDataEvidence> ownData,
        GroupObservationHistory history,
        Optional<Decided> last,
        Optional<Instant> unlistedSince,
        Optional<TerminationNotice> notice,
        ActionResults actions) {
    /**
     * The progress of the current round, or of the last one during a pause.
     *
     * @param followsConverged whether the last round that has ended needed no change
     * @param urgent whether the next round follows without a pause. A spot instance has only two minutes after its notice
     * @param finishing whether the run ends with this round
     */
    record Progress(long number, Instant startedAt, boolean followsConverged, boolean urgent, boolean finishing) {}

    record Decided(long round, Observation seen, Decision decision, List<Condition> conditions) {}

    static ReconcilerState atStart(Optional<ClusterId> seenEarlier) {
        return new ReconcilerState(
                new Progress(0, Instant.MIN, false, false, false),
                Optional.empty(),
                Optional.empty(),
                GroupObservationHistory.blank()
                        .withClusters(seenEarlier.map(Set::of).orElse(Set.of())),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                ActionResults.NONE);
    }

    boolean settled() {
        return actions.settled();
    }

    /** Returns the rules that say which peers a new round may ask only for their status. */
    LastHealthyPeers recheck() {
        if (last.isEmpty() || !round.followsConverged() || notice().isPresent()) {
            return LastHealthyPeers.NONE;
        }
        Decided decided = last.get();
        return LastHealthyPeers.after(decided.round(), decided.seen(), decided.decision());
    }

    /**
     * Shortens a pause, so that a terminating instance does not miss its next heartbeat. An instance in the warm pool keeps the full pause, because
     * it may run there for weeks.
     */
    Duration untilHeartbeatAtMost(Duration pause) {
        boolean inPool = last.filter(it -> it.decision().reason().rule() == Rule.ENTER_WARM_POOL)
                .isPresent();
        boolean terminating = notice().filter(TerminationNotice::isCertain).isPresent();
        return terminating && !inPool ? RoundPacing.shorter(pause, LifecycleHookKeeper.BETWEEN_HEARTBEATS) : pause;
    }

    // The steps of a round.

    ReconcilerState identified(LocalNode node) {
        return new ReconcilerState(round, Optional.of(node), ownData, history, last, unlistedSince, notice, actions);
    }

    ReconcilerState inNextRound(Instant now) {
        return with(new Progress(round.number() + 1, now, round.followsConverged(), false, false));
    }

    ReconcilerState unlistedAt(Instant now) {
        return new ReconcilerState(
                round, self, ownData, history, last, Optional.of(unlistedSince.orElse(now)), notice, actions);
    }

    /** Returns the state after a decision. The decision has taken all reports into account, so the round is no longer urgent. */
    ReconcilerState decided(
            Observation seen, Decision decision, List<Condition> conditions, GroupObservationHistory learned) {
        return new ReconcilerState(
                new Progress(round.number(), round.startedAt(), round.followsConverged(), false, false),
                self,
                ownData.map(it -> new OwnDataEvidence(it.files(), Optional.of(seen.group()))),
                learned.with(learned.pending().withDecision(decision, seen.now())),
                Optional.of(new Decided(round.number(), seen, decision, conditions)),
                Optional.empty(),
                notice,
                actions);
    }

    ReconcilerState after(Ending ending) {
        ReconcilerState ended = with(new Progress(
                round.number(), round.startedAt(), ending == Ending.CONVERGED, round.urgent(), round.finishing()));
        ActionResults results = actions.withLearnerRefusal(learnerRefusalAfter(ending));
        return ending.settles()
                ? ended.withOwnData(Optional.empty()).with(results.afterSettling())
                : ended.with(results);
    }

    private Optional<LearnerRefusal> learnerRefusalAfter(Ending ending) {
        return switch (ending) {
            case NO_ROOM_FOR_LEARNER ->
                last.map(Decided::seen)
                        .flatMap(seen ->
                                seen.clusters().withQuorum().map(view -> LearnerRefusal.beside(view, seen.now())));
            case PROGRESS -> Optional.empty();
            default -> actions.learnerRefusal();
        };
    }

    ReconcilerState urgent() {
        return with(new Progress(round.number(), round.startedAt(), round.followsConverged(), true, round.finishing()));
    }

    ReconcilerState finishing() {
        return with(new Progress(round.number(), round.startedAt(), round.followsConverged(), round.urgent(), true));
    }

    private ReconcilerState with(Progress progress) {
        return new ReconcilerState(progress, self, ownData, history, last, unlistedSince, notice, actions);
    }

    // The evidence for a start with own data.

    ReconcilerState with(OwnDataEvidence evidence) {
        return withOwnData(Optional.of(evidence));
    }

    ReconcilerState withFiles(Contents files) {
        return withOwnData(ownData.map(it -> new OwnDataEvidence(files, it.group())));
    }

    ReconcilerState withGroup(ScalingGroup group) {
        return withOwnData(ownData.map(it -> new OwnDataEvidence(it.files(), Optional.of(group))));
    }

    /** Adds a late answer about the group to the evidence for a start with own data, unless another answer has come. */
    ReconcilerState withLateGroup(ScalingGroup group) {
        return ownData.flatMap(OwnDataEvidence::group).isPresent() ? this : withGroup(group);
    }

    private ReconcilerState withOwnData(Optional<OwnDataEvidence> evidence) {
        return new ReconcilerState(round, self, evidence, history, last, unlistedSince, notice, actions);
    }

    // News from the children.

    ReconcilerState noticed(Optional<TerminationNotice> latest) {
        return new ReconcilerState(round, self, ownData, history, last, unlistedSince, latest, actions).urgent();
    }

    ReconcilerState tagAnswered(Optional<TagRefusal> refusal) {
        return with(actions.withTagRefusal(refusal));
    }

    ReconcilerState votesChecked(PromotionCheckResult check) {
        return with(actions.with(check)).urgent();
    }

    private ReconcilerState with(ActionResults latest) {
        return new ReconcilerState(round, self, ownData, history, last, unlistedSince, notice, latest);
    }
}
