package io.etcdaws.health.rules;

import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.check.HealthCheckName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The further check of {@code status --wait}: a group can be healthy while a node joins or leaves. */
public final class ConvergenceCheck {
    private ConvergenceCheck() {}

    /** Empty if nothing is under way. Any other problem may be why a change lasts, so this one comes after them. */
    public static Optional<HealthCheckResult> of(Observation seen) {
        Stream<String> instances = seen.group().instances().stream()
                .flatMap(instance -> instance.lifecycle().filter(ConvergenceCheck::isTransient).stream()
                        .map(state -> instance.id() + " is " + state));
        Stream<String> members = seen.clusters().withQuorum().stream()
                .flatMap(view -> view.members().stream())
                .filter(member -> member.learner() == seen.expects(member))
                .map(member -> member + (member.learner() ? " has no vote yet" : " has not left yet"));
        List<String> changes = Stream.concat(instances, members).toList();
        return changes.isEmpty()
                ? Optional.empty()
                : Optional.of(HealthCheckResult.consequence(
                        HealthCheckName.GROUP,
                        "the group is still changing: " + String.join(", and ", changes),
                        Fix.of("wait longer. To see the next step, run on that node", EtcdAwsCommand.PLAN)));
    }

    private static boolean isTransient(LifecycleState state) {
        return !state.isInService() && !state.isParked() && state.standing() != LifecycleState.Standing.WARM_POOL;
    }
}
