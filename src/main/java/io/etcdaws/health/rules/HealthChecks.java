package io.etcdaws.health.rules;

import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.restore.LostBackupFiles;
import io.etcdaws.backup.rules.restore.OrphanedSnapshots;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Examines this node and its cluster, for {@code doctor}, {@code status} and the page. What is unknown is never ok. */
public final class HealthChecks {
    /** A failure of AWS brings its own advice, and only some failures are about permissions. */
    public static final Fix FIX_FOR_AWS = Fix.of(
            "correct this. For the network, see " + ManualPage.NETWORKS.whole()
                    + ". For the permissions of a node, run",
            EtcdAwsCommand.IAM_POLICY);

    /**
     * Facts that a round does not observe.
     *
     * @param now the wall clock
     * @param periodic what is known about periodic mode on this node
     */
    public record Facts(
            Instant now, AwsAccess aws, Machine machine, Metrics metrics, Stored stored, PeriodicModeState periodic) {
        boolean wasDrilledWithin(Duration time) {
            return stored.lastDrill().filter(at -> at.plus(time).isAfter(now)).isPresent();
        }
    }

    /**
     * What AWS has answered to calls that change nothing.
     *
     * @param denied why AWS denied a call that changes nothing, if it did
     * @param missingHooks the configured lifecycle hooks that the group does not have; empty if AWS did not tell
     */
    public record AwsAccess(Optional<String> denied, Optional<Map<LifecycleTransition, String>> missingHooks) {}

    /**
     * The state of this machine.
     *
     * @param clockOff the largest difference between this node's clock and another node's, if known
     * @param certificates when each file expires
     * @param diskFree the free share of the disk with etcd's data
     * @param slowWrites the share of writes to it that took longer than a heartbeat; empty if etcd does not answer, and 0 if it has no such metric
     */
    public record Machine(
            Optional<Duration> clockOff,
            Map<String, Instant> certificates,
            OptionalDouble diskFree,
            OptionalDouble slowWrites) {}

    /**
     * What the metrics of the members say.
     *
     * @param quota of the databases; empty if it is off, or if no member reports it
     * @param isQuotaOff whether a member reports that it has no quota
     * @param connections the members that each member is connected to, as its own metrics say
     */
    public record Metrics(OptionalLong quota, boolean isQuotaOff, Map<MemberId, Set<MemberId>> connections) {}

    /**
     * What the store has.
     *
     * @param lastDrill when a snapshot was last restored in a drill
     * @param drilled that snapshot
     * @param orphaned snapshots with data that the cluster lacks
     * @param loss the files that the bucket has lost; only searched for if the cluster has no snapshot
     * @param recording empty if no changes are recorded
     * @param problem why all this is unknown
     */
    public record Stored(
            BackupStatus backups,
            Optional<Instant> lastDrill,
            Optional<SnapshotId> drilled,
            Optional<OrphanedSnapshots> orphaned,
            Optional<Problem> unsafeNeighbor,
            Optional<LostBackupFiles> loss,
            Optional<RecordingHealth> recording,
            Optional<HealthCheckResult> bucket,
            Optional<String> problem) {
        public static Stored unread(BackupStatus backups, Optional<String> problem) {
            return new Stored(
                    backups,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    problem);
        }

        /** Only on a member does a missing location mean that there is no backup. */
        public boolean isKnownTo(DecisionPolicy.Role role) {
            return problem.isEmpty()
                    && (role == DecisionPolicy.Role.MEMBER || backups.location().isPresent());
        }
    }

    private HealthChecks() {}

    /** Runs all checks, and returns the lines of {@code doctor} in their order. */
    public static List<HealthCheckResult> of(HealthCheckInput input) {
        List<HealthCheckResult> results = ProblemCauseRules.relate(
                HealthCheckRegistry.ALL.stream()
                        .flatMap(check -> check.of(input).stream())
                        .toList(),
                input);
        Set<HealthCheckName> withProblem = results.stream()
                .filter(it -> it.problem().isPresent())
                .map(HealthCheckResult::name)
                .collect(Collectors.toSet());
        return results.stream()
                .filter(it -> it.problem().isPresent() || !withProblem.contains(it.name()))
                .sorted(Comparator.comparing(HealthCheckResult::name))
                .toList();
    }
}
