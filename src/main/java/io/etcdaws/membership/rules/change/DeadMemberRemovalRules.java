package io.etcdaws.membership.rules.change;

import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.etcd.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Decides whether a member may be removed (rule {@code remove-dead-member} in docs/reference/rules.md). */
public final class DeadMemberRemovalRules {
    private DeadMemberRemovalRules() {}

    /** Says whether a member may be removed. The text says what happened to its instance, or what must happen first. */
    public record Verdict(Kind kind, String text) {
        public enum Kind {
            /** The member is not known to be dead. */
            STAYS,
            /** The member seems dead, but that is not confirmed yet. */
            WAIT_FOR_TIME,
            /** The member is dead, but too few of the other voters are healthy. */
            WAIT_FOR_VOTERS,
            REMOVE
        }

        private static final Verdict STAYS = new Verdict(Kind.STAYS, "");
    }

    /** Returns the removal of the first of these members that is dead. The reason ends with the remark. */
    public static Optional<ChangeMembership> removeFirst(
            List<Member> members,
            ClusterView view,
            Observation observation,
            DecisionPolicy policy,
            Rule rule,
            String remark) {
        for (Member member : members) {
            Verdict verdict = judge(member, view, observation, policy);
            if (verdict.kind() == Verdict.Kind.REMOVE) {
                InstanceSighting sighting = observation.sightingOf(member).orElseThrow();
                // The instance may be in another account, where only this node cannot reach it.
                boolean mayBeIsolated =
                        sighting.state() == InstanceState.NOT_FOUND && !(view.stateOf(member) instanceof NotServing);
                DecisionReason reason = rule.because(
                        verdict.text() + remark,
                        ObservationText.member(member, view),
                        ObservationText.sighting(sighting),
                        quorumWithout(member, view));
                return Optional.of(new ChangeMembership(new Remove(member, mayBeIsolated), view, reason));
            }
        }
        return Optional.empty();
    }

    public static Verdict judge(Member member, ClusterView view, Observation observation, DecisionPolicy policy) {
        InstanceSighting sighting = observation.sightingOf(member).orElse(null);
        if (sighting == null || isForeign(member, sighting) || !isUnresponsive(member, view)) {
            return Verdict.STAYS;
        }
        Optional<LifecycleState> parked =
                observation.instanceOf(member).flatMap(Instance::lifecycle).filter(LifecycleState::isParked);
        Optional<Duration> proof = timeToProve(sighting, parked.isPresent(), policy);
        if (proof.isEmpty() || mayBeIsolated(member, view, sighting)) {
            return Verdict.STAYS;
        }
        boolean proven = sighting.lasting().compareTo(proof.get()) >= 0
                && (sighting.state().terminal() || sighting.reads() >= 2);
        if (!proven) {
            return new Verdict(
                    Verdict.Kind.WAIT_FOR_TIME,
                    "confirmation that " + describeLoss(member, sighting, parked) + " ("
                            + ObservationText.duration(proof.get().minus(sighting.lasting())) + " left)");
        }
        return guardQuorum(member, view)
                .map(forbidden -> new Verdict(Verdict.Kind.WAIT_FOR_VOTERS, "more healthy voters: " + forbidden))
                .orElseGet(() -> new Verdict(Verdict.Kind.REMOVE, describeLoss(member, sighting, parked)));
    }

    /** Returns why the removal of a member would risk the quorum, or empty if it would not. */
    public static Optional<String> guardQuorum(Member member, ClusterView view) {
        List<Member> left = view.votersExcept(member);
        return QuorumRules.allowsForced(new Remove(member), view)
                ? Optional.empty()
                : Optional.of("without " + member + " the cluster needs " + ClusterView.quorumOf(left.size())
                        + " healthy voters and has "
                        + left.stream().filter(view::isReachable).count() + ObservationText.missingVoters(left, view));
    }

    /** Returns whether no etcd answers as this member. */
    public static boolean isUnresponsive(Member member, ClusterView view) {
        return ClusterFinder.isUnresponsive(view.stateOf(member));
    }

    /** Returns whether the member may only be isolated from this node: its machine runs and does not refuse connections. */
    private static boolean mayBeIsolated(Member member, ClusterView view, InstanceSighting sighting) {
        boolean running = switch (sighting.state()) {
            case PENDING, RUNNING, STOPPING, UNDESCRIBED -> true;
            case STOPPED, SHUTTING_DOWN, TERMINATED, NOT_FOUND -> false;
        };
        return running && !(view.stateOf(member) instanceof NotServing);
    }

    /** Returns whether the member belongs to no instance of this account. Such members are never removed. */
    public static boolean isForeign(Member member, InstanceSighting sighting) {
        return InstanceId.isCustomName(member.name()) && sighting.instance().isEmpty();
    }

    /** Returns whether the member belongs to no instance of this account. Until EC2 is asked, each member with a custom name counts as foreign. */
    public static boolean isForeign(Member member, Observation observation) {
        return observation
                .sightingOf(member)
                .map(sighting -> isForeign(member, sighting))
                .orElseGet(() -> InstanceId.isCustomName(member.name()));
    }

    /** Returns how long EC2 must report this state before the instance counts as gone, or empty if the state proves nothing. */
    private static Optional<Duration> timeToProve(InstanceSighting sighting, boolean parked, DecisionPolicy policy) {
        return switch (sighting.state()) {
            case SHUTTING_DOWN, TERMINATED -> Optional.of(Duration.ZERO);
            case NOT_FOUND -> timeToProveUnknown(sighting, policy);
            case UNDESCRIBED -> Optional.empty();
            case STOPPING, STOPPED -> Optional.of(policy.membership().removeAfter());
            case PENDING, RUNNING ->
                sighting.inGroup() && !parked
                        ? Optional.empty()
                        : Optional.of(policy.membership().removeAfter());
        };
    }

    private static Optional<Duration> timeToProveUnknown(InstanceSighting sighting, DecisionPolicy policy) {
        if (!sighting.isGone()) {
            return Optional.empty();
        }
        // Somebody may be adding a machine that is not in EC2.
        return Optional.of(
                sighting.instance().isPresent()
                        ? policy.membership().confirmAfter()
                        : policy.membership().removeAfter());
    }

    private static String describeLoss(Member member, InstanceSighting sighting, Optional<LifecycleState> parked) {
        String instance = sighting.instance()
                .map(InstanceId::toString)
                .orElse("the instance at " + member.peerUrls().getFirst().host());
        return switch (sighting.state()) {
            case SHUTTING_DOWN, TERMINATED -> instance + " is terminated";
            case NOT_FOUND -> "EC2 does not know " + instance;
            case UNDESCRIBED -> "EC2 does not answer for " + instance;
            case STOPPING, STOPPED -> instance + " is stopped";
            case PENDING, RUNNING ->
                instance
                        + parked.map(state -> " is in " + state + " and runs no etcd")
                                .orElse(" is outside the group");
        };
    }

    public static String quorumWithout(Member member, ClusterView view) {
        List<Member> left = view.votersExcept(member);
        return "without it, " + left.stream().filter(view::healthy).count() + " of " + left.size()
                + " voters are healthy, and quorum requires " + ClusterView.quorumOf(left.size());
    }
}
