package io.etcdaws.node.rules.takeover;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a node sees of its group with the derived settings. Decides whether its etcd may stop for the takeover.
 *
 * @param peers by the address of each instance. One serves only if both of its ports have answered
 */
public record TakeOverPreflight(HostAddress self, ScalingGroup group, Map<HostAddress, PeerState> peers) {
    /** Empty if etcd may stop. */
    public Optional<String> whyNotReady() {
        PeerState here = peers.getOrDefault(self, PeerState.Silent.NOT_ASKED);
        if (!(here instanceof Serving own) || !own.healthy() || memberOf(own).isEmpty()) {
            return Optional.of("this node must be a healthy voter, but with the derived settings, " + self + " "
                    + here.describe() + ". If etcd-aws needs a login or another certificate, add it with --set");
        }
        return whyNotOneCluster(own).or(() -> whyNotReplaceable(own)).or(() -> whyNeeded(own));
    }

    private Optional<String> whyNotOneCluster(Serving own) {
        Set<MemberId> found = new HashSet<>();
        for (Map.Entry<HostAddress, PeerState> peer : new TreeMap<>(peers).entrySet()) {
            String seen = peer.getKey() + " " + peer.getValue().describe();
            switch (peer.getValue()) {
                case Serving serving -> {
                    if (!serving.cluster().equals(own.cluster()) || !found.add(serving.self())) {
                        return Optional.of("the group has more than one cluster: " + seen
                                + ", which is not the cluster of the other instances");
                    }
                    if (serving.versions().api() != PeerState.Api.V3
                            || !EtcdVersion.parse(serving.versions().server()).atLeast(3, 4)) {
                        return Optional.of("each member needs etcd 3.4 or later with enable-grpc-gateway, but " + seen);
                    }
                }
                case PeerState.HoldsData _, PeerState.Forming _, PeerState.Silent _, PeerState.Rejected _ -> {
                    return Optional.of("each instance of the group must answer, but " + seen);
                }
                case PeerState.NotServing _ -> {}
            }
        }
        return group.clusterTag()
                .filter(tag -> !tag.names(own.cluster()) || tag.restore().isPresent())
                .map(tag -> "the group's tag says '" + tag + "', but this node serves cluster " + own.cluster()
                        + ". See " + ManualPage.RUNBOOKS.section("Set the tag"));
    }

    /** Periodic mode would remove or change such a member. */
    private Optional<String> whyNotReplaceable(Serving own) {
        for (Member member : own.members()) {
            if (ClusterFinder.whereItServes(member.id(), own.cluster(), peers)
                    .flatMap(group::findAt)
                    .filter(Instance::expected)
                    .isEmpty()) {
                return Optional.of(member.details() + " does not run on an instance that stays in the group "
                        + group.name() + ". Start its etcd, attach its instance, or remove the member");
            }
            if (member.peerUrls().stream().allMatch(url -> url.host().isLocal())) {
                return Optional.of("no new member could reach " + member.details()
                        + ". Change its peer URL to the address of its instance");
            }
        }
        return group.desiredInstances() < own.members().size()
                ? Optional.of("the group wants " + group.desiredInstances() + " instances, but the cluster has "
                        + own.members().size() + " members. Raise its desired capacity")
                : Optional.empty();
    }

    /** The only member of a cluster has nobody to wait for. */
    private Optional<String> whyNeeded(Serving own) {
        ClusterView view = new ClusterView(own.cluster(), List.of(), own.leader(), Map.of(), Set.of())
                .withMembers(own.members(), peers);
        if (view.noSpace()) {
            return Optional.of("the database is full, so the cluster refuses writes");
        }
        return view.whyAllAreNeeded(0)
                .or(() -> isAlone() || view.marginWhileAway(own.self(), view::hasCaughtUp) >= 0
                        ? Optional.empty()
                        : Optional.of("the cluster has no quorum without this member. Add a third member first"));
    }

    /** Only for a survey that is ready. */
    public Serving own() {
        if (peers.get(self) instanceof Serving own) {
            return own;
        }
        throw new IllegalStateException("the etcd at " + self + " does not serve");
    }

    public Member member() {
        return memberOf(own()).orElseThrow();
    }

    public boolean isAlone() {
        return own().members().size() == 1;
    }

    private static Optional<Member> memberOf(Serving etcd) {
        return etcd.members().stream()
                .filter(member -> member.id().equals(etcd.self()))
                .findFirst();
    }

    /** What members and clients rely on: the ids, the name and the URLs. Empty unless that etcd serves with a quorum. */
    public static Optional<List<String>> identityOf(PeerState state) {
        return state instanceof Serving etcd && etcd.healthy()
                ? memberOf(etcd)
                        .map(member -> List.of(
                                etcd.cluster().toString(),
                                member.id().toString(),
                                member.name(),
                                sorted(member.peerUrlTexts()),
                                sorted(member.clientUrls())))
                : Optional.empty();
    }

    private static String sorted(List<String> urls) {
        return String.join(",", new TreeSet<>(urls));
    }
}
