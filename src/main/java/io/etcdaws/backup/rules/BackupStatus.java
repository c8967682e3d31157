package io.etcdaws.backup.rules;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * What a node knows about its cluster's backups.
 *
 * @param location where snapshots are kept; empty if none are saved
 * @param newest the newest good snapshot; empty if there is none, or if the location could not be read yet
 * @param condition what an operator should do about them, if anything
 */
public record BackupStatus(Optional<String> location, Optional<SnapshotPosition> newest, Optional<Finding> condition) {
    /** No snapshot location is configured. */
    public static final BackupStatus NOT_CONFIGURED = new BackupStatus(
            Optional.empty(),
            Optional.empty(),
            Optional.of(new Finding(
                    Kind.NO_BACKUPS,
                    "there are no backups of etcd's data",
                    "set etcd-aws.snapshot.location (ETCD_AWS_SNAPSHOT_LOCATION), for example to s3://bucket/prefix")));

    private static final int MISSED = 3;

    /**
     * The state after an attempt to save a snapshot.
     *
     * @param interval how often one is due
     * @param problem why the attempt failed; empty if it did not
     * @param failedDrill why the last drill failed; empty if it did not
     */
    public static BackupStatus after(
            Instant now,
            Duration interval,
            String location,
            Optional<SnapshotPosition> newest,
            Optional<String> problem,
            Optional<String> failedDrill) {
        boolean outdated = newest.map(snapshot -> Duration.between(snapshot.takenAt(), now))
                .map(age -> age.compareTo(interval.multipliedBy(MISSED)) >= 0)
                .orElse(problem.isPresent());
        Optional<Finding> condition =
                outdated ? Optional.of(failing(newest, problem)) : failedDrill.map(BackupStatus::drillFailed);
        return new BackupStatus(Optional.of(location), newest, condition);
    }

    /** Returns the state if the store lists a later snapshot than the newest one, but does not hand it out. Only the cause of a failure changes. */
    public BackupStatus withholding(String why) {
        return new BackupStatus(
                location,
                newest,
                condition.map(_ -> new Finding(
                        Kind.BACKUPS_FAILING,
                        "backups are failing, because the newest snapshot cannot be read: " + why,
                        Fix.of("correct this, then run a drill", EtcdAwsCommand.VERIFY_SNAPSHOT))));
    }

    /** Returns the state if the store may have a rule that deletes the backup. Missing snapshots are reported first. */
    public BackupStatus under(Optional<ExpirationRule> rule) {
        return new BackupStatus(
                location,
                newest,
                condition
                        .filter(it -> it.kind() == Kind.BACKUPS_FAILING)
                        .or(() -> rule.map(it ->
                                new Finding(Kind.BACKUPS_FAILING, it.problem().after("backups are failing, because "))))
                        .or(() -> condition));
    }

    public static Finding drillFailed(String why) {
        return new Finding(
                Kind.DRILL_FAILED,
                "a snapshot could not be restored in a drill: " + why,
                Fix.of("correct this, then run a drill", EtcdAwsCommand.VERIFY_SNAPSHOT));
    }

    /** The fix is that of the cause. A drill needs a new snapshot, because the cluster may have compacted its history. */
    public static Finding drillSkipped(Problem why) {
        Fix own = why.reworded(ProblemText::withoutRerun).fix();
        Fix first = own.isEmpty() ? Fix.of("correct this") : own;
        return new Finding(
                Kind.DRILL_SKIPPED,
                "the backup is not proven, because the restore drill was skipped: " + why.text(),
                own.commands().contains(EtcdAwsCommand.VERIFY_SNAPSHOT)
                        ? own
                        : first.then("then save a snapshot", EtcdAwsCommand.SAVE_SNAPSHOT)
                                .then("then run a drill", EtcdAwsCommand.VERIFY_SNAPSHOT));
    }

    private static Finding failing(Optional<SnapshotPosition> newest, Optional<String> problem) {
        String since = newest.map(snapshot ->
                        "the last snapshot is from " + snapshot.takenAt().truncatedTo(ChronoUnit.SECONDS))
                .orElse("there is no snapshot yet");
        return new Finding(
                Kind.BACKUPS_FAILING,
                "backups are failing, and " + since + ": " + problem.orElse("no node saves snapshots"),
                problem.isPresent()
                        ? Fix.of("correct this, then save a snapshot", EtcdAwsCommand.SAVE_SNAPSHOT)
                        : Fix.of("look for the reason on each node", ExternalCommand.LOG_OF_PERIODIC_MODE)
                                .at(Fix.Machine.EACH));
    }
}
