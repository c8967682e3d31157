package io.etcdaws.membership;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** An auto scaling group with all its instances, sorted by id. */
public record Group(String name, int desiredCapacity, List<Instance> instances, Optional<ClusterTag> clusterTag) {
    public Group {
        instances =
                instances.stream().sorted(Comparator.comparing(Instance::id)).toList();
    }

    public Group withInstances(List<Instance> others) {
        return new Group(name, desiredCapacity, others, clusterTag);
    }

    public Set<InstanceId> instanceIds() {
        return instances.stream().map(Instance::id).collect(Collectors.toSet());
    }

    public Optional<Instance> find(InstanceId id) {
        for (Instance instance : instances) {
            if (instance.id().equals(id)) {
                return Optional.of(instance);
            }
        }
        return Optional.empty();
    }

    public Optional<Instance> findAt(Address host) {
        for (Instance instance : instances) {
            if (instance.isAt(host)) {
                return Optional.of(instance);
            }
        }
        return Optional.empty();
    }

    /** Whether an instance of the group may still run, or run again. */
    boolean mayReturn(InstanceId id) {
        return find(id).filter(instance -> !instance.state().terminal()).isPresent();
    }

    /** The instance of a member, by its name or else by its addresses. */
    Optional<Instance> instanceOf(Member member) {
        return InstanceId.fromName(member.name())
                .map(this::find)
                .orElseGet(() -> member.peerUrls().stream()
                        .flatMap(url -> findAt(url.host()).stream())
                        .findFirst());
    }

    /** The instances that should be members, sorted by id. */
    public List<Instance> expected() {
        return instances.stream().filter(Instance::expected).toList();
    }

    /** The instances that may have data: expected ones, and those that are leaving but still exist. */
    public List<Instance> mayHoldData() {
        return instances.stream()
                .filter(instance -> instance.expected() || instance.isLeaving())
                .toList();
    }

    /** Whether no instance that may have data runs an etcd with data. */
    public boolean isQuiet(Map<Address, PeerState> peers) {
        return mayHoldData().stream()
                .flatMap(instance -> instance.address().stream())
                .allMatch(address ->
                        peers.getOrDefault(address, PeerState.Silent.NOT_ASKED).isQuiet());
    }

    /**
     * The clusters with data on the group's instances and this node. An address in a member list may belong to somebody
     * else's machine by now, whose cluster does not count.
     */
    public Set<ClusterId> clusters(Map<Address, PeerState> peers, Node self) {
        return peers.entrySet().stream()
                .filter(peer -> peer.getKey().equals(self.address())
                        || findAt(peer.getKey()).isPresent())
                .flatMap(peer -> peer.getValue().reportedCluster().stream())
                .collect(Collectors.toSet());
    }
}
