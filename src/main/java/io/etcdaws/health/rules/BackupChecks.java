package io.etcdaws.health.rules;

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
import io.etcdaws.model.check.HealthCheckName;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Checks the snapshots, the recorded changes and the restore drill. */
record BackupChecks(Observation seen, Facts facts, DecisionPolicy.Role role, HealthCheckList list) {
    private static final Duration MOST_WITHOUT_DRILL = Duration.ofDays(14);

    void checkBackups() {
        Stored stored = facts.stored();
        if (!stored.isKnownTo(role)) {
            for (HealthCheckName name :
                    List.of(HealthCheckName.SNAPSHOTS, HealthCheckName.CHANGES, HealthCheckName.RESTORE_DRILL)) {
                list.add(stored.problem()
                        .map(why -> HealthCheckResult.failed(name, "cannot check the backup: " + why, toUseTheStore()))
                        .orElseGet(() -> HealthCheckResult.warning(
                                name,
                                "this machine does not know where the backup is",
                                Fix.of("set ETCD_AWS_SNAPSHOT_LOCATION as on the members"))));
            }
            return;
        }
        BackupStatus backups = stored.backups();
        if (backups.newest().isEmpty() && backups.condition().isEmpty()) {
            reportNoSnapshot();
        }
        stored.orphaned()
                .ifPresent(earlier -> list.fail(
                        HealthCheckName.SNAPSHOTS,
                        earlier.problem().text(),
                        earlier.problem().fix()));
        stored.unsafeNeighbor().ifPresent(it -> list.fail(HealthCheckName.SNAPSHOTS, it.text(), it.fix()));
        list.end(
                HealthCheckName.SNAPSHOTS,
                backups.newest().map(id -> "the newest is " + id).orElse(""));
        list.end(
                HealthCheckName.CHANGES,
                stored.recording()
                        .map(RecordingHealth::summary)
                        .orElse("no recording was found; it needs snapshots, periodic mode and changes.interval"));
        Instant drill =
                stored.lastDrill().map(at -> at.truncatedTo(ChronoUnit.SECONDS)).orElse(null);
        if (backups.newest().isPresent() && !facts.wasDrilledWithin(MOST_WITHOUT_DRILL)) {
            String finding = drill == null
                    ? "no snapshot was ever restored in a drill"
                    : "no snapshot was restored in a drill since " + drill;
            list.fail(HealthCheckName.RESTORE_DRILL, finding, Fix.of("run a drill", EtcdAwsCommand.VERIFY_SNAPSHOT));
        }
        list.end(
                HealthCheckName.RESTORE_DRILL,
                drill == null ? "none is due yet" : "the last one was good, on " + drill);
    }

    private Fix toUseTheStore() {
        Fix fix = Fix.of("let this machine use the store");
        return facts.stored()
                .backups()
                .location()
                .filter(url -> url.startsWith("s3://"))
                .map(url -> fix.then(
                        "for the network, see docs/networks.md. For the permissions, run",
                        EtcdAwsCommand.iamPolicyForSnapshots(url.split("/", -1)[2])))
                .orElse(fix);
    }

    private void reportNoSnapshot() {
        String when = seen.peers(PeerState.Serving.class).findAny().isEmpty() ? "when etcd answers again, " : "";
        Fix save = Fix.of(when + "save a snapshot", EtcdAwsCommand.SAVE_SNAPSHOT);
        facts.stored()
                .loss()
                .ifPresentOrElse(
                        loss -> list.fail(
                                HealthCheckName.SNAPSHOTS,
                                "the snapshots of this cluster are gone, but the bucket has old versions. " + loss,
                                save.then(
                                        LostBackupFiles.TO_READ + ", run",
                                        EtcdAwsCommand.listSnapshotsAsOf(loss.since()))),
                        () -> list.fail(HealthCheckName.SNAPSHOTS, "this cluster has no snapshot yet", save));
    }
}
