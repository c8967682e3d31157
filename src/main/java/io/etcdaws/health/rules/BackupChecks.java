package io.etcdaws.health.rules;

import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.restore.LostBackupFiles;
import io.etcdaws.health.rules.HealthChecks.Facts;
import io.etcdaws.health.rules.HealthChecks.Stored;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.Policy;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.OwnCommand;
import io.etcdaws.model.check.CheckName;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Checks the snapshots, the recorded changes and the restore drill. */
record BackupChecks(Observation seen, Facts facts, Policy.Role role, HealthCheckList list) {
    private static final Duration MOST_WITHOUT_DRILL = Duration.ofDays(14);

    void checkBackups() {
        Stored stored = facts.stored();
        if (!stored.isKnownTo(role)) {
            for (CheckName name : List.of(CheckName.SNAPSHOTS, CheckName.CHANGES, CheckName.RESTORE_DRILL)) {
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
                        CheckName.SNAPSHOTS,
                        earlier.problem().text(),
                        earlier.problem().fix()));
        stored.unsafeNeighbor().ifPresent(it -> list.fail(CheckName.SNAPSHOTS, it.text(), it.fix()));
        list.end(
                CheckName.SNAPSHOTS,
                backups.newest().map(id -> "the newest is " + id).orElse(""));
        list.end(
                CheckName.CHANGES,
                stored.recording()
                        .map(RecordingHealth::summary)
                        .orElse("no recording was found; it needs snapshots, periodic mode and changes.interval"));
        Instant drill =
                stored.lastDrill().map(at -> at.truncatedTo(ChronoUnit.SECONDS)).orElse(null);
        if (backups.newest().isPresent() && !facts.wasDrilledWithin(MOST_WITHOUT_DRILL)) {
            String finding = drill == null
                    ? "no snapshot was ever restored in a drill"
                    : "no snapshot was restored in a drill since " + drill;
            list.fail(CheckName.RESTORE_DRILL, finding, Fix.of("run a drill", OwnCommand.VERIFY_SNAPSHOT));
        }
        list.end(CheckName.RESTORE_DRILL, drill == null ? "none is due yet" : "the last one was good, on " + drill);
    }

    private Fix toUseTheStore() {
        Fix fix = Fix.of("let this machine use the store");
        return facts.stored()
                .backups()
                .location()
                .filter(url -> url.startsWith("s3://"))
                .map(url -> fix.then(
                        "for the network, see docs/networks.md. For the permissions, run",
                        OwnCommand.iamPolicyForSnapshots(url.split("/", -1)[2])))
                .orElse(fix);
    }

    private void reportNoSnapshot() {
        String when = seen.peers(PeerState.Serving.class).findAny().isEmpty() ? "when etcd answers again, " : "";
        Fix save = Fix.of(when + "save a snapshot", OwnCommand.SAVE_SNAPSHOT);
        facts.stored()
                .loss()
                .ifPresentOrElse(
                        loss -> list.fail(
                                CheckName.SNAPSHOTS,
                                "the snapshots of this cluster are gone, but the bucket has old versions. " + loss,
                                save.then(LostBackupFiles.TO_READ + ", run", OwnCommand.listSnapshotsAsOf(loss.since()))),
                        () -> list.fail(CheckName.SNAPSHOTS, "this cluster has no snapshot yet", save));
    }
}
