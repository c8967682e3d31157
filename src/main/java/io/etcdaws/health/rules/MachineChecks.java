package io.etcdaws.health.rules;

import io.etcdaws.health.rules.HealthChecks.Machine;
import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.membership.rules.StartWithOwnDataRules;
import io.etcdaws.membership.rules.data.CopiedDataRules;
import io.etcdaws.membership.rules.settings.HarmfulStartRules;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Checks this machine's certificates, clock, disk, data, settings and proxy. */
record MachineChecks(HealthCheckInput input, Observation seen, Machine machine, FindingCollector found) {

    private static final Duration MOST_CLOCK_OFF = Duration.ofSeconds(5);
    private static final double LEAST_DISK_FREE = 0.1;
    private static final double MOST_SLOW_WRITES = 0.01;
    private static final Fix SET_DIRECTORY = Fix.of("set etcd.data-dir to the directory that etcd uses");
    private static final Fix READ_DIRECTORY = SET_DIRECTORY.after("run this as root, and ");

    /** Each application needs a new certificate, which may take its owners months. */
    private static final Duration TIME_TO_ROTATE = Duration.ofDays(183);

    MachineChecks(HealthCheckInput input, FindingCollector found) {
        this(input, input.seen(), input.facts().machine(), found);
    }

    void run() {
        machine.certificates().forEach(this::checkExpiry);
        found.pass(
                HealthCheckName.CERTIFICATES, machine.certificates().isEmpty() ? "none are used" : "none expires soon");
        input.routing().ifPresent(it -> it.faults().forEach(fault -> found.add(Kind.PROXY_FAULT, fault)));
        if (input.isMember()) {
            clock();
            disk();
            data();
            settings();
        }
    }

    /** A setting that needs an operator is a condition. */
    private void settings() {
        List<String> remarks = new HarmfulStartRules(seen, input.policy())
                .find().stream().map(it -> it.problem().text()).toList();
        String doubt = seen.files().nextStart().options().complete() ? "" : ", as far as this command can read them";
        found.pass(
                HealthCheckName.SETTINGS,
                remarks.isEmpty()
                        ? "etcd's settings fit the cluster" + doubt
                        : "etcd can start, but " + String.join("; ", remarks));
    }

    private void checkExpiry(String file, Instant expiry) {
        Instant now = input.facts().now();
        Optional<Finding> expires = ConditionDetector.ofCertificates(file, expiry, now);
        if (expires.isPresent()) {
            found.report(expires.get());
        } else if (file.equals(ConditionDetector.OWN_AUTHORITY) && expiry.isBefore(now.plus(TIME_TO_ROTATE))) {
            found.warn(
                    Kind.CERTIFICATE_EXPIRES,
                    "the authority in " + file + " expires on " + expiry + ", and nothing renews it",
                    ConditionDetector.ROTATE_AUTHORITY);
        }
    }

    private void clock() {
        machine.clockOff()
                .map(Duration::abs)
                .filter(off -> off.compareTo(MOST_CLOCK_OFF) > 0)
                .ifPresent(off -> found.add(
                        Kind.CLOCK_OFF,
                        "this node's clock differs by " + ObservationText.duration(off) + " from another node's",
                        Fix.of("start a time service on all nodes", ExternalCommand.START_TIME_SERVICE)
                                .at(Fix.Machine.EACH)
                                .then("if it runs, check that it reaches its time server")));
        if (machine.clockOff().isEmpty() && seen.otherInstances().anyMatch(Instance::expected)) {
            found.needsEtcd(HealthCheckName.CLOCK);
        }
        found.pass(
                HealthCheckName.CLOCK,
                machine.clockOff().isPresent() ? "it agrees with another node's" : "there is no other node");
    }

    private void disk() {
        FindingCollector disk = found.on(HealthCheckName.DISK);
        if (machine.diskFree().isEmpty()) {
            disk.add(Kind.CHECK_FAILED, "cannot tell how much of the disk is free", READ_DIRECTORY);
        } else if (machine.diskFree().getAsDouble() < LEAST_DISK_FREE) {
            // Without a cluster that serves, data that was set aside may be the only copy.
            String fix = seen.clusters().serves()
                    ? "delete member.old-* in etcd's data directory. If that is not enough, enlarge the volume"
                    : "enlarge the volume. Delete no data until the cluster serves";
            disk.add(Kind.DISK_NEARLY_FULL, "less than 10 % of the disk with etcd's data is free", Fix.of(fix));
        }
        if (machine.slowWrites().orElse(0) > MOST_SLOW_WRITES) {
            disk.add(
                    Kind.DISK_SLOW,
                    "more than 1 % of etcd's writes to its log took longer than 100 ms since it started",
                    Fix.of("see " + ManualPage.RUNBOOKS.section("The disk is slow")));
        } else if (machine.slowWrites().isEmpty() && seen.ownEtcd() instanceof Serving) {
            disk.add(
                    Kind.CHECK_FAILED,
                    "etcd does not report its write latency",
                    Fix.of("let this node read /metrics of its etcd"));
        } else if (machine.slowWrites().isEmpty()) {
            found.needsEtcd(HealthCheckName.DISK);
        }
        found.pass(HealthCheckName.DISK, "it has space, and etcd reports no slow writes");
    }

    private void data() {
        DataDirectory data = seen.dataDirectory();
        String text = ObservationText.ownData(data);
        Optional<InstanceId> copied = data.copiedFrom(seen.self().id());
        if (copied.isPresent()) {
            found.add(
                    Kind.WRONG_DATA,
                    "it was copied from " + copied.get(),
                    Fix.of(CopiedDataRules.fixOfCopy("instance " + copied.get())));
        } else if (data.content() == DataDirectory.Content.WITHOUT_LOG) {
            found.add(Kind.WRONG_DATA, text, Fix.of(StartWithOwnDataRules.FIX_WITHOUT_LOG));
        } else if (data.isEmpty() && seen.ownEtcd() instanceof Serving) {
            found.add(Kind.WRONG_DATA, text, SET_DIRECTORY);
        } else if (data.isEmpty()) {
            found.add(
                    Kind.NO_DATA,
                    text,
                    Fix.of(
                            "this node gets data when it joins a cluster. To see its next step, run",
                            EtcdAwsCommand.PLAN));
        } else if (data.identity().isEmpty()) {
            found.on(HealthCheckName.DATA).add(Kind.CHECK_FAILED, text, READ_DIRECTORY);
        } else if (seen.ownEtcd() instanceof Serving serving
                && !serving.self().equals(data.identity().get().member())) {
            found.add(Kind.WRONG_DATA, "etcd on this node uses other data", SET_DIRECTORY);
        }
        found.pass(HealthCheckName.DATA, text);
    }
}
