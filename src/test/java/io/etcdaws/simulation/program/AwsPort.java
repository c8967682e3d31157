package io.etcdaws.simulation.program;

import io.etcdaws.membership.round.ports.DataVolumes;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.aws.AwsFailures;
import io.etcdaws.platform.aws.GroupActions;
import io.etcdaws.platform.aws.GroupSource;
import io.etcdaws.platform.aws.GroupSource.Instances;
import io.etcdaws.platform.aws.InstanceMetadata;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.AwsModel;
import io.etcdaws.simulation.aws.SimulatedInstance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Connects one copy of the program to AWS. Answers may be late, stale, partial or missing. */
record AwsPort(Simulation world, Program program) implements GroupSource, GroupActions, DataVolumes, InstanceMetadata {
    private static final String DESCRIBE = "autoscaling:DescribeAutoScalingGroups";

    @Override
    public CompletionStage<LocalNode> node() {
        return call("metadata", () -> program.machine.node(), false);
    }

    @Override
    public CompletionStage<Optional<TerminationNotice>> notice() {
        return call("metadata", () -> program.machine.notice(), false);
    }

    @Override
    public CompletionStage<ScalingGroup> scan(LocalNode node) {
        return call(
                DESCRIBE,
                () -> {
                    if (world.calls.undescribed.equals(Optional.of(node.id()))) {
                        throw AwsFailures.passing("ec2:DescribeInstances");
                    }
                    ScalingGroup told = see(node);
                    program.listedByAws = Set.copyOf(told.instanceIds());
                    return told;
                },
                true);
    }

    @Override
    public CompletionStage<ScalingGroup> glance(LocalNode node) {
        return call(DESCRIBE, () -> see(node).withInstances(List.of()), true);
    }

    private ScalingGroup see(LocalNode node) {
        ScalingGroup told = told();
        SimulatedInstance self = program.machine;
        if (told.find(node.id()).isEmpty() && self.isWarm()) {
            Instance warm = AwsModel.instance(self, Optional.of(new LifecycleState(self.lifecycle)));
            return told.withInstances(
                    Stream.concat(told.instances().stream(), Stream.of(warm)).toList());
        }
        if (told.find(node.id()).isEmpty()) {
            throw AwsFailures.of(Kind.NOT_IN_GROUP, node.id() + " is in no auto scaling group");
        }
        return told;
    }

    private ScalingGroup told() {
        ScalingGroup answer = world.calls.report(world.aws.group(world.calls.awsAge()));
        world.recent.awsAnswered(program, answer);
        return answer;
    }

    @Override
    public CompletionStage<Optional<ScalingGroup>> rescan(LocalNode node, ScalingGroup known) {
        return call(DESCRIBE, () -> Optional.of(told()).filter(told -> isSame(told, known, node)), true);
    }

    private static boolean isSame(ScalingGroup told, ScalingGroup known, LocalNode node) {
        return told.instanceIds().equals(known.instanceIds())
                && told.find(node.id()).isPresent()
                && known.instances().stream().allMatch(instance -> instance.state() == InstanceState.RUNNING);
    }

    @Override
    public CompletionStage<Instances> lookUp(LocalNode node, Set<InstanceId> ids, Set<HostAddress> addresses) {
        program.looksUp();
        return call("ec2:DescribeInstances", () -> find(ids, addresses), true);
    }

    private Instances find(Set<InstanceId> ids, Set<HostAddress> addresses) {
        Map<InstanceId, Instance> byId = new HashMap<>();
        for (InstanceId id : new TreeSet<>(ids)) {
            byId.put(id, world.calls.report(world.aws.describe(id)));
        }
        if (world.calls.undescribed.isPresent()) {
            return new Instances(byId, Map.of(), addresses);
        }
        Map<HostAddress, Instance> byAddress = new HashMap<>();
        for (HostAddress address : new TreeSet<>(addresses)) {
            world.aws
                    .machineAt(address)
                    .map(it -> world.aws.describe(it.id))
                    .ifPresent(found -> byAddress.put(address, found));
        }
        return new Instances(byId, byAddress);
    }

    @Override
    public CompletionStage<String> write(LocalNode node, String group, RecordChange change) {
        return switch (change.part()) {
            case CLUSTER -> writeTag(node, change.value());
            case FOUNDERS, MARK -> writeAtOnce(change);
            case AGREEMENT, CLOSED, TLS, BACKUP, PAUSE, PAUSE_SEEN ->
                act(() -> {
                    world.aws.write(program.machine, change);
                    return change.value();
                });
        };
    }

    private CompletionStage<String> writeTag(LocalNode node, String tag) {
        return act(() -> {
            if (world.calls.tagRefused) {
                throw tagDenied();
            }
            world.note(node.id().value(), "tagged the group");
            world.aws.tag(program.machine, tag);
            return "the tag is " + tag;
        });
    }

    /** Takes no time. A crash before or after it, and a lost answer, happen with the note and the announcement. */
    private CompletionStage<String> writeAtOnce(RecordChange change) {
        if (!program.alive()) {
            return new CompletableFuture<>();
        }
        if (world.calls.tagRefused) {
            program.machine.isUnrecordedFounder = true;
            return CompletableFuture.failedFuture(tagDenied());
        }
        world.aws.write(program.machine, change);
        return CompletableFuture.completedFuture(change.value());
    }

    private static AwsCallException tagDenied() {
        return AwsFailures.of(Kind.DENIED, "autoscaling:CreateOrUpdateTags was denied");
    }

    @Override
    public CompletionStage<String> complete(LocalNode node, String group, LifecycleTransition transition) {
        if (transition == LifecycleTransition.TERMINATING) {
            world.each(invariant -> invariant.released(program));
        }
        return act(
                () -> world.hooks.complete(program.machine, transition) ? "the group goes on" : "it waits for nothing");
    }

    @Override
    public CompletionStage<String> hold(LocalNode node, String group, LifecycleTransition transition) {
        return act(() ->
                world.hooks.extend(program.machine, transition) ? "the group waits longer" : "it waits for nothing");
    }

    @Override
    public CompletionStage<Boolean> hasTerminateHook(LocalNode node, String group) {
        return call("autoscaling:DescribeLifecycleHooks", () -> world.plan.has(Option.HOOKS), true);
    }

    /** Takes no time, and fails while AWS has lately failed. */
    @Override
    public CompletionStage<?> keep(LocalNode node, String group) {
        return changeVolume(world.plan.has(Option.HOOKS));
    }

    @Override
    public CompletionStage<?> release(LocalNode node) {
        if (program.machine.keepsVolume && program.alive()) {
            world.each(invariant -> invariant.released(program));
        }
        return changeVolume(false);
    }

    private CompletionStage<?> changeVolume(boolean keeps) {
        if (!program.alive() || world.calls.awsFailedSince(world.time.now())) {
            return CompletableFuture.failedFuture(AwsFailures.passing("ec2:ModifyInstanceAttribute"));
        }
        program.machine.keepsVolume = keeps;
        return CompletableFuture.completedFuture(keeps);
    }

    private CompletionStage<String> act(Supplier<String> action) {
        return call("autoscaling:CompleteLifecycleAction", action, true);
    }

    private <T> CompletionStage<T> call(String action, Supplier<T> question, boolean overNetwork) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (!program.countCall()) {
            return answer;
        }
        long there = overNetwork ? world.calls.awsLatency() : 2;
        long back = overNetwork ? world.calls.awsLatency() : 2;
        boolean fails = overNetwork && world.calls.awsFails();
        world.time.after(there, () -> {
            try {
                T value = question.get();
                if (fails) {
                    throw AwsFailures.passing(action);
                }
                program.deliverAfter(back, () -> answer.complete(value));
            } catch (AwsCallException failure) {
                program.deliverAfter(back, () -> answer.completeExceptionally(failure));
            }
        });
        program.countCall();
        return answer;
    }
}
