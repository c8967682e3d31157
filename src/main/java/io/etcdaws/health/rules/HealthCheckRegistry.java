package io.etcdaws.health.rules;

import java.util.List;

/** Lists all checks of {@code doctor}, {@code status} and the page. */
final class HealthCheckRegistry {

    /** A pure function. It returns nothing if it does not apply. Any problem of a line takes the place of the results that have passed. */
    interface HealthCheck {
        List<HealthCheckResult> of(HealthCheckInput input);
    }

    static final List<HealthCheck> ALL = List.of(
            input -> new GroupChecks(input).metadata(),
            input -> new GroupChecks(input).group(),
            onMember(input -> new GroupChecks(input).permissions()),
            input -> new GroupChecks(input).tag(),
            input -> new NodeChecks(input).all(),
            input -> new EtcdChecks(input).connections(),
            input -> new EtcdChecks(input).cluster(),
            input -> new EtcdChecks(input).versions(),
            input -> new EtcdChecks(input).database(),
            input -> new MachineChecks(input).certificates(),
            onMember(input -> new MachineChecks(input).clock()),
            onMember(input -> new MachineChecks(input).disk()),
            onMember(input -> new MachineChecks(input).data()),
            input -> input.leavesBackupToMembers() ? List.of() : new BackupChecks(input).all(),
            input -> input.facts().stored().bucket().stream().toList(),
            input -> input.facts().periodic().check(),
            BackupChecks::v2Keys,
            ConditionCheck::of,
            EtcdSettingsChecks::of,
            InstalledEtcdChecks::of,
            SameDataCheck::of,
            EtcdUpgradeChecks::of,
            MachineChecks::proxy);

    private HealthCheckRegistry() {}

    private static HealthCheck onMember(HealthCheck check) {
        return input -> input.isMember() ? check.of(input) : List.of();
    }
}
