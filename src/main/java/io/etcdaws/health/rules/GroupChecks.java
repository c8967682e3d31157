package io.etcdaws.health.rules;

import io.etcdaws.health.rules.HealthChecks.Facts;
import io.etcdaws.model.Describe;
import io.etcdaws.model.Group;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.OwnCommand;
import io.etcdaws.model.advice.ToolCommand;
import io.etcdaws.model.aws.Transition;
import io.etcdaws.model.check.CheckName;

/** Checks the auto scaling group, its tag, and the permissions in AWS. */
record GroupChecks(Observation seen, Facts facts, boolean isMember, HealthCheckList list) {
    void checkAws() {
        list.end(
                CheckName.METADATA,
                "this is " + seen.self().id() + " at " + seen.self().address());
        Group group = seen.group();
        if (group.expected().size() != group.desiredInstances()) {
            list.fail(
                    CheckName.GROUP,
                    group.name() + " has " + group.expected().size() + " of "
                            + Describe.count(group.desiredInstances(), "instance"),
                    Fix.of(
                            "wait until AWS has "
                                    + (group.expected().size() < group.desiredInstances()
                                            ? "launched the others"
                                            : "terminated the extra ones")
                                    + ". If it does not, see why",
                            ToolCommand.showActivities(group.name())));
        }
        facts.missingHooks()
                .ifPresentOrElse(missing -> missing.forEach(this::missingHook), () -> list.add(unknownHooks()));
        list.end(CheckName.GROUP, group.name() + " has its lifecycle hooks, and all the instances that it should have");
        if (isMember) {
            facts.denied().ifPresent(why -> list.fail(CheckName.PERMISSIONS, why, HealthChecks.FIX_FOR_AWS));
            list.end(CheckName.PERMISSIONS, "AWS allowed all tested calls");
        }
        if (group.clusterTag().isEmpty()) {
            list.fail(
                    CheckName.TAG,
                    "no tag of the group names its cluster, so a second one could form if all nodes are replaced at once",
                    toGetTag());
        }
        list.end(CheckName.TAG, "the group's tag names its cluster");
    }

    private HealthCheckResult unknownHooks() {
        String finding = "cannot tell whether " + seen.group().name() + " has its lifecycle hooks";
        return isMember
                ? HealthCheckResult.failed(CheckName.GROUP, finding, Fix.of("correct the other problems first"))
                : HealthCheckResult.warning(
                        CheckName.GROUP,
                        finding,
                        Fix.of("ask a member. This check requires autoscaling:DescribeLifecycleHooks"));
    }

    private Fix toGetTag() {
        if (!isMember) {
            return Fix.of(
                    "periodic mode on a member writes the tag. To see why it has not, run there", OwnCommand.DOCTOR);
        }
        return Fix.of(
                facts.periodic().runs()
                        ? "wait a round. Periodic mode writes the tag once the cluster has quorum, and reports if AWS refuses that"
                        : "run etcd-aws in periodic mode, which writes the tag");
    }

    private void missingHook(Transition transition, String hook) {
        boolean launching = transition == Transition.LAUNCHING;
        list.fail(
                CheckName.GROUP,
                seen.group().name() + " has no lifecycle hook " + hook
                        + (launching
                                ? ", so it does not wait until a new node is ready"
                                : ", so instances are terminated before their members have left"),
                Fix.of(
                        "if all nodes run periodic mode, add the hook",
                        ToolCommand.addHook(seen.group().name(), hook, transition)));
    }
}
