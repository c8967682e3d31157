package io.etcdaws.backup.restore.rules;

import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The members outside the group that could be a quorum of its cluster. A restore would start a second cluster beside them, so it is refused, and
 * {@code status} gives the same advice.
 *
 * @param serve whether one of them serves with a quorum
 */
public record OutsideMembers(List<RestoreCandidate.KnownMember> members, boolean serve, ScalingGroup group) {
    public Refuse refusal() {
        return new Refuse(toAttach(), Rule.RESTORE_SNAPSHOT.because(describe()));
    }

    public Problem problem() {
        return new Problem(describe(), toAttach());
    }

    private String describe() {
        return (serve
                        ? "members of the cluster serve outside the group: "
                        : "old members that are not in the group could keep the old cluster running: ")
                + members.stream().map(RestoreCandidate.KnownMember::toString).collect(Collectors.joining(", "));
    }

    /** AWS refuses to attach instances beyond the group's maximum size, which usually leaves room for only one. */
    private Fix toAttach() {
        int size = group.capacityWith(members.size() + 1);
        List<InstanceId> instances = members.stream()
                .flatMap(it -> InstanceId.fromName(it.name()).stream())
                .toList();
        String attach = serve ? "then attach them" : "then attach them. They must be running, and not in the warm pool";
        return Fix.of(
                        "attach their instances to the group again. That raises its desired capacity, so first allow a maximum size of at least "
                                + size,
                        ExternalCommand.setMaximumSize(group.name(), size))
                .then(
                        instances.size() == members.size()
                                ? Fix.of(attach, ExternalCommand.attachInstances(group.name(), instances))
                                : Fix.of(attach))
                .then(
                        "when all instances are voters, lower the desired capacity again. Without the terminate hook, lower it by one instance at a time",
                        ExternalCommand.setCapacity(group.name(), group.desiredCapacity()))
                .then("terminate the instances instead only if you do not need their data");
    }
}
