package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.change.ChangeTurnRules;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules.Verdict;
import io.etcdaws.membership.rules.change.LearnerRules;
import io.etcdaws.membership.rules.change.UnusablePeerUrl;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.membership.rules.lifecycle.RootVolumeReplacementRules;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Periodic;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.etcd.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules of periodic mode for a node with a healthy member, from {@code tag-group} on in docs/reference/rules.md. One node makes a change, see {@link ChangeTurnRules}. */
public record PeriodicModeRules(
        Member own, ClusterView view, Observation observation, DecisionPolicy policy, Periodic periodic) {
    /** Returns the rules for this node, or empty unless periodic mode has settled and this node's member is healthy. */
    static Optional<PeriodicModeRules> of(
            Member own, ClusterView view, Observation observation, DecisionPolicy policy) {
        return policy.periodic()
                .filter(_ -> observation.isSettled() && view.healthy(own))
                .map(periodic -> new PeriodicModeRules(own, view, observation, policy, periodic));
    }

    private LearnerRules learners() {
        return new LearnerRules(view, observation);
    }

    private ChangeTurnRules turn() {
        return new ChangeTurnRules(own, view, observation, periodic);
    }

    Optional<Decision> tagGroup() {
        if (observation.tagRefusal().isPresent()) {
            return Optional.empty();
        }
        Optional<ClusterTag> tag = observation.tag();
        if (tag.isEmpty()) {
            return writeFirstTag(ClusterTag.of(view.id()), "no tag of the group names it yet");
        }
        return tag.get().forming()
                ? writeFirstTag(tag.get().served(view.id()), "the group's tag still says that it is forming")
                : overwriteTag(tag.get());
    }

    /** Tags the group with its serving cluster if it is this node's turn. Two nodes may write the same tag. */
    private Optional<Decision> writeFirstTag(ClusterTag tag, String why) {
        return turn().hasCome(observation.history().waits().untaggedSince())
                ? Optional.of(writeTag(tag, "the cluster has quorum, and " + why))
                : Optional.empty();
    }

    /** Replaces the tag of a cluster that {@code --force-empty-cluster} has given up. Only the leader's node does this. */
    private Optional<Decision> overwriteTag(ClusterTag tag) {
        boolean givenUp =
                policy.givesUp(tag.cluster()) || (policy.bootstrap().overrulesTag() && !tag.replaces(view.id()));
        boolean due = turn().leads() && givenUp && !tag.names(view.id());
        return due && view.voters().stream().allMatch(view::healthy)
                ? Optional.of(writeTag(
                        tag.replacedBy(view.id()),
                        "all voters are healthy, and --force-empty-cluster gave up cluster " + tag.cluster()))
                : Optional.empty();
    }

    private Decision writeTag(ClusterTag tag, String why) {
        return new WriteTag(tag, reason(Rule.TAG_GROUP, why));
    }

    Optional<Decision> completeLaunch() {
        boolean held = observation.isExpected() && observation.hooks().isOpen(LifecycleTransition.LAUNCHING);
        return held && own.voter() && !LearnerRules.isUnreached(own, observation)
                ? Optional.of(new CompleteLifecycle(
                        LifecycleTransition.LAUNCHING,
                        reason(Rule.COMPLETE_LAUNCH, "etcd on this node is a healthy voter")))
                : Optional.empty();
    }

    Optional<Decision> removeDeadMember() {
        return DeadMemberRemovalRules.removeFirst(
                        view.members(), view, observation, policy, Rule.REMOVE_DEAD_MEMBER, "")
                .map(turn()::take);
    }

    Optional<Decision> promoteReadyLearner() {
        return learners().promoteFirstReady().map(turn()::take);
    }

    Optional<Decision> removeStuckLearner() {
        return learners().removeFirstStuck(periodic.learnerTimeout()).map(turn()::take);
    }

    Optional<Decision> correctPeerUrl() {
        return UnusablePeerUrl.in(view, observation).stream()
                .filter(it -> it.instance().expected() && it.mayChangeTo(policy.peerUrl(it.address()), view))
                .findFirst()
                .map(it -> turn().take(new Decision.ChangeMembership(
                        new Update(it.voter(), policy.peerUrl(it.address())),
                        view,
                        reason(Rule.CORRECT_PEER_URL, it.describe()))));
    }

    Optional<Decision> replaceRootVolume() {
        return new RootVolumeReplacementRules(own, view, observation, policy).decide();
    }

    /** Waits for the remaining steps until members and group match. */
    Optional<Decision> waitForOthers() {
        List<String> time = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (Member member : view.members()) {
            Verdict verdict = DeadMemberRemovalRules.judge(member, view, observation, policy);
            switch (verdict.kind()) {
                case WAIT_FOR_TIME -> time.add(verdict.text());
                case WAIT_FOR_VOTERS -> others.add(verdict.text());
                case STAYS, REMOVE ->
                    nextStepOf(member, view, observation, policy).ifPresent(step -> others.add(member + " to " + step));
            }
        }
        observation
                .expectedWithout(view.members())
                .forEach(it -> others.add(ObservationText.instance(it) + " to join"));
        if (time.isEmpty() && others.isEmpty()) {
            return Optional.empty();
        }
        String waitingFor = Stream.concat(time.stream(), others.stream()).collect(Collectors.joining("; "));
        DecisionReason reason = reason(Rule.WAIT_FOR_OTHERS, "members and group do not match yet");
        return Optional.of(others.isEmpty() ? Wait.forTime(waitingFor, reason) : Wait.forOthers(waitingFor, reason));
    }

    /** Returns what a member has yet to do before it is a healthy voter. */
    public static Optional<String> nextStepOf(
            Member member, ClusterView view, Observation observation, DecisionPolicy policy) {
        if (!member.started()) {
            return Optional.of("start");
        }
        if (member.voter() && !view.healthy(member)) {
            return Optional.of("become healthy");
        }
        String unread = observation
                .recordOf(member)
                .unread()
                .map(it -> " (a read has failed: " + it + ")")
                .orElse("");
        if (LearnerRules.isUnreached(member, observation)) {
            return Optional.of("be reached by another member" + unread);
        }
        if (member.learner() && LearnerRules.isDisputed(member, view, observation)) {
            return Optional.of("have the same data as a majority of the voters, before it gets a vote");
        }
        if (member.learner() && view.healthy(member) && LearnerRules.isRiskyAsVoter(member, view, observation)) {
            return Optional.of(
                    "run for " + ObservationText.duration(policy.membership().stableAfter())
                            + " without a failure, because the quorum would depend on its vote" + unread);
        }
        LearnerRules learners = new LearnerRules(view, observation);
        if (member.learner() && learners.awaitsVoteFromOthers(member)) {
            return Optional.of(
                    "become a voter. Periodic mode on another node gives the vote once it reaches this member's client port");
        }
        return learners.ours().contains(member) ? Optional.of("become a voter") : Optional.empty();
    }

    Decision keepMembers() {
        String why = view.voters().size() == 1
                ? "the only voter is healthy and matches the group"
                : "all " + view.voters().size() + " voters are healthy and match the group";
        return new Converged(
                InitialClusterBuilder.toFormAgain(view, observation, policy), reason(Rule.NO_CHANGE_NEEDED, why));
    }

    private DecisionReason reason(Rule rule, String why) {
        return rule.because(why, ObservationText.members(view));
    }
}
