package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.history.GroupObservationHistory;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.ReconcilerProcessFacts;
import io.etcdaws.model.ReconcilerProcessFacts.LearnerRefusal;
import io.etcdaws.model.ReconcilerProcessFacts.TagRefusal;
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
        News news) {
    /**
     * The progress of the current round, or of the last one during a pause.
     *
     * @param followsConverged whether the last round that has ended needed no change
     * @param urgent whether the next round follows without a pause. A spot instance has only two minutes after its notice
     * @param finishing whether the run ends with this round
     */
    record Progress(long number, Instant startedAt, boolean followsConverged, boolean urgent, boolean finishing) {}

    record Decided(long round, Observation seen, Decision decision, List<Condition> conditions) {}

    /** What the children have reported. {@link ReconcilerProcessFacts} explains the components. */
    record News(
            boolean settled,
            Optional<TerminationNotice> notice,
            Optional<TagRefusal> tagRefusal,
            Optional<LearnerRefusal> learnerRefusal,
            PromotionCheckResult promotionCheck) {}

    static ReconcilerState atStart(Optional<ClusterId> seenEarlier) {
        return new ReconcilerState(
                new Progress(0, Instant.MIN, false, false, false),
                Optional.empty(),
                Optional.empty(),
                GroupObservationHistory.blank()
                        .withClusters(seenEarlier.map(Set::of).orElse(Set.of())),
                Optional.empty(),
                Optional.empty(),
                new News(false, Optional.empty(), Optional.empty(), Optional.empty(), PromotionCheckResult.NONE));
    }

    boolean settled() {
        return news.settled();
    }

    Optional<TerminationNotice> notice() {
        return news.notice();
    }

    /** Adds the results of this node's actions to an observation, so that the rules see them. */
    Observation addTo(Observation seen) {
        return seen.with(seen.process()
                .withActions(news.settled(), news.tagRefusal(), news.learnerRefusal(), news.promotionCheck()));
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
        return new ReconcilerState(round, Optional.of(node), ownData, history, last, unlistedSince, news);
    }

    ReconcilerState inNextRound(Instant now) {
        return with(new Progress(round.number() + 1, now, round.followsConverged(), false, false));
    }

    ReconcilerState unlistedAt(Instant now) {
        return new ReconcilerState(round, self, ownData, history, last, Optional.of(unlistedSince.orElse(now)), news);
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
                news);
    }

    ReconcilerState after(Ending ending) {
        ReconcilerState ended = with(new Progress(
                round.number(), round.startedAt(), ending == Ending.CONVERGED, round.urgent(), round.finishing()));
        return (ending.settles() ? ended.withOwnData(Optional.empty()) : ended)
                .with(new News(
                        settled() || ending.settles(),
                        notice(),
                        news.tagRefusal(),
                        learnerRefusalAfter(ending),
                        news.promotionCheck()));
    }

    private Optional<LearnerRefusal> learnerRefusalAfter(Ending ending) {
        return switch (ending) {
            case NO_ROOM_FOR_LEARNER ->
                last.map(Decided::seen)
                        .flatMap(seen ->
                                seen.clusters().withQuorum().map(view -> LearnerRefusal.beside(view, seen.now())));
            case PROGRESS -> Optional.empty();
            default -> news.learnerRefusal();
        };
    }

    ReconcilerState urgent() {
        return with(new Progress(round.number(), round.startedAt(), round.followsConverged(), true, round.finishing()));
    }

    ReconcilerState finishing() {
        return with(new Progress(round.number(), round.startedAt(), round.followsConverged(), round.urgent(), true));
    }

    private ReconcilerState with(Progress progress) {
        return new ReconcilerState(progress, self, ownData, history, last, unlistedSince, news);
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
        return new ReconcilerState(round, self, evidence, history, last, unlistedSince, news);
    }

    // News from the children.

    ReconcilerState noticed(Optional<TerminationNotice> notice) {
        return with(new News(settled(), notice, news.tagRefusal(), news.learnerRefusal(), news.promotionCheck()))
                .urgent();
    }

    ReconcilerState tagAnswered(Optional<TagRefusal> refusal) {
        return with(new News(settled(), notice(), refusal, news.learnerRefusal(), news.promotionCheck()));
    }

    ReconcilerState votesChecked(PromotionCheckResult check) {
        return with(new News(settled(), notice(), news.tagRefusal(), news.learnerRefusal(), check))
                .urgent();
    }

    private ReconcilerState with(News latest) {
        return new ReconcilerState(round, self, ownData, history, last, unlistedSince, latest);
    }
}
