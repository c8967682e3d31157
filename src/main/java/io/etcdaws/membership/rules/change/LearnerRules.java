package io.etcdaws.membership.rules.change;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds learners to promote or remove. */
public record LearnerRules(ClusterView view, Observation observation, Duration timeout) {
    /** The timeout is this many times as long while etcd receives its first snapshot, because it reports no progress meanwhile. */
    private static final int LONGER_WHILE_IT_RUNS = 10;

    /** Returns the learners that can get their vote now. */
    public List<Member> ready() {
        return ours().stream()
                .filter(view::hasCaughtUp)
                .filter(observation::expects)
                .filter(learner -> isFitToVote(learner, view, observation))
                .toList();
    }

    /** Returns whether another machine has reached a learner, and neither its data nor its failures speak against its vote. */
    public static boolean isFitToVote(Member learner, ClusterView view, Observation observation) {
        return !MemberReachability.isUnreached(learner, observation)
                && !isDisputed(learner, view, observation)
                && !LearnerStability.isRiskyAsVoter(learner, view, observation);
    }

    /** Returns whether a learner's data may be a copy of wrong data, and the quorum can do without the learner's vote. */
    public static boolean isDisputed(Member learner, ClusterView view, Observation observation) {
        Set<MemberId> disputed =
                observation.process().actions().promotionCheck().disputedIn(view);
        return disputed.contains(learner.id())
                && (!observation.isQuorumLeaving(view) || isAgreeingQuorumHeld(disputed, view, observation));
    }

    /**
     * Returns whether a quorum of healthy voters with undisputed data stays for now. A voter that drains, or is at the terminate hook, removes
     * its member before it ends. That leaves the time to rebuild the learner from the data of the majority.
     */
    private static boolean isAgreeingQuorumHeld(Set<MemberId> disputed, ClusterView view, Observation observation) {
        long held = view.voters().stream()
                .filter(voter ->
                        view.healthy(voter) || (observation.isBrieflyUnhealthy(voter) && observation.expects(voter)))
                .filter(voter -> !disputed.contains(voter.id()))
                .filter(voter -> observation.instanceOf(voter).stream().allMatch(LearnerRules::staysForNow))
                .count();
        return held >= ClusterView.quorumOf(view.voters().size());
    }

    private static boolean staysForNow(Instance instance) {
        return instance.expected()
                || (instance.state() == InstanceState.RUNNING
                        && instance.lifecycle()
                                .filter(it -> it.precedesTerminateHook() || it.waitsAt(LifecycleTransition.TERMINATING))
                                .isPresent());
    }

    public List<Member> stuck() {
        return ours().stream().filter(this::isStuck).toList();
    }

    private boolean isStuck(Member learner) {
        MonotonicTime idleSince =
                observation.history().waits().learnersIdleSince().get(learner.id());
        return !view.hasCaughtUp(learner)
                && !observation.isBrieflyUnhealthy(learner)
                && idleSince != null
                && observation.hasPassed(timeoutOf(learner), idleSince);
    }

    private Duration timeoutOf(Member learner) {
        return receivesSnapshot(learner, view) ? timeout.multipliedBy(LONGER_WHILE_IT_RUNS) : timeout;
    }

    /** Before a learner's first snapshot is complete, its cluster seems to be forming. */
    static boolean receivesSnapshot(Member learner, ClusterView view) {
        return ClusterFinder.waitsFor(view.stateOf(learner)).equals(Optional.of(view.id()));
    }

    public List<Member> outside(Duration removeAfter) {
        return ours().stream()
                .filter(learner -> observation.sightingOf(learner).stream()
                        .anyMatch(it -> it.instance().isPresent() && !it.inGroup() && it.hasLasted(removeAfter)))
                .toList();
    }

    public List<Member> ours() {
        return view.members().stream()
                .filter(Member::learner)
                .filter(learner -> !DeadMemberRemovalRules.isForeign(learner, observation))
                .toList();
    }
}
