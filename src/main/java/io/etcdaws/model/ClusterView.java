package io.etcdaws.model;

import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster as seen in one round.
 *
 * @param members its members, sorted by id
 * @param states what a probe saw of each member
 * @param moved the members that serve at another address than their peer URLs say, so that the others cannot
 *     connect to them
 */
public record ClusterView(
        ClusterId id,
        List<Member> members,
        Optional<MemberId> leader,
        Map<MemberId, PeerState> states,
        Set<MemberId> moved) {
    /**
     * How many log entries an up-to-date member may be behind. It and the leader are probed one after the other, and a busy
     * etcd writes 10,000 entries a second. etcd sends a snapshot to a member that is 5000 entries behind.
     */
    private static final long MOST_ENTRIES_BEHIND = 1_000;

    public ClusterView {
        members = members.stream().sorted(Comparator.comparing(Member::id)).toList();
        states = Map.copyOf(states);
        moved = Set.copyOf(moved);
    }

    public static int quorumOf(int voters) {
        return voters / 2 + 1;
    }

    public Optional<Member> find(MemberId id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    /** This view with a newer list of members. Those that serve at none of the addresses count as not asked. */
    public ClusterView withMembers(List<Member> newer, Map<HostAddress, PeerState> peers) {
        Map<MemberId, PeerState> known = newer.stream()
                .collect(Collectors.toMap(
                        Member::id,
                        it -> ClusterFinder.whereItServes(it.id(), id, peers)
                                .map(peers::get)
                                .orElse(PeerState.Silent.NOT_ASKED)));
        return new ClusterView(id, newer, leader, known, moved);
    }

    public List<Member> voters() {
        return members.stream().filter(Member::voter).toList();
    }

    /** What a probe saw of the member. */
    public PeerState stateOf(Member member) {
        return Objects.requireNonNull(states.get(member.id()), "a member without a state");
    }

    public boolean serves(Member member) {
        return stateOf(member) instanceof PeerState.Serving;
    }

    /** The peers that serve this cluster. Another cluster with the same token may have the same member ids. */
    public Stream<PeerState.Serving> servingAmong(List<PeerState> peers) {
        return peers.stream()
                .flatMap(peer -> peer instanceof PeerState.Serving serving ? Stream.of(serving) : Stream.empty())
                .filter(serving -> serving.cluster().equals(id));
    }

    /** Whether a probe saw the member serve this cluster with quorum. */
    public boolean healthy(Member member) {
        return stateOf(member) instanceof PeerState.Serving serving && serving.healthy();
    }

    /** Whether the member is healthy and the others can connect to it. */
    public boolean isReachable(Member member) {
        return healthy(member) && !moved.contains(member.id());
    }

    public int healthyVoters() {
        return (int) voters().stream()
                .filter(voter -> voters().size() == 1 ? healthy(voter) : isReachable(voter))
                .count();
    }

    public boolean leads(Member member) {
        return leader.filter(member.id()::equals).isPresent();
    }

    /** Whether the member is healthy and up to date with the leader. */
    public boolean hasCaughtUp(Member member) {
        Optional<Long> ofLeader = leader.flatMap(this::find).flatMap(this::index);
        Optional<Long> own = index(member);
        return member.started()
                && ofLeader.isPresent()
                && own.isPresent()
                && ofLeader.get() - own.get() <= MOST_ENTRIES_BEHIND;
    }

    /**
     * Why no member may be out of service now, not even for a moment; empty if one may.
     *
     * @param wanted the number of voters that the cluster is meant to have
     */
    public Optional<String> whyAllAreNeeded(int wanted) {
        int voters = voters().size();
        if (voters < wanted && voters < 3) {
            return Optional.of("only " + voters + " of " + wanted + " voters have joined so far");
        }
        return members.stream()
                .flatMap(member -> {
                    if (member.learner()) {
                        return Stream.of(member + " is a learner, and needs the others until it has a vote");
                    }
                    return hasCaughtUp(member) ? Stream.empty() : Stream.of(member + " is not healthy and up to date");
                })
                .findFirst();
    }

    /** The applied log index; empty if the member is unhealthy or does not report it. */
    private Optional<Long> index(Member member) {
        return stateOf(member) instanceof PeerState.Serving serving
                        && serving.healthy()
                        && serving.position().index() > 0
                ? Optional.of(serving.position().index())
                : Optional.empty();
    }

    /** The member's version of etcd. A member that does not serve counts as having the oldest one. */
    public EtcdVersion versionOf(Member member) {
        return EtcdVersion.parse(
                stateOf(member) instanceof PeerState.Serving serving
                        ? serving.versions().server()
                        : "");
    }

    /** The member's database file; unknown if the member does not serve. */
    public DatabaseStatus databaseOf(Member member) {
        return stateOf(member) instanceof PeerState.Serving serving ? serving.database() : DatabaseStatus.UNKNOWN;
    }

    public DatabaseStatus databaseOfLeader() {
        return leader.flatMap(this::find).map(this::databaseOf).orElse(DatabaseStatus.UNKNOWN);
    }

    /** Whether etcd refuses writes, because the database of a member has reached its quota. */
    public boolean noSpace() {
        return members.stream().map(this::databaseOf).anyMatch(DatabaseStatus::noSpace);
    }

    /** Whether members count as healthy although they report the alarm CORRUPT, see {@link PeerState.Serving#apartFromAlarm}. */
    public boolean ignoresAlarm() {
        return members.stream()
                .anyMatch(member -> healthy(member) && databaseOf(member).corrupt());
    }

    /** Returns how many of the voters that count may fail without costing the quorum. The margin is negative if they are no quorum. */
    public int margin(Predicate<Member> counts) {
        return marginOf(voters().stream().filter(counts), voters().size());
    }

    /** Returns the margin while a member is out of service, but keeps its vote. */
    public int marginWhileAway(MemberId away, Predicate<Member> counts) {
        return margin(counts.and(voter -> !voter.id().equals(away)));
    }

    /** Returns the margin after a change. An added voter does not count, because it has not started. Neither does one whose new URL may be wrong. */
    public int marginAfter(MembershipChange change, Predicate<Member> counts) {
        Stream<Member> voting = members.stream()
                .filter(it -> change.changedMember().equals(Optional.of(it.id())) ? change.givesVote() : it.voter());
        return marginOf(voting.filter(counts), votersAfter(change));
    }

    public int votersAfter(MembershipChange change) {
        return switch (change) {
            case Remove(var member, var _) -> votersExcept(member).size();
            case Add _, Promote _, Update _ -> voters().size() + (change.givesVote() ? 1 : 0);
        };
    }

    private static int marginOf(Stream<Member> counted, int voters) {
        return (int) counted.count() - quorumOf(voters);
    }

    public List<Member> votersExcept(Member member) {
        return voters().stream()
                .filter(voter -> !voter.id().equals(member.id()))
                .toList();
    }
}
