package io.etcdaws.model;

import io.etcdaws.model.FoundClusters.Kind;
import io.etcdaws.model.PeerState.Forming;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.MemberWithData;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the cluster in the answers of the peers, and the member list to trust. */
public final class ClusterFinder {
    private ClusterFinder() {}

    public static FoundClusters find(ScalingGroup group, LocalNode self, Map<HostAddress, PeerState> probed) {
        return findAmong(clustersOf(group, self, probed), group, self, probed);
    }

    /** Like {@link Observation#clusters}, as if the group had no other cluster than this one. */
    static FoundClusters findOnly(ClusterId cluster, Observation observation) {
        return findAmong(Set.of(cluster), observation.group(), observation.self(), observation.peers());
    }

    private static FoundClusters findAmong(
            Set<ClusterId> own, ScalingGroup group, LocalNode self, Map<HostAddress, PeerState> probed) {
        // Sorted, so that the same observation always gives the same result.
        Map<HostAddress, PeerState> peers = new TreeMap<>(probed);
        List<PeerState> answers = peers.values().stream()
                .filter(state -> state.reportedCluster().map(own::contains).orElse(true))
                .toList();
        List<Serving> healthy =
                only(answers, Serving.class).filter(Serving::healthy).toList();
        if (healthy.isEmpty()) {
            return findWithoutQuorum(answers, peers, group);
        }
        List<ClusterId> ids = healthy.stream().map(Serving::cluster).distinct().toList();
        boolean several = ids.size() > 1
                || DuplicateEtcdIds.in(group, self, peers).stream()
                        .anyMatch(it -> ids.contains(it.onFirst().cluster()) && it.areSeparateClusters());
        return several
                ? new FoundClusters(Kind.SEVERAL_WITH_QUORUM, ids, Optional.empty())
                : findWithQuorum(healthy, peers, group);
    }

    /** Like {@link Observation#clusters}, but a cluster that has a leader counts as serving although it has the alarm CORRUPT. */
    public static FoundClusters findApartFromAlarm(Observation observation) {
        Map<HostAddress, PeerState> peers = new HashMap<>(observation.peers());
        peers.replaceAll((_, state) -> state instanceof Serving serving ? serving.apartFromAlarm() : state);
        return peers.equals(observation.peers())
                ? observation.clusters()
                : find(observation.group(), observation.self(), peers);
    }

    /**
     * The clusters on the group's own addresses, except replaced ones. Until the replacement has formed, the old
     * cluster may still return.
     */
    public static Set<ClusterId> clustersOfTheGroup(Observation observation) {
        return clustersOf(observation.group(), observation.self(), observation.peers());
    }

    private static Set<ClusterId> clustersOf(ScalingGroup group, LocalNode self, Map<HostAddress, PeerState> peers) {
        Set<ClusterId> clusters = new HashSet<>(group.clusters(peers, self));
        group.clusterTag().filter(tag -> !tag.forming()).ifPresent(tag -> clusters.removeIf(tag::replaces));
        return clusters;
    }

    /** The cluster of an etcd that runs, whether or not it has had a quorum. */
    public static Optional<ClusterId> clusterOf(PeerState state) {
        return state.reportedCluster().or(() -> waitsFor(state));
    }

    /** The cluster of an etcd that runs but has had no quorum since its start. */
    public static Optional<ClusterId> waitsFor(PeerState state) {
        return switch (state) {
            case Forming forming -> Optional.of(forming.cluster());
            case HoldsData data -> Optional.of(data.cluster());
            case Serving _, NotServing _, Silent _, Rejected _ -> Optional.empty();
        };
    }

    private static FoundClusters findWithQuorum(
            List<Serving> healthy, Map<HostAddress, PeerState> peers, ScalingGroup group) {
        List<ClusterId> ids = List.of(healthy.getFirst().cluster());
        Optional<ClusterView> view = leader(healthy)
                .or(() -> agreedByMajority(healthy))
                .map(source -> view(source.cluster(), source.members(), source.leader(), peers, group));
        return new FoundClusters(view.isPresent() ? Kind.QUORUM : Kind.NO_RELIABLE_LIST, ids, view);
    }

    /** The leader with the latest term, because a former leader may not have noticed that it was replaced. */
    private static Optional<Serving> leader(List<Serving> healthy) {
        List<Serving> leaders = healthy.stream().filter(Serving::leads).toList();
        long term = leaders.stream()
                .mapToLong(serving -> serving.position().term())
                .max()
                .orElse(0);
        return firstIfAllAgree(leaders.stream()
                .filter(source -> source.position().term() == term)
                .filter(source ->
                        source.members().stream().anyMatch(member -> member.id().equals(source.self())))
                .toList());
    }

    /** The first source, if all sources list the same members. */
    private static Optional<Serving> firstIfAllAgree(List<Serving> sources) {
        return sources.stream()
                .findFirst()
                .filter(first -> sources.stream().allMatch(source -> sameMembers(source.members(), first.members())));
    }

    private static Optional<Serving> agreedByMajority(List<Serving> healthy) {
        return firstIfAllAgree(healthy.stream()
                .filter(it -> hasMajority(it.members(), healthy))
                .toList());
    }

    private static boolean hasMajority(List<Member> list, List<Serving> healthy) {
        List<MemberId> voters =
                list.stream().filter(Member::voter).map(Member::id).toList();
        Stream<Serving> agreeing = healthy.stream().filter(peer -> sameMembers(peer.members(), list));
        long votes =
                agreeing.map(Serving::self).filter(voters::contains).distinct().count();
        return votes >= ClusterView.quorumOf(voters.size());
    }

    public static boolean sameMembers(List<Member> one, List<Member> other) {
        return one.size() == other.size() && new HashSet<>(one).equals(new HashSet<>(other));
    }

    private static FoundClusters findWithoutQuorum(
            List<PeerState> answers, Map<HostAddress, PeerState> peers, ScalingGroup group) {
        List<ClusterId> ids = only(answers, MemberWithData.class)
                .map(MemberWithData::cluster)
                .distinct()
                .toList();
        if (ids.size() != 1) {
            return new FoundClusters(ids.isEmpty() ? Kind.NOTHING : Kind.SEVERAL_WITHOUT_QUORUM, ids, Optional.empty());
        }
        List<Member> members = only(answers, Serving.class)
                .filter(peer -> !peer.members().isEmpty())
                .max(Comparator.comparingLong(
                                (Serving serving) -> serving.position().term())
                        .thenComparingLong(serving -> serving.position().index()))
                .map(Serving::members)
                .or(() -> only(answers, HoldsData.class).map(HoldsData::members).findFirst())
                .orElse(List.of());
        return new FoundClusters(
                Kind.NO_QUORUM, ids, Optional.of(view(ids.getFirst(), members, Optional.empty(), peers, group)));
    }

    private static ClusterView view(
            ClusterId id,
            List<Member> members,
            Optional<MemberId> leader,
            Map<HostAddress, PeerState> peers,
            ScalingGroup group) {
        Map<MemberId, PeerState> states = new HashMap<>();
        members.forEach(member -> states.put(member.id(), stateOf(member, id, peers)));
        Set<MemberId> moved = members.stream()
                .filter(member -> hasMoved(member, id, peers, group))
                .map(Member::id)
                .collect(Collectors.toSet());
        return new ClusterView(id, members, leader, states, moved);
    }

    /**
     * Whether a member serves at another address than its peer URLs say. An answer at a local host proves nothing for other machines,
     * so it does not count for a member that also answers at the address of an instance.
     */
    private static boolean hasMoved(
            Member member, ClusterId cluster, Map<HostAddress, PeerState> peers, ScalingGroup group) {
        List<HostAddress> answering = peers.keySet().stream()
                .filter(address -> isMember(peers.get(address), member.id(), cluster))
                .toList();
        List<HostAddress> ofInstances = answering.stream()
                .filter(address -> group.findAt(address).isPresent())
                .toList();
        List<HostAddress> forLocalHosts = ofInstances.isEmpty() ? answering : ofInstances;
        return !answering.isEmpty()
                && member.peerUrls().stream()
                        .map(PeerUrl::host)
                        .noneMatch(host -> host.isLocal()
                                ? forLocalHosts.contains(host)
                                : host.isName() || answering.contains(host));
    }

    public static boolean isMember(@Nullable PeerState state, MemberId member, ClusterId cluster) {
        return state instanceof Serving serving
                && serving.self().equals(member)
                && serving.cluster().equals(cluster);
    }

    /** The state of a member, wherever it serves. Otherwise any state at its peer URLs that does not prove it absent. */
    private static PeerState stateOf(Member member, ClusterId cluster, Map<HostAddress, PeerState> peers) {
        return whereItServes(member.id(), cluster, peers)
                .<PeerState>map(peers::get)
                .orElseGet(() -> stateAtItsUrls(member, cluster, peers));
    }

    /** The address at which an etcd answers with this member's id. It may differ from the peer URL, and is local only if no other answers. */
    public static Optional<HostAddress> whereItServes(
            MemberId member, ClusterId cluster, Map<HostAddress, PeerState> peers) {
        return peers.entrySet().stream()
                .filter(peer -> isMember(peer.getValue(), member, cluster))
                .map(Map.Entry::getKey)
                .min(Comparator.comparing(HostAddress::isLocal).thenComparing(Comparator.naturalOrder()));
    }

    private static PeerState stateAtItsUrls(Member member, ClusterId cluster, Map<HostAddress, PeerState> peers) {
        List<PeerState> seen = member.peerUrls().stream()
                .map(url -> peers.getOrDefault(url.host(), Silent.NOT_ASKED))
                .map(state -> asSeenOf(member, cluster, state))
                .toList();
        return seen.stream()
                .filter(state -> !isUnresponsive(state))
                .findFirst()
                .or(() -> seen.stream().filter(Silent.class::isInstance).findFirst())
                .orElseGet(NotServing::new);
    }

    /**
     * Whether a probe found no etcd. Silence counts, because the address of a terminated instance does not refuse
     * connections. An address that was not probed does not count.
     */
    public static boolean isUnresponsive(PeerState state) {
        return switch (state) {
            case NotServing _ -> true;
            case Silent silent -> !silent.equals(Silent.NOT_ASKED);
            case Serving _, Forming _, HoldsData _, Rejected _ -> false;
        };
    }

    private static PeerState asSeenOf(Member member, ClusterId cluster, PeerState state) {
        // If another instance has the address now, another member answers there.
        boolean anotherMember = state instanceof Serving && !isMember(state, member.id(), cluster);
        return anotherMember ? new NotServing() : state;
    }

    private static <T> Stream<T> only(Collection<PeerState> states, Class<T> type) {
        return states.stream().filter(type::isInstance).map(type::cast);
    }
}
