package io.etcdaws.platform.aws;

import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleState.Standing;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.ScalingProcess;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.autoscaling.AutoScalingAsyncClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingInstanceDetails;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesResponse;
import software.amazon.awssdk.services.autoscaling.model.Filter;
import software.amazon.awssdk.services.autoscaling.model.TagDescription;

/** Finds the auto scaling group of the members. Its instances lack what only EC2 knows: their states and addresses. */
record GroupSearch(
        AwsSettings settings,
        RegionalAwsClient<AutoScalingAsyncClient> autoScaling,
        InstanceWeights weights,
        LocalNode node) {
    static final String DESCRIBE_GROUPS = "autoscaling:DescribeAutoScalingGroups";
    private static final String DESCRIBE_INSTANCES = "autoscaling:DescribeAutoScalingInstances";
    private static final int PAGE_SIZE = 100;

    /** Fails with {@link AwsCallException} if there is no group, more than one, or one without this instance. */
    CompletionStage<ScalingGroup> find() {
        if (settings.group().proxyGroup().isPresent()) {
            String text = settings.group().proxyGroup().get();
            return settings.group().byTag()
                    ? tagged(text).thenApply(groups -> onlyTagged(groups, text))
                    : requireNamed(text);
        }
        CompletionStage<Optional<AutoScalingInstanceDetails>> self = describeSelf();
        // With a configured name, both calls run at once.
        CompletionStage<ScalingGroup> group =
                settings.group().name().map(this::requireNamed).orElseGet(() -> self.thenCompose(this::ownGroup));
        return self.thenCombine(group, this::withSelf);
    }

    /** Reads the group again with one call; empty if it was not found. */
    CompletionStage<Optional<ScalingGroup>> findAgain(String name) {
        Optional<String> tag = settings.group().byTag() ? settings.group().proxyGroup() : Optional.empty();
        return (tag.isPresent() ? tagged(tag.get()) : named(name))
                .thenApply(groups -> groups.stream()
                        .findFirst()
                        .filter(group -> groups.size() == 1 && group.name().equals(name)));
    }

    /** Empty if this instance is in no group. */
    private CompletionStage<Optional<AutoScalingInstanceDetails>> describeSelf() {
        String id = node.id().value();
        return autoScaling
                .list(
                        node,
                        DESCRIBE_INSTANCES,
                        (client, token) -> client.describeAutoScalingInstances(
                                it -> it.instanceIds(id).nextToken(token)),
                        DescribeAutoScalingInstancesResponse::autoScalingInstances)
                .thenApply(Stream::findFirst);
    }

    private CompletionStage<ScalingGroup> ownGroup(Optional<AutoScalingInstanceDetails> self) {
        if (self.isEmpty()) {
            throw notIn("an auto scaling group in region " + node.region()
                    + ". Attach it to one. If it should not be a member, set PROXY_ASG to the group of the members");
        }
        return requireNamed(self.get().autoScalingGroupName());
    }

    /** Checks that this instance is in the group. Adds it if it is in the warm pool, which the group's answer omits. */
    private ScalingGroup withSelf(Optional<AutoScalingInstanceDetails> self, ScalingGroup group) {
        boolean isListed = group.find(node.id()).isPresent();
        Optional<String> actual = self.map(AutoScalingInstanceDetails::autoScalingGroupName);
        if (!actual.map(group.name()::equals).orElse(isListed)) {
            throw notIn("the configured group '" + group.name() + "' but in "
                    + actual.map(name -> "'" + name + "'").orElse("none")
                    + ". Correct the configured name, or remove it");
        }
        List<Instance> all = new ArrayList<>(group.instances());
        self.filter(it -> !isListed && new LifecycleState(it.lifecycleState()).standing() == Standing.WARM_POOL)
                .ifPresent(it -> all.add(toInstance(it.instanceId(), it.lifecycleState(), it.availabilityZone())));
        return group.withInstances(all);
    }

    private CompletionStage<ScalingGroup> requireNamed(String name) {
        return named(name).thenApply(groups -> {
            if (groups.isEmpty()) {
                throw notFound("there is no auto scaling group '" + name + "' in this account in region "
                        + node.region() + ". Check the name and the region");
            }
            return groups.getFirst();
        });
    }

    private ScalingGroup onlyTagged(List<ScalingGroup> groups, String value) {
        if (groups.isEmpty()) {
            throw notFound("no auto scaling group in region " + node.region() + " has a tag with the value '" + value
                    + "'. Check PROXY_ASG and the region");
        }
        if (groups.size() > 1) {
            String names = groups.stream().map(ScalingGroup::name).sorted().collect(Collectors.joining(", "));
            throw AwsCallException.of(
                    Kind.AMBIGUOUS,
                    DESCRIBE_GROUPS + ": " + groups.size() + " auto scaling groups have a tag with the value '" + value
                            + "': " + names + ". Set PROXY_ASG to the name of one, and remove ASG_BY_TAG");
        }
        return groups.getFirst();
    }

    private AwsCallException notIn(String where) {
        return AwsCallException.of(
                Kind.NOT_IN_GROUP, DESCRIBE_INSTANCES + ": instance " + node.id() + " is not in " + where);
    }

    private static AwsCallException notFound(String message) {
        return AwsCallException.of(Kind.NOT_FOUND, DESCRIBE_GROUPS + ": " + message);
    }

    private CompletionStage<List<ScalingGroup>> named(String name) {
        return describe(it -> it.autoScalingGroupNames(name), group -> name.equals(group.autoScalingGroupName()));
    }

    /** Compares the tags again, because AWS treats some characters as wildcards. */
    private CompletionStage<List<ScalingGroup>> tagged(String value) {
        return describe(
                it -> it.filters(
                        Filter.builder().name("tag-value").values(value).build()),
                group -> group.tags().stream().anyMatch(tag -> value.equals(tag.value())));
    }

    private CompletionStage<List<ScalingGroup>> describe(
            Consumer<DescribeAutoScalingGroupsRequest.Builder> select, Predicate<AutoScalingGroup> matches) {
        return autoScaling
                .list(
                        node,
                        DESCRIBE_GROUPS,
                        (client, token) -> client.describeAutoScalingGroups(
                                it -> select.accept(it.maxRecords(PAGE_SIZE).nextToken(token))),
                        DescribeAutoScalingGroupsResponse::autoScalingGroups)
                .thenCompose(groups -> withWeights(groups.filter(matches).toList()));
    }

    private CompletionStage<List<ScalingGroup>> withWeights(List<AutoScalingGroup> groups) {
        CompletionStage<Stream<ScalingGroup>> all = CompletableFuture.completedFuture(Stream.empty());
        for (AutoScalingGroup group : groups) {
            all = all.thenCombine(
                    weights.of(group, node),
                    (before, found) -> Stream.concat(before, Stream.of(toGroup(group, found))));
        }
        return all.thenApply(Stream::toList);
    }

    private ScalingGroup toGroup(AutoScalingGroup group, Map<InstanceId, Integer> weighted) {
        List<Instance> instances = group.instances().stream()
                .map(it -> toInstance(it.instanceId(), it.lifecycleStateAsString(), it.availabilityZone()))
                .toList();
        Map<String, String> tags = group.tags().stream()
                .collect(Collectors.toMap(
                        TagDescription::key, it -> Objects.toString(it.value(), ""), (first, _) -> first));
        return new ScalingGroup(
                group.autoScalingGroupName(),
                group.desiredCapacity(),
                instances,
                GroupRecord.in(tags, settings.group().clusterTagKey()),
                weighted,
                group.suspendedProcesses().stream()
                        .flatMap(it -> ScalingProcess.named(it.processName()).stream())
                        .collect(Collectors.toSet()),
                group.instances().stream()
                                .map(it -> it.launchTemplate() + " " + it.launchConfigurationName())
                                .distinct()
                                .count()
                        > 1);
    }

    private static Instance toInstance(String id, String state, String zone) {
        Optional<LifecycleState> lifecycle = Optional.of(new LifecycleState(state));
        return new Instance(new InstanceId(id), lifecycle, InstanceState.NOT_FOUND, Optional.empty(), Set.of(), zone);
    }
}
