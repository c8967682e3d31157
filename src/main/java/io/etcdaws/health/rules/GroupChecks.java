package io.etcdaws.health.rules;

import static io.etcdaws.health.rules.HealthCheckResult.consequence;
import static io.etcdaws.health.rules.HealthCheckResult.failed;
import static io.etcdaws.health.rules.HealthCheckResult.passed;
import static io.etcdaws.health.rules.HealthCheckResult.warning;

import io.etcdaws.health.rules.HealthChecks.Facts;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.SuspendedProcesses;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.ScalingProcess;
import io.etcdaws.model.check.HealthCheckName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the auto scaling group, its tag, and the permissions in AWS. */
record GroupChecks(Observation seen, Facts facts, boolean isMember, boolean isProxy) {
    GroupChecks(HealthCheckInput input) {
        this(input.seen(), input.facts(), input.isMember(), input.isProxy());
    }

    List<HealthCheckResult> metadata() {
        return List.of(facts.periodic()
                .passedByCommand(
                        HealthCheckName.METADATA,
                        "this is " + seen.self().id() + " at " + seen.self().address()));
    }

    List<HealthCheckResult> group() {
        List<HealthCheckResult> results = new ArrayList<>();
        ScalingGroup group = seen.group();
        capacity().ifPresent(results::add);
        group.instances().stream().filter(Instance::isOnStandby).forEach(it -> results.add(standby(it)));
        if (isProxy && facts.aws().missingHooks().isEmpty()) {
            // The role of a proxy may not read the hooks, and the members check them.
            results.add(passed(HealthCheckName.GROUP, group.name() + " has all the instances that it should have"));
            return results;
        }
        facts.aws()
                .missingHooks()
                .ifPresentOrElse(
                        missing -> missing.forEach((transition, hook) -> results.add(missingHook(transition, hook))),
                        () -> results.add(unknownHooks()));
        results.add(passed(
                HealthCheckName.GROUP,
                group.name() + " has its lifecycle hooks, and all the instances that it should have"));
        return results;
    }

    List<HealthCheckResult> permissions() {
        return List.of(facts.aws()
                .denied()
                .map(why -> failed(HealthCheckName.PERMISSIONS, why, HealthChecks.FIX_FOR_AWS))
                .orElseGet(() ->
                        facts.periodic().passedByCommand(HealthCheckName.PERMISSIONS, "AWS allowed all tested calls")));
    }

    List<HealthCheckResult> tag() {
        return List.of(
                seen.group().writtenTag().isPresent()
                        ? passed(
                                HealthCheckName.TAG,
                                seen.tag().isPresent()
                                        ? "the group's tag names its cluster"
                                        : "the group's tag names the founders of its cluster")
                        : failed(
                                HealthCheckName.TAG,
                                "no tag of the group names its cluster, so a second one could form if all nodes are replaced at once",
                                toGetTag()));
    }

    private Optional<HealthCheckResult> capacity() {
        ScalingGroup group = seen.group();
        if (group.fillingCapacity().size() == group.desiredInstances()) {
            SuspendedProcesses launch = new SuspendedProcesses(group.name(), List.of(ScalingProcess.LAUNCH));
            return group.suspended().contains(ScalingProcess.LAUNCH)
                    ? Optional.of(warning(
                            HealthCheckName.GROUP,
                            group.name() + " cannot replace an instance, because " + launch.describe(),
                            launch.toResume()))
                    : Optional.empty();
        }
        String finding = group.name() + " has " + group.fillingCapacity().size() + " of "
                + ObservationText.count(group.desiredInstances(), "instance");
        String awaited = group.lacksInstances() ? "launched the others" : "terminated the extra ones";
        return Optional.of(SuspendedProcesses.blocking(group)
                .map(it -> failed(HealthCheckName.GROUP, finding + ", and " + it.describe(), it.toResume()))
                .orElseGet(() -> failed(
                        HealthCheckName.GROUP,
                        finding,
                        Fix.of(
                                "wait until AWS has " + awaited + ". If it does not, see why",
                                ExternalCommand.showActivities(group.name())))));
    }

    private HealthCheckResult standby(Instance instance) {
        return warning(
                HealthCheckName.GROUP,
                instance.id() + " is on standby, so it is a member only while its etcd runs",
                Fix.of(
                        "when your work there is done, start etcd, and return the instance to service",
                        ExternalCommand.exitStandby(seen.group().name(), instance.id())));
    }

    private HealthCheckResult unknownHooks() {
        String finding = "cannot tell whether " + seen.group().name() + " has its lifecycle hooks";
        return isMember
                ? consequence(HealthCheckName.GROUP, finding, HealthCheckResult.OTHERS_FIRST)
                : warning(
                        HealthCheckName.GROUP,
                        finding,
                        Fix.of("ask a member. This check requires autoscaling:DescribeLifecycleHooks"));
    }

    private Fix toGetTag() {
        if (!isMember) {
            return Fix.of(
                    "periodic mode on a member writes the tag. To see why it has not, run there",
                    EtcdAwsCommand.DOCTOR);
        }
        return Fix.of(
                facts.periodic().runs()
                        ? "wait a round. Periodic mode writes the tag once the cluster has quorum, and reports if AWS refuses that"
                        : "run etcd-aws in periodic mode, or with --once while etcd runs. Both write the tag");
    }

    private HealthCheckResult missingHook(LifecycleTransition transition, String hook) {
        boolean launching = transition == LifecycleTransition.LAUNCHING;
        return failed(
                HealthCheckName.GROUP,
                seen.group().name() + " has no lifecycle hook " + hook
                        + (launching
                                ? ", so it does not wait until a new node is ready"
                                : ", so instances are terminated before their members have left"),
                Fix.of(
                        "if all nodes run periodic mode, add the hook",
                        ExternalCommand.addHook(seen.group().name(), hook, transition)));
    }
}
