package io.etcdaws.health.rules;

import io.etcdaws.backup.restore.rules.LostBackupFiles;
import io.etcdaws.backup.restore.rules.OrphanedSnapshots;
import io.etcdaws.backup.rules.BackupLocationRules;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.health.rules.HealthChecks.Stored;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the snapshots, the recorded changes and the restore drill. */
record BackupChecks(HealthCheckInput input, Stored stored, FindingCollector found) {

    private static final Duration MOST_WITHOUT_DRILL = Duration.ofDays(14);

    BackupChecks(HealthCheckInput input, FindingCollector found) {
        this(input, input.facts().stored(), found);
    }

    void run() {
        if (stored.isKnownTo(input.policy().role())) {
            snapshots();
            found.pass(
                    HealthCheckName.CHANGES,
                    stored.recording()
                            .map(RecordingHealth::summary)
                            .orElse("no recording was found; it needs snapshots, periodic mode and changes.interval"));
            drill();
            stored.bucket()
                    .ifPresent(
                            it -> found.on(HealthCheckName.BUCKET).add(it.kind(), it.problem(), Finding.Rank.WARNING));
            bucket().ifPresent(_ ->
                    found.pass(HealthCheckName.BUCKET, "it keeps deleted and overwritten files as versions"));
        } else if (!input.leavesBackupToMembers()) {
            Stream.of(HealthCheckName.SNAPSHOTS, HealthCheckName.CHANGES, HealthCheckName.RESTORE_DRILL)
                    .map(found::on)
                    .forEach(this::unknown);
        }
    }

    private void unknown(FindingCollector line) {
        Fix fix = Fix.of("let this machine use the store");
        Fix toUse = bucket().map(it -> fix.then(
                        "for the network, see " + ManualPage.REQUIREMENTS.section("Networks")
                                + ". For the permissions, run",
                        EtcdAwsCommand.iamPolicyForSnapshots(it)))
                .orElse(fix);
        stored.problem()
                .ifPresentOrElse(
                        why -> line.add(Kind.CHECK_FAILED, "cannot check the backup: " + why, toUse),
                        () -> line.warn(
                                Kind.CHECK_SKIPPED,
                                "this machine does not know where the backup is",
                                Fix.of("set ETCD_AWS_SNAPSHOT_LOCATION as on the members")));
    }

    private Optional<String> bucket() {
        return stored.backups()
                .location()
                .filter(url -> url.startsWith("s3://"))
                .map(url -> url.split("/", -1)[2]);
    }

    private void snapshots() {
        BackupStatus backups = stored.backups();
        if (backups.newest().isEmpty() && backups.condition().isEmpty()) {
            found.add(Kind.NO_SNAPSHOT, noSnapshot());
        }
        Stream.of(
                        stored.orphaned().map(OrphanedSnapshots::problem),
                        BackupLocationRules.disagreement(input.seen().group()),
                        stored.unsafeNeighbor())
                .flatMap(Optional::stream)
                .forEach(it -> found.add(Kind.BACKUP_CONFLICT, it));
        found.pass(
                HealthCheckName.SNAPSHOTS,
                backups.newest().map(id -> "the newest is " + id).orElse(""));
    }

    private void drill() {
        Optional<Instant> last = stored.lastDrill().map(at -> at.truncatedTo(ChronoUnit.SECONDS));
        if (stored.backups().newest().isPresent()
                && last.stream()
                        .noneMatch(at -> at.plus(MOST_WITHOUT_DRILL)
                                .isAfter(input.facts().now()))) {
            String finding = last.map(at -> "no snapshot was restored in a drill since " + at)
                    .orElse("no snapshot was ever restored in a drill");
            found.add(Kind.DRILL_OVERDUE, finding, Fix.of("run a drill", EtcdAwsCommand.VERIFY_SNAPSHOT));
        }
        found.pass(
                HealthCheckName.RESTORE_DRILL,
                last.map(at -> "the last one was good, on " + at).orElse("none is due yet"));
    }

    private Problem noSnapshot() {
        String when =
                input.seen().peers(PeerState.Serving.class).findAny().isEmpty() ? "when etcd answers again, " : "";
        Fix save = Fix.of(when + "save a snapshot", EtcdAwsCommand.SAVE_SNAPSHOT);
        return stored.loss()
                .map(loss -> new Problem(
                        "the snapshots of this cluster are gone, but the bucket has old versions. " + loss,
                        save.then(LostBackupFiles.TO_READ + ", run", EtcdAwsCommand.listSnapshotsAsOf(loss.since()))))
                .orElseGet(() -> new Problem("this cluster has no snapshot yet", save));
    }
}
