package io.etcdaws.health.rules;

import static io.etcdaws.health.rules.HealthCheckResult.failed;
import static io.etcdaws.health.rules.HealthCheckResult.passed;
import static io.etcdaws.health.rules.HealthCheckResult.unknownWithoutEtcd;
import static io.etcdaws.health.rules.HealthCheckResult.warning;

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
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.check.HealthCheckName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks this machine's certificates, clock, disk, data and proxy. */
record MachineChecks(Observation seen, Facts facts) {
    private static final Duration MOST_CLOCK_OFF = Duration.ofSeconds(5);
    private static final double LEAST_DISK_FREE = 0.1;
    private static final double MOST_SLOW_WRITES = 0.01;

    /** Each application needs a new certificate, which may take its owners months. */
    private static final Duration TIME_TO_ROTATE = Duration.ofDays(183);

    MachineChecks(HealthCheckInput input) {
        this(input.seen(), input.facts());
    }

    List<HealthCheckResult> certificates() {
        List<HealthCheckResult> results = new ArrayList<>();
        facts.machine()
                .certificates()
                .forEach((file, expiry) -> checkExpiry(file, expiry).ifPresent(results::add));
        results.add(passed(
                HealthCheckName.CERTIFICATES,
                facts.machine().certificates().isEmpty() ? "none are used" : "none expires soon"));
        return results;
    }

    private Optional<HealthCheckResult> checkExpiry(String file, Instant expiry) {
        Optional<Condition> expires = ConditionDetector.ofCertificates(file, expiry, facts.now());
        if (expires.isPresent()) {
            Problem problem = expires.get().problem();
            return Optional.of(
                    expiry.isBefore(facts.now())
                            ? HealthCheckResult.cause(HealthCheckName.CERTIFICATES, problem)
                            : failed(HealthCheckName.CERTIFICATES, problem));
        }
        return file.equals(ConditionDetector.OWN_AUTHORITY)
                        && expiry.isBefore(facts.now().plus(TIME_TO_ROTATE))
                ? Optional.of(warning(
                        HealthCheckName.CERTIFICATES,
                        "the authority in " + file + " expires on " + expiry + ", and nothing renews it",
                        ConditionDetector.ROTATE_AUTHORITY))
                : Optional.empty();
    }

    List<HealthCheckResult> clock() {
        List<HealthCheckResult> results = new ArrayList<>();
        facts.machine()
                .clockOff()
                .filter(off -> off.abs().compareTo(MOST_CLOCK_OFF) > 0)
                .ifPresent(off -> results.add(failed(
                        HealthCheckName.CLOCK,
                        "this node's clock differs by " + ObservationText.duration(off.abs()) + " from another node's",
                        Fix.of("start a time service on all nodes", ExternalCommand.START_TIME_SERVICE)
                                .then("if it runs, check that it reaches its time server"))));
        if (facts.machine().clockOff().isEmpty() && seen.otherInstances().anyMatch(Instance::expected)) {
            results.add(unknownWithoutEtcd(HealthCheckName.CLOCK));
        }
        results.add(passed(
                HealthCheckName.CLOCK,
                facts.machine().clockOff().isPresent() ? "it agrees with another node's" : "there is no other node"));
        return results;
    }

    List<HealthCheckResult> disk() {
        List<HealthCheckResult> results = new ArrayList<>();
        if (facts.machine().diskFree().isEmpty()) {
            results.add(failed(
                    HealthCheckName.DISK,
                    "cannot tell how much of the disk is free",
                    "run this as root, and set etcd.data-dir to the directory that etcd uses"));
        }
        if (facts.machine().diskFree().orElse(1) < LEAST_DISK_FREE) {
            results.add(failed(
                    HealthCheckName.DISK,
                    "less than 10 % of the disk with etcd's data is free",
                    // Without a cluster that serves, data that was set aside may be the only copy.
                    seen.clusters().serves()
                            ? "delete member.old-* in etcd's data directory. If that is not enough, enlarge the volume"
                            : "enlarge the volume. Delete no data until the cluster serves"));
        }
        if (facts.machine().slowWrites().orElse(0) > MOST_SLOW_WRITES) {
            results.add(failed(
                    HealthCheckName.DISK,
                    "more than 1 % of etcd's writes to its log took longer than 100 ms since it started",
                    "see " + ManualPage.ALERTS.section("The disk is slow")));
        }
        if (facts.machine().slowWrites().isEmpty() && seen.ownEtcd() instanceof Serving) {
            results.add(failed(
                    HealthCheckName.DISK,
                    "etcd does not report its write latency",
                    "let this node read /metrics of its etcd"));
        } else if (facts.machine().slowWrites().isEmpty()) {
            results.add(unknownWithoutEtcd(HealthCheckName.DISK));
        }
        results.add(passed(HealthCheckName.DISK, "it has space, and etcd reports no slow writes"));
        return results;
    }

    List<HealthCheckResult> data() {
        List<HealthCheckResult> results = new ArrayList<>();
        Optional<DataDirectory.Identity> onDisk = seen.dataDirectory().identity();
        Optional<InstanceId> copied =
                seen.dataDirectory().copiedFrom(seen.self().id());
        if (copied.isPresent()) {
            results.add(failed(
                    HealthCheckName.DATA,
                    "it was copied from " + copied.get(),
                    StartWithOwnDataRules.fixOfCopy("instance " + copied.get())));
        } else if (seen.dataDirectory().content() == DataDirectory.Content.WITHOUT_LOG) {
            results.add(failed(
                    HealthCheckName.DATA,
                    ObservationText.ownData(seen.dataDirectory()),
                    StartWithOwnDataRules.FIX_WITHOUT_LOG));
        } else if (seen.dataDirectory().isEmpty() && seen.ownEtcd() instanceof Serving) {
            results.add(failed(
                    HealthCheckName.DATA,
                    ObservationText.ownData(seen.dataDirectory()),
                    "set etcd.data-dir to the directory that etcd uses"));
        } else if (seen.dataDirectory().isEmpty()) {
            results.add(HealthCheckResult.consequence(
                    HealthCheckName.DATA,
                    ObservationText.ownData(seen.dataDirectory()),
                    Fix.of(
                            "this node gets data when it joins a cluster. To see its next step, run",
                            EtcdAwsCommand.PLAN)));
        } else if (onDisk.isEmpty()) {
            results.add(failed(
                    HealthCheckName.DATA,
                    ObservationText.ownData(seen.dataDirectory()),
                    "run this as root, and set etcd.data-dir to the directory that etcd uses"));
        } else if (seen.ownEtcd() instanceof Serving serving
                && !serving.self().equals(onDisk.get().member())) {
            results.add(failed(
                    HealthCheckName.DATA,
                    "etcd on this node uses other data",
                    "set etcd.data-dir to the directory that etcd uses"));
        }
        results.add(passed(HealthCheckName.DATA, ObservationText.ownData(seen.dataDirectory())));
        return results;
    }

    static List<HealthCheckResult> proxy(HealthCheckInput input) {
        return input.routing().stream()
                .flatMap(it -> it.faults().stream())
                .map(fault -> failed(HealthCheckName.PROXY, fault))
                .toList();
    }
}
