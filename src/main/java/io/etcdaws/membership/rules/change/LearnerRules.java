package io.etcdaws.membership.rules.change;

import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Finds learners to promote or remove. */
public record LearnerRules(ClusterView view, Observation observation) {
    /** etcd reports its connections within ten seconds. */
    private static final Duration UNTIL_REPORTED = Duration.ofSeconds(30);

    /** The timeout is this many times as long while etcd receives its first snapshot, because it reports no progress meanwhile. */
    private static final int LONGER_WHILE_IT_RUNS = 10;

    /** Returns whether a learner is up to date and reached, and neither its data nor the quorum speaks against its vote. */
    public boolean isFitToVote(Member learner) {
        return view.hasCaughtUp(learner)
                && keepsQuorum(learner)
                && !isUnreached(learner, observation)
                && !isDisputed(learner, view, observation)
                && !isRiskyAsVoter(learner, view, observation);
    }

    public Optional<ChangeMembership> promoteFirstReady() {
        return ours().stream()
                .filter(learner ->
                        observation.expects(learner) && isFitToVote(learner) && !awaitsVoteFromOthers(learner))
                .findFirst()
                .map(it -> change(new Promote(it), Rule.PROMOTE_LEARNER, it + " is up to date with the leader"));
    }

    /**
     * Returns whether this node leaves the vote of its own learner to another node. Only another node can read the learner through its client port,
     * as clients will. If the quorum is leaving, that proof cannot be waited for.
     */
    public boolean awaitsVoteFromOthers(Member learner) {
        return OwnMemberFinder.in(view, observation).equals(Optional.of(learner))
                && !observation.isQuorumLeaving(view)
                && !new MarkRules(observation).periodicVoters(view).isEmpty();
    }

    private boolean keepsQuorum(Member learner) {
        return QuorumRules.allowsForced(new Promote(learner), view);
    }

    /** Returns whether a healthy learner must prove to be stable first. If the quorum is leaving, its promotion is forced. */
    public static boolean isRiskyAsVoter(Member learner, ClusterView view, Observation observation) {
        return !observation.recordOf(learner).canBeCountedOn()
                && !observation.isQuorumLeaving(view)
                && !QuorumRules.allowsVoluntary(new Promote(learner), view, observation::recordOf);
    }

    /** Returns whether a new member lacks the proof that others can reach it. It then gets no vote, and its instance does not go into service. */
    public static boolean isUnreached(Member member, Observation observation) {
        return observation.recordOf(member).unreachedSince().isPresent();
    }

    /** Reports the members of the group that have stayed unreached for longer than a proof takes. */
    public static List<Finding> findUnreached(ClusterView view, Observation observation) {
        return view.members().stream()
                .filter(member -> observation.recordOf(member).unreachedSince().stream()
                        .anyMatch(since -> observation.hasPassed(UNTIL_REPORTED, since)))
                .filter(observation::expects)
                .map(member -> describeUnreached(
                                member, observation.recordOf(member).unread())
                        .about(observation.nameOf(member)))
                .toList();
    }

    private static Finding describeUnreached(Member member, Optional<String> unread) {
        String reached = " other member has reached " + member + " at " + String.join(", ", member.peerUrlTexts())
                + (member.learner() ? ", so it gets no vote" : ", so its instance does not go into service");
        return unread.isPresent()
                ? new Finding(
                        Finding.Kind.UNREACHED_MEMBER,
                        "it is unknown whether any" + reached + ". A read has failed: " + unread.get(),
                        "let this node read /metrics of etcd on the other members")
                : new Finding(
                        Finding.Kind.UNREACHED_MEMBER,
                        "no" + reached,
                        "let the other members connect to etcd's ports on " + member
                                + ". Check the firewall of its AMI, and its security group");
    }

    /** Returns whether a learner's data may be a copy of wrong data, and the quorum can do without the learner's vote. */
    public static boolean isDisputed(Member learner, ClusterView view, Observation observation) {
        Set<MemberId> disputed = observation.promotionCheck().disputedIn(view);
        return disputed.contains(learner.id())
                && (!observation.isQuorumLeaving(view) || isQuorumHeld(disputed, view, observation));
    }

    /**
     * Returns whether a quorum of healthy voters stays for now. A voter that drains, or is at the terminate hook, removes its member before it ends.
     * That leaves the time to rebuild the learner from the data of the majority. Without a majority, the voters of all sides stay.
     */
    private static boolean isQuorumHeld(Set<MemberId> disputed, ClusterView view, Observation observation) {
        boolean undecided = view.voters().stream().allMatch(voter -> disputed.contains(voter.id()));
        return view.margin(voter -> (undecided || !disputed.contains(voter.id()))
                        && (view.healthy(voter)
                                || (!observation.recordOf(voter).mayBeGivenUp() && observation.expects(voter)))
                        && observation.instanceOf(voter).stream().allMatch(LearnerRules::staysForNow))
                >= 0;
    }

    private static boolean staysForNow(Instance instance) {
        return instance.expected()
                || (instance.state() == InstanceState.RUNNING
                        && instance.lifecycle()
                                .filter(it -> it.precedesTerminateHook() || it.waitsAt(LifecycleTransition.TERMINATING))
                                .isPresent());
    }

    /** Returns the removal of another node's learner that has made no progress for this long. */
    public Optional<ChangeMembership> removeFirstStuck(Duration timeout) {
        return removeFirst(
                it -> isStuck(it, timeout),
                " has made no progress for too long, and the group has one learner at a time");
    }

    /** Returns the removal of a learner whose instance has been outside the group for this long. */
    public Optional<ChangeMembership> removeFirstOutside(Duration time) {
        return removeFirst(
                learner -> observation.sightingOf(learner).stream()
                        .anyMatch(it -> it.instance().isPresent() && !it.inGroup() && it.hasLasted(time)),
                " is outside the group, and etcd accepts no further learner");
    }

    private Optional<ChangeMembership> removeFirst(Predicate<Member> test, String why) {
        return ours().stream()
                .filter(it ->
                        test.test(it) && !OwnMemberFinder.in(view, observation).equals(Optional.of(it)))
                .filter(it -> QuorumRules.allowsForced(new Remove(it), view))
                .findFirst()
                .map(it -> change(new Remove(it), Rule.REMOVE_STUCK_LEARNER, it + why));
    }

    private ChangeMembership change(MembershipChange change, Rule rule, String why) {
        return new ChangeMembership(change, view, rule.because(why, ObservationText.members(view)));
    }

    private boolean isStuck(Member learner, Duration timeout) {
        Duration limit = receivesSnapshot(learner, view) ? timeout.multipliedBy(LONGER_WHILE_IT_RUNS) : timeout;
        MemberRecord record = observation.recordOf(learner);
        return (record.mayBeGivenUp() || receivesSnapshot(learner, view))
                && !view.hasCaughtUp(learner)
                && record.progress().stream().anyMatch(it -> observation.hasPassed(limit, it.since()));
    }

    /** Before a learner's first snapshot is complete, its cluster seems to be forming. */
    static boolean receivesSnapshot(Member learner, ClusterView view) {
        return ClusterFinder.waitsFor(view.stateOf(learner)).equals(Optional.of(view.id()));
    }

    public List<Member> ours() {
        return view.members().stream()
                .filter(Member::learner)
                .filter(learner -> !DeadMemberRemovalRules.isForeign(learner, observation))
                .toList();
    }
}
