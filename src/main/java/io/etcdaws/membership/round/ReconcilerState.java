package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.membership.rules.change.ChangeTurnRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.AboutPeersFile;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Waiting;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.ActionResults.LearnerRefusal;
import io.etcdaws.model.LastSnapshotState.Attempt;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Holds all that the {@link Reconciler} has learned in its run.
 *
 * @param last is the last round that reached a decision
 */
record ReconcilerState(
        Progress round,

        GroupObservationHistory history,
        Optional<Decided> last,
        OwnLifecycleTracker lifecycle,
        ActionResults actions) {
    /**
     * Describes the current round. During a pause, it describes the round before the pause.
     *
     * @param followsConverged says whether the last round that has ended needed no change
     * @param urgent says whether the next round follows without a pause. A spot instance has only two minutes after its notice
     * @param finishing says whether the run ends with this round
     */
    record Progress(
            long number, MonotonicTime startedAt, boolean followsConverged, boolean urgent, boolean finishing) {}

    record Decided(long round, Observation seen, Decision decision, List<Finding> conditions) {}

    static ReconcilerState atStart(Optional<ClusterId> seenEarlier, boolean hasBackup) {
        return new ReconcilerState(
                new Progress(0, MonotonicTime.LONG_AGO, false, false, false),
                GroupObservationHistory.blank()
                        .withClusters(seenEarlier.map(Set::of).orElse(Set.of())),
                Optional.empty(),
                OwnLifecycleTracker.atStart(hasBackup),
                ActionResults.NONE);
    }

    Optional<TerminationNotice> notice() {
        return lifecycle.notices().notice();
    }

    boolean settled() {
        return actions.settled();
    }

    /** Returns the rules that say which peers a new round may ask only for their status. */
    LastHealthyPeers recheck() {
        if (last.isEmpty() || !round.followsConverged()) {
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
        if (!terminating || inPool) {
            return pause;
        }
        return RoundPacing.shorter(
                pause,
                isOwnMemberDown() ? RoundPacing.WHILE_OWN_MEMBER_IS_DOWN : LifecycleHookKeeper.BETWEEN_HEARTBEATS);
    }

    private boolean isOwnMemberDown() {
        return last.map(Decided::seen)
                .flatMap(seen -> seen.clusters()
                        .view()
                        .flatMap(view -> OwnMemberFinder.in(view, seen))
                        .map(seen::recordOf))
                .filter(own -> own.standing() != MemberRecord.Standing.ABSENT)
                .flatMap(MemberRecord::failures)
                .filter(it -> it.badRounds() > 0)
                .isPresent();
    }

    ReconcilerState inNextRound(MonotonicTime now) {
        return with(new Progress(round.number() + 1, now, round.followsConverged(), false, false))
                .with(lifecycle.inRoundAt(now));
    }

    /** Returns the state after a decision. The decision has taken all reports into account, so the round is no longer urgent. */
    ReconcilerState decided(
            Observation seen, Decision decision, List<Finding> conditions, GroupObservationHistory learned) {
        return new ReconcilerState(
                new Progress(round.number(), round.startedAt(), round.followsConverged(), false, false),
                learned.with(ChangeTurnRules.after(learned.waits(), decision, seen.now())),
                Optional.of(new Decided(round.number(), seen, decision, conditions)),
                lifecycle,
                actions);
    }

    ReconcilerState after(Ending ending, MonotonicTime now) {
        ReconcilerState ended = with(new Progress(
                        round.number(),
                        round.startedAt(),
                        ending == Ending.CONVERGED,
                        round.urgent(),
                        round.finishing()))
                .with(last.map(it -> lifecycleAfter(it.decision(), ending, now)).orElse(lifecycle));
        ActionResults results = (ending == Ending.SKIPPED ? actions.withoutLeftovers() : actions)
                .withLearnerRefusal(learnerRefusalAfter(ending));
        return ended.with(ending.settles() ? results.afterSettling() : results);
    }

    private OwnLifecycleTracker lifecycleAfter(Decision decision, Ending ending, MonotonicTime now) {
        return switch (decision) {
            // The hook counts as handled even if no hook of etcd-aws was waiting, because etcd-aws must not complete
            // other hooks.
            case CompleteLifecycle(var transition, var _) ->
                ending == Ending.GROUP_CALLED || ending == Ending.POSTPONED
                        ? lifecycle.handled(transition, now)
                        : lifecycle;
            case TransferLeadership move ->
                move.reason().rule().isLeaving() && ending == Ending.PROGRESS
                        ? lifecycle.with(lifecycle.notices().afterTransfer())
                        : lifecycle;
            case AboutPeersFile _, Waiting _, ChangeMembership _, SetAside _, StopEtcd _, WriteTag _ -> lifecycle;
        };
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
        return new ReconcilerState(progress, history, last, lifecycle, actions);
    }

    ReconcilerState noticed(RoundObserver.Noticed latest) {
        return with(lifecycle.with(latest.notices())).urgent();
    }

    ReconcilerState hookMissing(LifecycleHookKeeper.TerminateHookMissing missing) {
        return with(lifecycle.withoutTerminateHook(missing.askedIn())).urgent();
    }

    ReconcilerState snapshotEnded(Attempt attempt) {
        ReconcilerState ended = with(lifecycle.snapshotEnded(attempt));
        return attempt.failure().isEmpty() ? ended.urgent() : ended;
    }

    ReconcilerState tagAnswered(GroupTagger.Answer answer) {
        return with(actions.withTagRefusal(answer.refusal()));
    }

    ReconcilerState votesChecked(PromotionCheckResult check) {
        return with(actions.with(check)).urgent();
    }

    ReconcilerState with(OwnLifecycleTracker latest) {
        return new ReconcilerState(round, history, last, latest, actions);
    }

    private ReconcilerState with(ActionResults latest) {
        return new ReconcilerState(round, history, last, lifecycle, latest);
    }
}
