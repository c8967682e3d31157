package io.etcdaws.health.rules;

import io.etcdaws.health.rules.HealthChecks.Facts;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.SuspendedProcesses;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.ScalingProcess;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the auto scaling group, its tag, and the permissions in AWS. */
record GroupChecks(HealthCheckInput input, ScalingGroup group, Facts facts, FindingCollector found) {

    GroupChecks(HealthCheckInput input, FindingCollector found) {
        this(input, input.seen().group(), input.facts(), found);
    }

    void run() {
        LocalNode self = input.seen().self();
        facts.periodic()
                .passForCommand(HealthCheckName.METADATA, "this is " + self.id() + " at " + self.address(), found);
        capacity();
        group.instances().stream().filter(Instance::isOnStandby).forEach(this::standby);
        hooks();
        if (input.isMember()) {
            facts.aws()
                    .denied()
                    .ifPresentOrElse(
                            why -> found.add(Kind.AWS_DENIED, why, HealthChecks.FIX_FOR_AWS),
                            () -> facts.periodic()
                                    .passForCommand(
                                            HealthCheckName.PERMISSIONS, "AWS allowed all tested calls", found));
        }
        if (group.record().cluster().isEmpty()) {
            found.add(
                    Kind.TAG_MISSING,
                    "no tag of the group names its cluster, so a second one could form if all nodes are replaced at once",
                    toGetTag());
        }
        found.pass(
                HealthCheckName.TAG,
                "the group's tag names " + (group.clusterTag().isPresent() ? "" : "the founders of ") + "its cluster");
    }

    private void capacity() {
        if (group.fillingCapacity().size() != group.desiredInstances()) {
            String finding = group.name() + " has " + group.fillingCapacity().size() + " of "
                    + ObservationText.count(group.desiredInstances(), "instance");
            String awaited = group.lacksInstances() ? "launched the others" : "terminated the extra ones";
            found.add(
                    Kind.WRONG_CAPACITY,
                    SuspendedProcesses.blocking(group)
                            .map(it -> new Problem(finding + ", and " + it.describe(), it.toResume()))
                            .orElseGet(() -> new Problem(
                                    finding,
                                    Fix.of(
                                            "wait until AWS has " + awaited + ". If it does not, see why",
                                            ExternalCommand.showActivities(group.name())))));
        } else if (group.suspended().contains(ScalingProcess.LAUNCH)) {
            SuspendedProcesses launch = new SuspendedProcesses(group.name(), List.of(ScalingProcess.LAUNCH));
            found.warn(
                    Kind.WRONG_CAPACITY,
                    group.name() + " cannot replace an instance, because " + launch.describe(),
                    launch.toResume());
        }
    }

    private void standby(Instance instance) {
        found.about(instance.id())
                .add(
                        Kind.STANDBY,
                        instance.id() + " is on standby, so it is a member only while its etcd runs",
                        Fix.of(
                                "when your work there is done, start etcd, and return the instance to service",
                                ExternalCommand.exitStandby(group.name(), instance.id())));
    }

    /** The role of a proxy may not read the hooks, and the members check them. */
    private void hooks() {
        Optional<Map<LifecycleTransition, String>> missing = facts.aws().missingHooks();
        String unknown = "cannot tell whether " + group.name() + " has its lifecycle hooks";
        if (missing.isPresent()) {
            missing.get().forEach(this::missingHook);
        } else if (input.isMember()) {
            found.on(HealthCheckName.GROUP).add(Kind.CHECK_SKIPPED, unknown, FindingCollector.OTHERS_FIRST);
        } else if (input.fromOutside()) {
            found.on(HealthCheckName.GROUP)
                    .warn(
                            Kind.CHECK_SKIPPED,
                            unknown,
                            Fix.of("ask a member. This check requires autoscaling:DescribeLifecycleHooks"));
        }
        found.pass(
                HealthCheckName.GROUP,
                group.name() + " has " + (missing.isPresent() ? "its lifecycle hooks, and " : "")
                        + "all the instances that it should have");
    }

    private Fix toGetTag() {
        if (!input.isMember()) {
            return Fix.of(
                            "periodic mode on a member writes the tag. To see why it has not, run there",
                            EtcdAwsCommand.DOCTOR)
                    .at(Fix.Machine.ONE);
        }
        return Fix.of(
                facts.periodic().runs()
                        ? "wait a round. Periodic mode writes the tag once the cluster has quorum, and reports if AWS refuses that"
                        : "run etcd-aws in periodic mode, or with --once while etcd runs. Both write the tag");
    }

    private void missingHook(LifecycleTransition transition, String hook) {
        String effect = transition == LifecycleTransition.LAUNCHING
                ? "it does not wait until a new node is ready"
                : "instances are terminated before their members have left";
        found.add(
                Kind.HOOK_MISSING,
                group.name() + " has no lifecycle hook " + hook + ", so " + effect,
                Fix.of(
                        "if all nodes run periodic mode, add the hook",
                        ExternalCommand.addHook(group.name(), hook, transition)));
    }
}
