package io.etcdaws.membership.rules.change;

import io.etcdaws.membership.rules.lifecycle.LaunchHookHeartbeatRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the new members that no other machine has reached. Behind a firewall that drops incoming connections, etcd still replicates through the
 * connections that it opens, and looks healthy to its own node. Such a member gets no vote, and its instance does not go into service.
 *
 * <p>The proof is a connection to the member's peer port, either by another node, or by the etcd of a voter. etcd reports its connections within ten
 * seconds, so the proof needs no etcd-aws on the other nodes.
 *
 * <p>Limit: if only the client port is closed, the member's own node promotes it when its turn comes. It cannot tell that from a group whose other
 * nodes run no periodic mode.
 *
 * @param reached holds the members with a proof
 * @param unreachedSince says since when each other new member has served without one
 */
public record MemberReachability(Set<MemberId> reached, Map<MemberId, MonotonicTime> unreachedSince) {
    public static final MemberReachability NONE = new MemberReachability(Set.of(), Map.of());

    private static final Duration UNTIL_REPORTED = Duration.ofSeconds(30);

    public MemberReachability {
        reached = Set.copyOf(reached);
        unreachedSince = Map.copyOf(unreachedSince);
    }

    /** Returns the members that still need a proof: the learners, and this node's member while the launch hook holds its instance. */
    public Set<MemberId> inDoubt(LocalNode self, ScalingGroup group, Map<HostAddress, PeerState> peers) {
        Stream<Serving> launching = peers.get(self.address()) instanceof Serving own
                        && LaunchHookHeartbeatRules.holds(group, self.id())
                        && hasWitnesses(own, peers)
                ? Stream.of(own)
                : Stream.empty();
        return Stream.concat(launching, serving(peers).filter(Serving::learner))
                .filter(Serving::healthy)
                .map(Serving::self)
                .filter(member -> !reached.contains(member))
                .collect(Collectors.toSet());
    }

    /** Returns whether a proof is possible. No other member can reach a sole voter, and etcd before 3.4 might not report its connections. */
    private static boolean hasWitnesses(Serving own, Map<HostAddress, PeerState> peers) {
        return own.members().stream().filter(Member::voter).count() != 1
                && serving(peers)
                        .allMatch(
                                it -> EtcdVersion.parse(it.versions().server()).atLeast(3, 4));
    }

    private static Stream<Serving> serving(Map<HostAddress, PeerState> peers) {
        return peers.values().stream().filter(Serving.class::isInstance).map(Serving.class::cast);
    }

    public MemberReachability after(
            Set<MemberId> inDoubt, Set<MemberId> proven, Map<HostAddress, PeerState> peers, MonotonicTime now) {
        Set<MemberId> known = serving(peers)
                .map(Serving::self)
                .filter(member -> reached.contains(member) || proven.contains(member))
                .collect(Collectors.toSet());
        Map<MemberId, MonotonicTime> since = inDoubt.stream()
                .filter(member -> !known.contains(member))
                .collect(Collectors.toMap(member -> member, member -> unreachedSince.getOrDefault(member, now)));
        return new MemberReachability(known, since);
    }

    public static boolean isUnreached(Member member, Observation observation) {
        return observation.history().waits().unreachedSince().containsKey(member.id());
    }

    /** Reports the members of the group that have stayed unreached for longer than a proof takes. */
    public static List<Condition> conditions(ClusterView view, Observation observation) {
        Map<MemberId, MonotonicTime> since = observation.history().waits().unreachedSince();
        return view.members().stream()
                .filter(member -> Optional.ofNullable(since.get(member.id()))
                        .filter(it -> observation.hasPassed(UNTIL_REPORTED, it))
                        .isPresent())
                .filter(observation::expects)
                .map(member -> new Condition(
                        Condition.Kind.UNREACHED_MEMBER,
                        "no other member has reached " + member + " at " + String.join(", ", member.peerUrlTexts())
                                + (member.learner()
                                        ? ", so it gets no vote"
                                        : ", so its instance does not go into service"),
                        "let the other members connect to etcd's ports on " + member
                                + ". Check the firewall of its AMI, and its security group"))
                .toList();
    }
}
