package io.etcdaws.node.rules.setup;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The units of systemd on a node.
 *
 * @param copied etcd's units are copies, so that they outlive the package. Otherwise etcd could restart without etcd-aws after its removal
 */
public record SystemdUnits(List<String> copied, List<String> enabled, List<String> disabled) {
    public static final String ETCD = "etcd.service";
    public static final String DROP_IN = "etcd.service.d/etcd-aws.conf";
    public static final String PERIODIC = "etcd-aws.service";

    /** Sends the audit log and the metrics of a node without periodic mode. */
    public static final String REPORTS = "etcd-aws-audit.service";

    public static final String HAPROXY = "etcd-aws-proxy.service";

    /** The release of etcd has no unit, so it needs a copy of ours. Debian's package has one. */
    public static SystemdUnits of(SetupOptions options, TlsMode tls, ProxyForwarder forwarder, boolean copiesEtcdUnit) {
        List<String> copied = new ArrayList<>();
        List<String> enabled = new ArrayList<>();
        List<String> disabled = new ArrayList<>();
        (options.role() == NodeRole.ONCE ? disabled : enabled).add(PERIODIC);
        if (!options.isProxy()) {
            addIf(copiesEtcdUnit, copied, ETCD);
            copied.add(DROP_IN);
            addIf(tls.restrictsClients(), copied, "etcd.service.d/etcd-aws-restrict.conf");
            enabled.add(ETCD);
        }
        enabled.addAll(forwarder.units());
        addIf(tls.isOn(), enabled, "etcd-aws-certificates.timer");
        addIf(
                options.role() == NodeRole.ONCE && (options.auditLog().isPresent() || options.wantsMetrics()),
                enabled,
                REPORTS);
        addIf(options.setting(MetadataGuard.SETTING).isPresent(), enabled, MetadataGuard.UNIT);
        return new SystemdUnits(List.copyOf(copied), List.copyOf(enabled), List.copyOf(disabled));
    }

    /** The same with the units that renew the {@link KeyCopies}. */
    public SystemdUnits withCopies() {
        return new SystemdUnits(
                copied,
                Stream.concat(KeyCopies.UNITS.stream(), enabled.stream()).toList(),
                disabled);
    }

    /** The same with a unit that an earlier run has enabled, and that must stop. */
    public SystemdUnits without(String unit) {
        return new SystemdUnits(
                copied,
                enabled,
                Stream.concat(disabled.stream(), Stream.of(unit)).toList());
    }

    private static void addIf(boolean wanted, List<String> units, String unit) {
        if (wanted) {
            units.add(unit);
        }
    }

    /** Whether periodic mode must restart after these files have changed. That does not touch etcd. */
    public boolean restartsPeriodicMode(Collection<String> changed) {
        return enabled.contains(PERIODIC)
                && (changed.contains(NodePaths.SETTINGS)
                        || changesReports(changed)
                        || changed.contains(NodePaths.SNAPSHOTS_DROP_IN)
                        || changed.contains(NodePaths.UNITS + "/" + PERIODIC));
    }

    /** The same for the unit that sends the reports in its place. */
    public boolean restartsReports(Collection<String> changed) {
        return enabled.contains(REPORTS) && changesReports(changed);
    }

    private static boolean changesReports(Collection<String> changed) {
        return changed.contains(NodePaths.AUDIT_SETTINGS) || changed.contains(NodePaths.METRICS_SETTINGS);
    }

    /** What the operator must know if etcd keeps running after these files have changed. */
    public static Optional<Fix> adviceAfter(Collection<String> changed, TlsMode tls) {
        if (changed.contains(NodePaths.ETCD)) {
            return Optional.of(
                    Fix.of("installed a different etcd version. To use it, run", EtcdAwsCommand.RESTART_ETCD));
        }
        if (changed.contains(NodePaths.ETCD_SETTINGS)) {
            return Optional.of(Fix.of("changed the settings of etcd. To use them, run", EtcdAwsCommand.RESTART_ETCD));
        }
        return tls == TlsMode.SINGLE_AUTHORITY && changed.contains(NodePaths.PKI + "/ca.pem")
                ? Optional.of(Fix.of(
                        "changed the certificates that etcd trusts. To use them, run", EtcdAwsCommand.RESTART_ETCD))
                : Optional.empty();
    }
}
