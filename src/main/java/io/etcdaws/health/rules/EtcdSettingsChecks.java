package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.settings.HarmfulStartRules;
import io.etcdaws.membership.rules.settings.SmallerQuota;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.HealthCheckName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the settings of etcd on this node, and compares the quotas of the members. A setting that needs an operator is a condition. */
final class EtcdSettingsChecks {
    private EtcdSettingsChecks() {}

    static List<HealthCheckResult> of(HealthCheckInput input) {
        Stream<HealthCheckResult> quotas = input.seen().clusters().withQuorum().stream()
                .flatMap(view -> SmallerQuota.in(view).stream())
                .flatMap(it -> compare(it).stream());
        return Stream.concat(
                        quotas,
                        input.isMember()
                                ? Stream.of(findRefusal(input).orElseGet(() -> describe(input)))
                                : Stream.empty())
                .toList();
    }

    /** The quotas also differ while an operator raises them. A condition reports the alarm. */
    private static Optional<HealthCheckResult> compare(SmallerQuota smaller) {
        Problem problem = smaller.problem();
        if (!smaller.explainsShortage()) {
            return Optional.of(HealthCheckResult.warning(HealthCheckName.SETTINGS, problem.text(), problem.fix()));
        }
        return smaller.view().noSpace()
                ? Optional.empty()
                : Optional.of(HealthCheckResult.cause(
                        HealthCheckName.SETTINGS, problem.after("etcd will soon refuse writes, because ")));
    }

    /** While no cluster serves, the check of the nodes only refers to the cluster, and would hide why one-shot mode refuses. */
    private static Optional<HealthCheckResult> findRefusal(HealthCheckInput input) {
        return Optional.of(Decider.decide(input.seen(), input.policy()))
                .filter(it -> it.reason().rule() == Rule.REFUSE_HARMFUL_SETTING
                        && !input.seen().clusters().serves())
                .map(it -> HealthCheckResult.failed(
                        HealthCheckName.SETTINGS, it.problem().after("etcd must not start on this node: ")));
    }

    private static HealthCheckResult describe(HealthCheckInput input) {
        List<String> remarks = new HarmfulStartRules(input.seen(), input.policy())
                .find().stream().map(it -> it.problem().text()).toList();
        String finding = input.seen().files().nextStart().options().complete()
                ? "etcd's settings fit the cluster"
                : "etcd's settings fit the cluster, as far as this command can read them";
        return HealthCheckResult.passed(
                HealthCheckName.SETTINGS,
                remarks.isEmpty() ? finding : "etcd can start, but " + String.join("; ", remarks));
    }
}
