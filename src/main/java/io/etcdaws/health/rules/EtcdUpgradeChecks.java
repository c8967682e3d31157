package io.etcdaws.health.rules;

import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.EtcdVersion;
import java.util.Map;
import java.util.Set;

/** Finds what stands in the way of an upgrade of etcd to another minor version. */
public record EtcdUpgradeChecks(HealthCheckInput.Upgrade upgrade, EtcdVersion target, FindingCollector found) {
    /** What etcd on this node replays from its write-ahead log when it starts. */
    public enum Log {
        WITHOUT_V2_REQUESTS,
        WITH_V2_REQUESTS,
        UNREADABLE
    }

    private static final Set<String> REMOVED_IN_3_5 =
            Set.of("debug", "log-output", "log-package-levels", "experimental-backend-bbolt-freelist-type");
    private static final Set<String> REMOVED_IN_3_6 = Set.of("enable-v2", "experimental-enable-v2v3");
    private static final Set<String> REMOVED_IN_3_7 = Set.of("discovery", "discovery-proxy");

    /** The patch level that a version needs before it is upgraded. */
    private static final Map<EtcdVersion, Integer> READY = Map.of(new EtcdVersion(3, 5), 32, new EtcdVersion(3, 6), 11);

    void run(Observation seen) {
        seen.etcdVersions().forEach(this::checkVersion);
        checkOptions(upgrade.options());
        if (upgrade.v2Keys() && target.atLeast(3, 6)) {
            fail(
                    "the data has keys of the v2 API, and " + target + " does not start with them",
                    "migrate or delete them; see " + ManualPage.UPGRADES.section("Upgrade from etcd 2"));
        }
        if (target.atLeast(3, 6)) {
            checkLog(upgrade.log());
        }
        found.pass(
                HealthCheckName.UPGRADE, "ready for the upgrade; see " + ManualPage.UPGRADES.section("Upgrade etcd"));
    }

    private void checkVersion(String text) {
        EtcdVersion version = EtcdVersion.parse(text);
        if (version.equals(target)) {
            return;
        }
        if (version.atLeast(target.major(), target.minor())) {
            fail("etcd " + text + " is newer than " + target, "see " + ManualPage.UPGRADES.section("Roll back"));
            return;
        }
        EtcdVersion next = new EtcdVersion(version.major(), version.minor() + 1);
        if (!next.equals(target)) {
            fail("etcd " + text + " cannot be upgraded to " + target + " directly", "upgrade to " + next + " first");
        } else if (EtcdVersion.patchOf(text) < READY.getOrDefault(version, 0)) {
            fail(
                    "etcd " + text + " is too old for an upgrade to " + target,
                    "install " + version + "." + READY.get(version) + " or newer on all nodes first");
        }
    }

    private void checkOptions(Set<String> options) {
        if (options.isEmpty()) {
            fail("the options of etcd on this node cannot be seen", "start etcd, and run this as root");
        }
        options.stream()
                .filter(option -> target.atLeast(3, removedIn(option)))
                .forEach(option -> fail(
                        "etcd runs with " + option + ", which " + target + " does not know",
                        "remove it, or use the option that etcd --help names in its place"));
    }

    private void checkLog(Log log) {
        if (log == Log.WITH_V2_REQUESTS) {
            fail(
                    "the write-ahead log on this node has requests of the v2 API, and " + target + " panics on them",
                    "clear them before the upgrade; see "
                            + ManualPage.UPGRADES.section("Clear v2 requests from the log"));
        } else if (log == Log.UNREADABLE) {
            fail("the saved state or the write-ahead log on this node cannot be read", "run this as root");
        }
    }

    /** The minor version of etcd 3 that does not start with this option any more. */
    private static int removedIn(String option) {
        if (REMOVED_IN_3_5.contains(option)) {
            return 5;
        }
        if (REMOVED_IN_3_6.contains(option) || option.startsWith("proxy")) {
            return 6;
        }
        return REMOVED_IN_3_7.contains(option) || option.startsWith("experimental-") ? 7 : Integer.MAX_VALUE;
    }

    private void fail(String finding, String fix) {
        found.add(Kind.UPGRADE_BLOCKED, finding, Fix.of(fix));
    }
}
