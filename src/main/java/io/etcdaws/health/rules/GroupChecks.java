package io.etcdaws.health.rules;

import io.etcdaws.health.rules.Checkup.Facts;
import io.etcdaws.model.Describe;
import io.etcdaws.model.Group;
import io.etcdaws.model.Observation;
import io.etcdaws.model.Shell;
import io.etcdaws.model.aws.Transition;
import java.util.Optional;

/** Checks the auto scaling group, its tag, and the permissions in AWS. */
record GroupChecks(Observation seen, Facts facts, boolean isMember, Checklist list) {
    void checkAws() {
        list.end(
                "metadata", "this is " + seen.self().id() + " at " + seen.self().address());
        Group group = seen.group();
        if (group.expected().size() != group.desiredInstances()) {
            list.fail(
                    "group",
                    group.name() + " has " + group.expected().size() + " of "
                            + Describe.count(group.desiredInstances(), "instance"),
                    "wait until AWS has launched the others. If it does not: aws autoscaling describe-scaling-activities"
                            + " --auto-scaling-group-name " + Shell.quote(group.name()));
        }
        facts.missingHooks()
                .ifPresentOrElse(
                        missing -> missing.forEach(this::missingHook),
                        () -> list.add(new Check(
                                "group",
                                "cannot tell whether " + group.name() + " has its lifecycle hooks",
                                Optional.of(
                                        isMember
                                                ? "correct the other problems first"
                                                : "ask a member. This check requires autoscaling:DescribeLifecycleHooks"),
                                !isMember)));
        list.end("group", group.name() + " has its lifecycle hooks, and all the instances that it should have");
        if (isMember) {
            facts.denied().ifPresent(why -> list.fail("permissions", why, Checkup.FIX_FOR_AWS));
            list.end("permissions", "AWS allowed all tested calls");
        }
        if (group.clusterTag().isEmpty()) {
            list.fail(
                    "tag",
                    "no tag of the group names its cluster, so a second one could form if all nodes are replaced at once",
                    toGetTag());
        }
        list.end("tag", "the group's tag names its cluster");
    }

    private String toGetTag() {
        if (!isMember) {
            return "periodic mode on a member writes the tag. To see why it has not, run there: etcd-aws doctor";
        }
        return facts.periodic().runs()
                ? "wait a round. Periodic mode writes the tag once the cluster has quorum, and reports if AWS refuses that"
                : "run etcd-aws in periodic mode, which writes the tag";
    }

    private void missingHook(Transition transition, String hook) {
        boolean launching = transition == Transition.LAUNCHING;
        list.fail(
                "group",
                seen.group().name() + " has no lifecycle hook " + hook
                        + (launching
                                ? ", so it does not wait until a new node is ready"
                                : ", so instances are terminated before their members have left"),
                "if all nodes run periodic mode: aws autoscaling put-lifecycle-hook --auto-scaling-group-name "
                        + Shell.quote(seen.group().name()) + " --lifecycle-hook-name " + Shell.quote(hook)
                        + " --lifecycle-transition autoscaling:EC2_INSTANCE_" + transition + " --heartbeat-timeout "
                        + (launching ? 1200 : 300));
    }
}
