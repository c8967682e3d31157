package io.etcdaws.platform.aws;

import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.aws.GroupSource.Instances;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import software.amazon.awssdk.services.autoscaling.AutoScalingAsyncClient;
import software.amazon.awssdk.services.ec2.Ec2AsyncClient;

/** Combines what the Auto Scaling and EC2 APIs say of the group and its instances. */
public final class AwsGroupSource implements GroupSource {
    private static final String LIKELY_REGION = "us-east-1";

    private final AwsSettings settings;
    private final CompletableFuture<SdkTransport> transport;
    private final RegionalAwsClient<AutoScalingAsyncClient> autoScaling;
    private final RegionalAwsClient<Ec2AsyncClient> ec2;
    private final InstanceWeights weights;

    private AwsGroupSource(ActorSystem<?> system, AwsSettings settings, AwsCallListener listener) {
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        Duration timeout = settings.calls().timeout();
        this.settings = settings;
        this.transport = CompletableFuture.supplyAsync(() -> new SdkTransport(system, settings, timeout), blocking);
        this.autoScaling = new RegionalAwsClient<>(
                region -> transport.join().configure(AutoScalingAsyncClient.builder(), region), blocking, listener);
        this.ec2 = new RegionalAwsClient<>(
                region -> transport.join().configure(Ec2AsyncClient.builder(), region), blocking, listener);
        this.weights = new InstanceWeights(ec2);
    }

    /** Starts to create the client for the likely region, while the metadata is still being read. */
    public static AwsGroupSource create(ActorSystem<?> system, AwsSettings settings, AwsCallListener listener) {
        AwsGroupSource source = new AwsGroupSource(system, settings, listener);
        source.autoScaling.connect(settings.region().orElse(LIKELY_REGION));
        return source;
    }

    public void close() {
        autoScaling.close();
        ec2.close();
        transport.minimalCompletionStage().thenAccept(SdkTransport::close);
    }

    public AwsVolumes volumes() {
        return new AwsVolumes(ec2);
    }

    /** The actions on the group, which share this source's connections. */
    public AwsGroupActions actions() {
        return new AwsGroupActions(autoScaling, settings);
    }

    @Override
    public CompletionStage<ScalingGroup> scan(LocalNode node) {
        // Not earlier: a node that starts with its own data never calls EC2, and saves that time.
        autoScaling.connect(node.region()).thenRun(() -> ec2.connect(node.region()));
        return groups(node)
                .find()
                .thenCompose(group -> instances(node)
                        .find(group.instanceIds(), Set.of())
                        .thenApply(found -> withDetails(group, found.byId().values())))
                .exceptionally(failureOf(GroupSearch.DESCRIBE_GROUPS));
    }

    @Override
    public CompletionStage<ScalingGroup> glance(LocalNode node) {
        return groups(node)
                .find()
                .thenApply(group -> group.withInstances(List.of()))
                .exceptionally(failureOf(GroupSearch.DESCRIBE_GROUPS));
    }

    @Override
    public CompletionStage<Optional<ScalingGroup>> rescan(LocalNode node, ScalingGroup known) {
        return groups(node)
                .findAgain(known.name())
                .thenApply(found -> found.filter(group -> canReuse(node, known, group))
                        .map(group -> withDetails(group, known.instances())))
                .exceptionally(failureOf(GroupSearch.DESCRIBE_GROUPS));
    }

    @Override
    public CompletionStage<Instances> lookUp(LocalNode node, Set<InstanceId> ids, Set<HostAddress> addresses) {
        return instances(node).find(ids, addresses).exceptionally(failureOf(InstanceSearch.DESCRIBE_INSTANCES));
    }

    private GroupSearch groups(LocalNode node) {
        return new GroupSearch(settings, autoScaling, weights, node);
    }

    private InstanceSearch instances(LocalNode node) {
        return new InstanceSearch(settings.group().ipFamily(), ec2, node);
    }

    /** An answer with an invalid value is a failure of AWS, not a bug. */
    private static <T> Function<Throwable, T> failureOf(String action) {
        return failure -> {
            throw AwsCallException.from(action, failure);
        };
    }

    /** Whether an earlier answer of EC2 may be reused: only for running instances with an address. */
    private boolean canReuse(LocalNode node, ScalingGroup known, ScalingGroup current) {
        return current.instanceIds().equals(known.instanceIds())
                && (settings.group().proxyGroup().isPresent()
                        || current.find(node.id()).isPresent())
                && known.instances().stream()
                        .allMatch(it -> it.state() == InstanceState.RUNNING
                                && it.address().isPresent());
    }

    /** Adds what EC2 says of the group's instances. */
    private static ScalingGroup withDetails(ScalingGroup group, Collection<Instance> inEc2) {
        return group.withInstances(group.instances().stream()
                .map(listed -> withDetails(listed, inEc2))
                .toList());
    }

    private static Instance withDetails(Instance listed, Collection<Instance> inEc2) {
        Instance it = inEc2.stream()
                .filter(other -> other.id().equals(listed.id()))
                .findFirst()
                .orElse(listed);
        String zone = it.zone().isEmpty() ? listed.zone() : it.zone();
        return new Instance(
                it.id(),
                listed.lifecycle(),
                it.state(),
                it.address(),
                it.aliases(),
                zone,
                it.startedAt(),
                it.endedAt());
    }
}
