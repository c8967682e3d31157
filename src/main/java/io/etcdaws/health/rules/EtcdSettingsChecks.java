package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.settings.HarmfulStartRules;
import io.etcdaws.membership.rules.settings.SmallerQuota;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.Condition.Kind;
import io.etcdaws.model.check.Condition.Rank;
import io.etcdaws.model.check.HealthCheckName;
import java.util.List;

/** Checks the settings of etcd on this node, and compares the quotas of the members. A setting that needs an operator is a condition. */
final class EtcdSettingsChecks {

    private EtcdSettingsChecks() {}

    static void run(HealthCheckInput input, FindingCollector found) {
        Observation seen = input.seen();
        seen.clusters()
                .withQuorum()
                .flatMap(SmallerQuota::in)
                .ifPresent(it -> compare(it, found.about(seen.group().name())));
        if (input.isMember()) {
            List<String> remarks = new HarmfulStartRules(seen, input.policy())
                    .find().stream().map(it -> it.problem().text()).toList();
            String doubt =
                    seen.files().nextStart().options().complete() ? "" : ", as far as this command can read them";
            found.pass(
                    HealthCheckName.SETTINGS,
                    remarks.isEmpty()
                            ? "etcd's settings fit the cluster" + doubt
                            : "etcd can start, but " + String.join("; ", remarks));
        }
    }

    /** The quotas also differ while an operator raises them. A condition reports the alarm. */
    private static void compare(SmallerQuota smaller, FindingCollector found) {
        if (!smaller.explainsShortage()) {
            found.add(Kind.QUOTAS_DIFFER, smaller.problem());
        } else if (!smaller.view().noSpace()) {
            found.add(
                    Kind.QUOTAS_DIFFER, smaller.problem().after("etcd will soon refuse writes, because "), Rank.CAUSE);
        }
    }
}
