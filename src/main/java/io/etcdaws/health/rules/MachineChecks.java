package io.etcdaws.health.rules;

import io.etcdaws.health.rules.HealthChecks.Facts;
import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.membership.rules.StartWithOwnDataRules;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.HealthCheckName;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Checks this machine's certificates, clock, disk and data. */
record MachineChecks(Observation seen, Facts facts, HealthCheckList list) {
    private static final Duration MOST_CLOCK_OFF = Duration.ofSeconds(5);
    private static final double LEAST_DISK_FREE = 0.1;
    private static final double MOST_SLOW_WRITES = 0.01;

    /** Each application needs a new certificate, which may take its owners months. */
    private static final Duration TIME_TO_ROTATE = Duration.ofDays(183);

    void checkCertificates() {
        facts.certificates()
                .forEach((file, expiry) -> ConditionDetector.ofCertificates(file, expiry, facts.now())
                        .ifPresentOrElse(
                                expires -> list.fail(HealthCheckName.CERTIFICATES, expires.message(), expires.fix()),
                                () -> warnIfAuthorityExpires(file, expiry)));
        list.end(HealthCheckName.CERTIFICATES, facts.certificates().isEmpty() ? "none are used" : "none expires soon");
    }

    private void warnIfAuthorityExpires(String file, Instant expiry) {
        if (file.equals(ConditionDetector.OWN_AUTHORITY)
                && expiry.isBefore(facts.now().plus(TIME_TO_ROTATE))) {
            list.add(HealthCheckResult.warning(
                    HealthCheckName.CERTIFICATES,
                    "the authority in " + file + " expires on " + expiry + ", and nothing renews it",
                    ConditionDetector.ROTATE_AUTHORITY));
        }
    }

    void checkMachine() {
        facts.clockOff()
                .filter(off -> off.abs().compareTo(MOST_CLOCK_OFF) > 0)
                .ifPresent(off -> list.fail(
                        HealthCheckName.CLOCK,
                        "this node's clock differs by " + ObservationText.duration(off.abs()) + " from another node's",
                        Fix.of("start a time service on all nodes", ExternalCommand.START_TIME_SERVICE)
                                .then("if it runs, check that it reaches its time server")));
        if (facts.clockOff().isEmpty() && seen.otherInstances().anyMatch(Instance::expected)) {
            list.unknownWithoutEtcd(HealthCheckName.CLOCK);
        }
        list.end(
                HealthCheckName.CLOCK,
                facts.clockOff().isPresent() ? "it agrees with another node's" : "there is no other node");
        if (facts.diskFree().isEmpty()) {
            list.fail(
                    HealthCheckName.DISK,
                    "cannot tell how much of the disk is free",
                    "run this as root, and set etcd.data-dir to the directory that etcd uses");
        }
        if (facts.diskFree().orElse(1) < LEAST_DISK_FREE) {
            list.fail(
                    HealthCheckName.DISK,
                    "less than 10 % of the disk with etcd's data is free",
                    // Without a cluster that serves, data that was set aside may be the only copy.
                    seen.clusters().serves()
                            ? "delete member.old-* in etcd's data directory. If that is not enough, enlarge the volume"
                            : "enlarge the volume. Delete no data until the cluster serves");
        }
        if (facts.slowWrites().orElse(0) > MOST_SLOW_WRITES) {
            list.fail(
                    HealthCheckName.DISK,
                    "more than 1 % of etcd's writes to its log took longer than 100 ms since it started",
                    "see \"The disk is slow\" in docs/alerts.md");
        }
        if (facts.slowWrites().isEmpty() && seen.ownEtcd() instanceof Serving) {
            list.fail(
                    HealthCheckName.DISK,
                    "etcd does not report its write latency",
                    "let this node read /metrics of its etcd");
        } else if (facts.slowWrites().isEmpty()) {
            list.unknownWithoutEtcd(HealthCheckName.DISK);
        }
        list.end(HealthCheckName.DISK, "it has space, and etcd reports no slow writes");
    }

    void checkData() {
        Optional<DataDirectory.Identity> onDisk = seen.dataDirectory().identity();
        Optional<InstanceId> copied =
                seen.dataDirectory().copiedFrom(seen.self().id());
        if (copied.isPresent()) {
            list.fail(
                    HealthCheckName.DATA,
                    "it was copied from " + copied.get(),
                    StartWithOwnDataRules.fixOfCopy("instance " + copied.get()));
        } else if (seen.dataDirectory().content() == DataDirectory.Content.WITHOUT_LOG) {
            list.fail(
                    HealthCheckName.DATA,
                    ObservationText.ownData(seen.dataDirectory()),
                    StartWithOwnDataRules.FIX_WITHOUT_LOG);
        } else if (seen.dataDirectory().isEmpty()) {
            list.fail(
                    HealthCheckName.DATA,
                    ObservationText.ownData(seen.dataDirectory()),
                    seen.ownEtcd() instanceof Serving
                            ? Fix.of("set etcd.data-dir to the directory that etcd uses")
                            : Fix.of(
                                    "this node gets data when it joins a cluster. To see its next step, run",
                                    EtcdAwsCommand.PLAN));
        } else if (onDisk.isEmpty()) {
            list.fail(
                    HealthCheckName.DATA,
                    ObservationText.ownData(seen.dataDirectory()),
                    "run this as root, and set etcd.data-dir to the directory that etcd uses");
        } else if (seen.ownEtcd() instanceof Serving serving
                && !serving.self().equals(onDisk.get().member())) {
            list.fail(
                    HealthCheckName.DATA,
                    "etcd on this node uses other data",
                    "set etcd.data-dir to the directory that etcd uses");
        }
        list.end(HealthCheckName.DATA, ObservationText.ownData(seen.dataDirectory()));
    }
}
