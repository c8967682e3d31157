package io.etcdaws.health.rules;

import static io.etcdaws.health.rules.HealthCheckResult.failed;
import static io.etcdaws.health.rules.HealthCheckResult.passed;
import static io.etcdaws.health.rules.HealthCheckResult.warning;

import io.etcdaws.backup.rules.BackupLocationRules;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.restore.LostBackupFiles;
import io.etcdaws.health.rules.HealthChecks.Facts;
import io.etcdaws.health.rules.HealthChecks.Stored;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.check.HealthCheckName;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the snapshots, the recorded changes and the restore drill. */
record BackupChecks(Observation seen, Facts facts, DecisionPolicy.Role role) {
    private static final Duration MOST_WITHOUT_DRILL = Duration.ofDays(14);

    BackupChecks(HealthCheckInput input) {
        this(input.seen(), input.facts(), input.policy().role());
    }

    List<HealthCheckResult> all() {
        if (!facts.stored().isKnownTo(role)) {
            return Stream.of(HealthCheckName.SNAPSHOTS, HealthCheckName.CHANGES, HealthCheckName.RESTORE_DRILL)
                    .map(this::unknown)
                    .toList();
        }
        return Stream.concat(snapshots().stream(), Stream.of(changes(), drill()))
                .toList();
    }

    private HealthCheckResult unknown(HealthCheckName name) {
        return facts.stored()
                .problem()
                .map(why -> failed(name, "cannot check the backup: " + why, toUseTheStore()))
                .orElseGet(() -> warning(
                        name,
                        "this machine does not know where the backup is",
                        Fix.of("set ETCD_AWS_SNAPSHOT_LOCATION as on the members")));
    }

    private List<HealthCheckResult> snapshots() {
        List<HealthCheckResult> results = new ArrayList<>();
        Stored stored = facts.stored();
        BackupStatus backups = stored.backups();
        if (backups.newest().isEmpty() && backups.condition().isEmpty()) {
            results.add(noSnapshot());
        }
        stored.orphaned().ifPresent(earlier -> results.add(failed(HealthCheckName.SNAPSHOTS, earlier.problem())));
        BackupLocationRules.disagreement(seen.group())
                .ifPresent(it -> results.add(failed(HealthCheckName.SNAPSHOTS, it)));
        stored.unsafeNeighbor().ifPresent(it -> results.add(failed(HealthCheckName.SNAPSHOTS, it)));
        results.add(passed(
                HealthCheckName.SNAPSHOTS,
                backups.newest().map(id -> "the newest is " + id).orElse("")));
        return results;
    }

    private HealthCheckResult changes() {
        return passed(
                HealthCheckName.CHANGES,
                facts.stored()
                        .recording()
                        .map(RecordingHealth::summary)
                        .orElse("no recording was found; it needs snapshots, periodic mode and changes.interval"));
    }

    private HealthCheckResult drill() {
        Optional<Instant> last = facts.stored().lastDrill().map(at -> at.truncatedTo(ChronoUnit.SECONDS));
        if (facts.stored().backups().newest().isPresent() && !facts.wasDrilledWithin(MOST_WITHOUT_DRILL)) {
            String finding = last.map(at -> "no snapshot was restored in a drill since " + at)
                    .orElse("no snapshot was ever restored in a drill");
            return failed(
                    HealthCheckName.RESTORE_DRILL, finding, Fix.of("run a drill", EtcdAwsCommand.VERIFY_SNAPSHOT));
        }
        return passed(
                HealthCheckName.RESTORE_DRILL,
                last.map(at -> "the last one was good, on " + at).orElse("none is due yet"));
    }

    private Fix toUseTheStore() {
        Fix fix = Fix.of("let this machine use the store");
        return facts.stored()
                .backups()
                .location()
                .filter(url -> url.startsWith("s3://"))
                .map(url -> fix.then(
                        "for the network, see " + ManualPage.NETWORKS.whole() + ". For the permissions, run",
                        EtcdAwsCommand.iamPolicyForSnapshots(url.split("/", -1)[2])))
                .orElse(fix);
    }

    private HealthCheckResult noSnapshot() {
        String when = seen.peers(PeerState.Serving.class).findAny().isEmpty() ? "when etcd answers again, " : "";
        Fix save = Fix.of(when + "save a snapshot", EtcdAwsCommand.SAVE_SNAPSHOT);
        return facts.stored()
                .loss()
                .map(loss -> failed(
                        HealthCheckName.SNAPSHOTS,
                        "the snapshots of this cluster are gone, but the bucket has old versions. " + loss,
                        save.then(LostBackupFiles.TO_READ + ", run", EtcdAwsCommand.listSnapshotsAsOf(loss.since()))))
                .orElseGet(() -> failed(HealthCheckName.SNAPSHOTS, "this cluster has no snapshot yet", save));
    }

    static List<HealthCheckResult> v2Keys(HealthCheckInput input) {
        return input.doctor().v2Keys().stream()
                .map(it -> warning(HealthCheckName.V2_KEYS, it.text(), it.fix()))
                .toList();
    }
}
