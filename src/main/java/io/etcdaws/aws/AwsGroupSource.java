package io.etcdaws.aws;

import io.etcdaws.aws.Ec2Instances.Described;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.ClusterMark;
import io.etcdaws.membership.Group;
import io.etcdaws.membership.Instance;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.InstanceState;
import io.etcdaws.membership.LifecycleState;
import io.etcdaws.membership.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingInstanceDetails;
import software.amazon.awssdk.services.autoscaling.model.TagDescription;

/** Reads the group and its instances from the Auto Scaling and EC2 APIs. */
public final class AwsGroupSource implements GroupSource {
    private static final String BY_ID = "instance-id";
    /**
     * Covers the secondary addresses of every interface, whereas {@code private-ip-address} covers only one address.
     */
    private static final String BY_IPV4 = "network-interface.addresses.private-ip-address";

    private static final String BY_IPV6 = "network-interface.ipv6-addresses.ipv6-address";
    private static final String BY_DNS_NAME = "private-dns-name";

    private final SdkConnections connections;
    private final AwsSettings settings;

    private AwsGroupSource(SdkConnections connections, AwsSettings settings) {
        this.connections = connections;
        this.settings = settings;
    }

    /**
     * Creates a source for the node's region.
     *
     * @param listener is notified of every call
     */
    public static AwsGroupSource create(ActorSystem<?> system, AwsSettings settings, CallListener listener) {
        return new AwsGroupSource(new SdkConnections(system, settings, listener), settings);
    }

    public void close() {
        connections.close();
    }

    /** The actions on the group, which share this source's connections. */
    public AwsGroupActions actions() {
        return new AwsGroupActions(connections, settings);
    }

    @Override
    public CompletionStage<Group> scan(Node node) {
        return connections.ask(node, SdkCalls.DESCRIBE_GROUPS, aws -> {
            aws.connectToEc2();
            return new GroupSearch(settings, aws, node).find().thenCompose(found -> describe(aws, found));
        });
    }

    @Override
    public CompletionStage<Group> glance(Node node) {
        return connections.ask(
                node,
                SdkCalls.DESCRIBE_GROUPS,
                aws -> new GroupSearch(settings, aws, node)
                        .find()
                        .thenApply(found -> group(found.group(), List.of(), Ec2Instances::notFound)));
    }

    @Override
    public CompletionStage<Optional<Group>> rescan(Node node, Group known) {
        return connections.ask(
                node,
                SdkCalls.DESCRIBE_GROUPS,
                aws -> new GroupSearch(settings, aws, node)
                        .again(known.name())
                        .thenApply(found -> found.filter(group -> canReuse(node, known, group))
                                .map(group -> group(
                                        group,
                                        listed(group),
                                        id -> known.find(id).orElseThrow()))));
    }

    @Override
    public CompletionStage<Found> lookUp(Node node, Set<InstanceId> ids, Set<Address> addresses) {
        return connections.ask(node, SdkCalls.DESCRIBE_INSTANCES, aws -> lookUp(aws, node, ids, addresses));
    }

    /** An instance as Auto Scaling lists it. */
    private record Listed(InstanceId id, LifecycleState lifecycle, String zone) {}

    /** Adds what EC2 says of the group's instances. */
    private CompletionStage<Group> describe(SdkCalls aws, GroupSearch.Found found) {
        List<Listed> listed = withWarmSelf(listed(found.group()), found.self());
        Set<InstanceId> ids = listed.stream().map(Listed::id).collect(Collectors.toSet());
        return byId(aws, ids).thenApply(known -> group(found.group(), listed, id -> instance(known, id)));
    }

    private Group group(AutoScalingGroup group, List<Listed> listed, Function<InstanceId, Instance> described) {
        return new Group(
                group.autoScalingGroupName(),
                group.desiredCapacity(),
                listed.stream()
                        .map(one -> Ec2Instances.inGroup(described.apply(one.id()), one.lifecycle(), one.zone()))
                        .toList(),
                clusterMark(group));
    }

    /** Whether an earlier answer of EC2 may be reused: only for running instances with an address. */
    private boolean canReuse(Node node, Group known, AutoScalingGroup group) {
        Set<InstanceId> held = listed(group).stream().map(Listed::id).collect(Collectors.toSet());
        Set<InstanceId> before = known.instances().stream().map(Instance::id).collect(Collectors.toSet());
        return held.equals(before)
                && (settings.proxyGroup().isPresent() || held.contains(node.id()))
                && known.instances().stream()
                        .allMatch(instance -> instance.state() == InstanceState.RUNNING
                                && instance.address().isPresent());
    }

    private static List<Listed> listed(AutoScalingGroup group) {
        return group.instances().stream()
                .map(instance -> new Listed(
                        new InstanceId(instance.instanceId()),
                        new LifecycleState(instance.lifecycleStateAsString()),
                        instance.availabilityZone()))
                .toList();
    }

    /** Adds this instance if it is in the warm pool, which the group's answer omits. */
    private static List<Listed> withWarmSelf(List<Listed> listed, Optional<AutoScalingInstanceDetails> details) {
        List<Listed> all = new ArrayList<>(listed);
        details.map(self -> new Listed(
                        new InstanceId(self.instanceId()),
                        new LifecycleState(self.lifecycleState()),
                        self.availabilityZone()))
                .filter(self -> self.lifecycle().standing() == LifecycleState.Standing.NOT_YET)
                .filter(self -> listed.stream().noneMatch(other -> other.id().equals(self.id())))
                .ifPresent(all::add);
        return all;
    }

    private Optional<ClusterMark> clusterMark(AutoScalingGroup group) {
        return group.tags().stream()
                .filter(tag -> settings.clusterMarkTag().equals(tag.key()))
                .map(TagDescription::value)
                .filter(value -> value != null && !value.isBlank())
                .findFirst()
                .map(ClusterMark::parse);
    }

    private CompletionStage<Found> lookUp(SdkCalls aws, Node node, Set<InstanceId> ids, Set<Address> addresses) {
        if (addresses.isEmpty()) {
            return byId(aws, ids).thenApply(known -> new Found(pick(known, ids), Map.of()));
        }
        Set<InstanceId> withSelf = new HashSet<>(ids);
        withSelf.add(node.id());
        return byId(aws, withSelf).thenCombine(byAddress(aws, addresses), (known, candidates) -> {
            // Another VPC may use the same private addresses.
            Optional<String> vpc = Optional.ofNullable(known.get(node.id())).flatMap(Described::vpc);
            List<Described> here = candidates.stream()
                    .filter(candidate -> vpc.isEmpty() || candidate.vpc().equals(vpc))
                    .toList();
            return new Found(pick(known, ids), at(here, addresses));
        });
    }

    /** The instances with these ids that EC2 knows. */
    private CompletionStage<Map<InstanceId, Described>> byId(SdkCalls aws, Set<InstanceId> ids) {
        return aws.instances(BY_ID, ids.stream().map(InstanceId::value).sorted().toList())
                .thenApply(found -> found.stream()
                        .map(one -> Ec2Instances.describe(one, settings.ipFamily()))
                        .collect(Collectors.toMap(
                                one -> one.instance().id(), Function.identity(), (one, same) -> same)));
    }

    /** The instances that have one of the addresses, in whatever VPC. */
    private CompletionStage<List<Described>> byAddress(SdkCalls aws, Set<Address> addresses) {
        Map<String, List<String>> values = new HashMap<>();
        for (Address address : addresses) {
            String filter = address.isIpv6() ? BY_IPV6 : AddressForms.isIpv4(address) ? BY_IPV4 : BY_DNS_NAME;
            String value = address.isIpv6() ? AddressForms.compressed(address) : address.host();
            values.computeIfAbsent(filter, f -> new ArrayList<>()).add(value);
        }
        return values.entrySet().stream()
                .map(entry -> aws.instances(entry.getKey(), entry.getValue()))
                .reduce(SdkCalls::both)
                .orElseThrow()
                .thenApply(found -> found.stream()
                        .map(one -> Ec2Instances.describe(one, settings.ipFamily()))
                        .toList());
    }

    private static Map<InstanceId, Instance> pick(Map<InstanceId, Described> known, Set<InstanceId> ids) {
        Map<InstanceId, Instance> picked = new HashMap<>();
        ids.forEach(id -> picked.put(id, instance(known, id)));
        return picked;
    }

    private static Map<Address, Instance> at(List<Described> candidates, Set<Address> addresses) {
        Map<Address, Instance> there = new HashMap<>();
        for (Described candidate : candidates) {
            addresses.stream()
                    .filter(candidate.instance()::isAt)
                    .forEach(address -> there.put(address, candidate.instance()));
        }
        return there;
    }

    private static Instance instance(Map<InstanceId, Described> known, InstanceId id) {
        return Optional.ofNullable(known.get(id)).map(Described::instance).orElseGet(() -> Ec2Instances.notFound(id));
    }
}
