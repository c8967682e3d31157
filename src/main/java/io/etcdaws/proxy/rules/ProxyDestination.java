package io.etcdaws.proxy.rules;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A member to which a proxy may send clients.
 *
 * @param address never a DNS name
 * @param reserve why it gets new clients only if no other member can take them; empty for most members
 */
public record ProxyDestination(String name, HostAddress address, Optional<String> reserve) {

    /** Empty unless a single cluster has quorum, or the tag names one of several. The proxy then keeps its last list. */
    public static List<ProxyDestination> in(Observation seen) {
        Optional<ClusterView> cluster = taggedOfSeveral(seen).or(() -> ObservedCluster.withQuorum(seen));
        Map<HostAddress, ProxyDestination> found = new TreeMap<>();
        cluster.ifPresent(view -> {
            for (Member member : view.members()) {
                addressOf(member, view, seen)
                        .ifPresent(address -> found.putIfAbsent(
                                address,
                                new ProxyDestination(member.toString(), address, whyReserve(member, view, seen))));
            }
        });
        return List.copyOf(found.values());
    }

    /** The tagged cluster counts even without quorum: clients must not write to another one. */
    private static Optional<ClusterView> taggedOfSeveral(Observation seen) {
        if (ClusterFinder.clustersOfTheGroup(seen).size() < 2) {
            return Optional.empty();
        }
        Map<HostAddress, PeerState> peers = new TreeMap<>(seen.peers());
        peers.values()
                .removeIf(peer -> peer.reportedCluster()
                        .filter(id -> seen.tag().filter(tag -> tag.names(id)).isEmpty())
                        .isPresent());
        return seen.with(peers).clusters().view();
    }

    /** Another etcd may have got the address of a dead member, and would pass the check. */
    private static Optional<HostAddress> addressOf(Member member, ClusterView view, Observation seen) {
        return Stream.of(
                        seen.addressOf(member, view.id()),
                        seen.instanceOf(member).flatMap(Instance::address),
                        Optional.of(member.peerUrls().getFirst().host()))
                .flatMap(Optional::stream)
                .filter(address -> !address.isName())
                .findFirst()
                .filter(address ->
                        seen.peers().getOrDefault(address, PeerState.Silent.NOT_ASKED).reportedCluster().stream()
                                .allMatch(view.id()::equals));
    }

    private static Optional<String> whyReserve(Member member, ClusterView view, Observation seen) {
        if (member.learner()) {
            return Optional.of("it is a learner");
        }
        Predicate<Member> leaves =
                voter -> seen.instanceOf(voter).filter(it -> !it.expected()).isPresent();
        return leaves.test(member) && !view.voters().stream().allMatch(leaves)
                ? Optional.of("it is about to leave")
                : Optional.empty();
    }

    int weight() {
        return reserve.isPresent() ? 0 : 1;
    }
}
