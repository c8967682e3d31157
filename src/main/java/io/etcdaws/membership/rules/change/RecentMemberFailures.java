package io.etcdaws.membership.rules.change;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * Remembers when each member last failed. Voters that fail in turn look healthy in most rounds, but the quorum needs all of them. A failure is a round
 * that saw the member down, or a start of a voter's etcd.
 */
public record RecentMemberFailures(Map<MemberId, MonotonicTime> failedAt) {
    public static final RecentMemberFailures NONE = new RecentMemberFailures(Map.of());

    /** A failure counts for this multiple of {@code remove-after}, because the failures of a member that stays unhealthy are up to that far apart. */
    private static final int COUNTS_FOR = 3;

    public RecentMemberFailures {
        failedAt = Map.copyOf(failedAt);
    }

    public static Duration countFor(DecisionPolicy policy) {
        return policy.membership().removeAfter().multipliedBy(COUNTS_FOR);
    }

    /**
     * Returns whether the round asks the voters for how long they have run. A node does that while its member is about to leave, because its
     * rounds may have missed a short failure of another voter.
     */
    public static boolean needsUptimes(
            LocalNode self, ScalingGroup group, Map<HostAddress, PeerState> peers, DecisionPolicy policy) {
        return policy.periodic().isPresent()
                && group.find(self.id()).filter(Instance::expected).isEmpty()
                && peers.values().stream()
                        .flatMap(peer -> peer.reportedMembers().stream())
                        .anyMatch(member -> member.isAt(self.address())
                                || member.name().equals(self.id().value()));
    }

    /** Adds a round. */
    public RecentMemberFailures after(
            FoundClusters found, Map<MemberId, Duration> uptimes, MonotonicTime now, DecisionPolicy policy) {
        Map<MemberId, MonotonicTime> next = new HashMap<>(failedAt);
        uptimes.forEach((voter, uptime) ->
                next.merge(voter, now.minus(uptime), BinaryOperator.maxBy(Comparator.naturalOrder())));
        found.view()
                .ifPresent(view -> view.members().stream()
                        .filter(member -> member.started() && isDown(member, view, found.serves()))
                        .forEach(member -> next.put(member.id(), now)));
        next.values().removeIf(at -> !at.plus(countFor(policy)).isAfter(now));
        return new RecentMemberFailures(next);
    }

    /** A learner is unhealthy while it catches up, and all voters are unhealthy without a quorum. Neither is a failure of that member. */
    private static boolean isDown(Member member, ClusterView view, boolean hasQuorum) {
        if (member.learner()) {
            return view.stateOf(member) instanceof NotServing;
        }
        return hasQuorum ? !view.healthy(member) : !(view.stateOf(member) instanceof Serving);
    }

    /**
     * Returns why the quorum may need the vote of a member that could leave now, or empty if it would not. The removal of one of an even
     * number of voters lowers the quorum, so it never reduces the fault tolerance.
     */
    public static Optional<String> whyNeeded(
            Member member, ClusterView view, Observation observation, DecisionPolicy policy) {
        if (member.learner() || !member.started() || view.voters().size() % 2 == 0) {
            return Optional.empty();
        }
        List<Member> others = view.votersExcept(member);
        List<String> unsteady = others.stream()
                .filter(voter -> !view.isReachable(voter)
                        || observation.history().waits().recentlyFailed().contains(voter.id()))
                .map(Member::toString)
                .toList();
        return others.size() - unsteady.size() >= ClusterView.quorumOf(others.size())
                ? Optional.empty()
                : Optional.of("etcd on " + String.join(" and ", unsteady) + " has failed or started within the last "
                        + ObservationText.duration(countFor(policy))
                        + ". Without the member on this node, the next failure would cost the quorum");
    }
}
