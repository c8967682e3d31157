package io.etcdaws.model;

import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.ScalingProcess;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.MemberSettings;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An auto scaling group with all its instances, sorted by id.
 *
 * @param desiredCapacity in the group's own unit; see {@link #desiredInstances}
 * @param weights how much each instance counts toward the desired capacity; 1 if it is missing
 * @param mixesLaunchTemplates whether its instances come from different launch templates, or versions of one
 */
public record ScalingGroup(
        String name,
        int desiredCapacity,
        List<Instance> instances,
        GroupRecord record,
        Map<InstanceId, Integer> weights,
        Set<ScalingProcess> suspended,
        boolean mixesLaunchTemplates) {
    public ScalingGroup {
        instances =
                instances.stream().sorted(Comparator.comparing(Instance::id)).toList();
        weights = Map.copyOf(weights);
        suspended = Set.copyOf(suspended);
    }

    /** A group with one cluster, whose desired capacity counts instances. */
    public ScalingGroup(String name, int desiredCapacity, List<Instance> instances, Optional<ClusterTag> clusterTag) {
        this(name, desiredCapacity, instances, GroupRecord.in(Map.of()).with(clusterTag), Map.of(), Set.of(), false);
    }

    /** Returns the tag that names the group's cluster. The announcement of a first cluster names none, see {@link ClusterTag#ofFounders}. */
    public Optional<ClusterTag> clusterTag() {
        return record.cluster().filter(tag -> !tag.namesOnlyFounders());
    }

    public ScalingGroup withInstances(List<Instance> others) {
        return new ScalingGroup(name, desiredCapacity, others, record, weights, suspended, mixesLaunchTemplates);
    }

    ScalingGroup with(GroupRecord other) {
        return new ScalingGroup(name, desiredCapacity, instances, other, weights, suspended, mixesLaunchTemplates);
    }

    /**
     * The desired capacity as a number of instances. If weights differ, it errs upwards: missing instances count as the lightest, and an
     * instance is surplus only if the heaviest could go. So more than half of this number is always more than half of the capacity.
     */
    public int desiredInstances() {
        if (weights.isEmpty() || desiredCapacity == 0) {
            return desiredCapacity;
        }
        List<Integer> heaviestFirst = fillingCapacity().stream()
                .map(instance -> weights.getOrDefault(instance.id(), 1))
                .sorted(Comparator.reverseOrder())
                .toList();
        long surplus = heaviestFirst.stream().mapToLong(Integer::longValue).sum() - desiredCapacity;
        int count = heaviestFirst.size();
        if (surplus < 0) {
            return count - (int) Math.floorDiv(surplus, lightest());
        }
        for (int weight : heaviestFirst) {
            surplus -= weight;
            if (surplus >= 0) {
                count--;
            }
        }
        return count;
    }

    /** The desired capacity at which the group launches one more instance. */
    public int capacityForOneMore() {
        return lightest()
                + fillingCapacity().stream()
                        .mapToInt(instance -> weights.getOrDefault(instance.id(), 1))
                        .sum();
    }

    /** The desired capacity after this many instances were attached. Their weights are unknown, so each counts as the heaviest. */
    public int capacityWith(int attached) {
        return desiredCapacity
                + attached * weights.values().stream().max(Integer::compare).orElse(1);
    }

    private int lightest() {
        return instances.stream()
                .mapToInt(instance -> weights.getOrDefault(instance.id(), 1))
                .min()
                .orElse(1);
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

    public Optional<Instance> findAt(HostAddress host) {
        for (Instance instance : instances) {
            if (instance.isAt(host)) {
                return Optional.of(instance);
            }
        }
        return Optional.empty();
    }

    /** Whether an instance of the group may still run, or run again. */
    public boolean mayReturn(InstanceId id) {
        return find(id).filter(instance -> !instance.state().terminal()).isPresent();
    }

    /** The instance of a member, by its name or else by its addresses. */
    public Optional<Instance> instanceOf(Member member) {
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

    /** The expected instances that count toward the desired capacity, sorted by id. */
    public List<Instance> fillingCapacity() {
        return instances.stream().filter(Instance::fillsCapacity).toList();
    }

    /** Whether the group has fewer instances than its desired capacity. */
    public boolean lacksInstances() {
        return fillingCapacity().size() < desiredInstances();
    }

    /** The instances that may have data: expected ones, and those that are leaving but still exist. */
    public List<Instance> mayHoldData() {
        return instances.stream()
                .filter(instance -> instance.expected() || instance.isLeaving())
                .toList();
    }

    /** Whether no instance that may have data runs an etcd with data. */
    public boolean isQuiet(Map<HostAddress, PeerState> peers) {
        return mayHoldData().stream().noneMatch(Instance::isUndescribed)
                && mayHoldData().stream()
                        .flatMap(instance -> instance.address().stream())
                        .allMatch(address -> peers.getOrDefault(address, PeerState.Silent.NOT_ASKED)
                                .isQuiet());
    }

    /**
     * The clusters with data on the group's instances and this node. An address in a member list may belong to somebody
     * else's machine by now, whose cluster does not count.
     */
    public Set<ClusterId> clusters(Map<HostAddress, PeerState> peers, LocalNode self) {
        return peers.entrySet().stream()
                .filter(peer -> peer.getKey().equals(self.address())
                        || findAt(peer.getKey()).isPresent())
                .flatMap(peer -> peer.getValue().reportedCluster().stream())
                .collect(Collectors.toSet());
    }

    /** Returns whether the marks say that the members have this trait. The marks of former members only count if there are no others. */
    public boolean hasMarked(MemberSettings.Trait trait) {
        return record.allHave(trait, it -> find(it).isPresent())
                .or(() -> record.allHave(trait, _ -> true))
                .orElse(false);
    }
}
