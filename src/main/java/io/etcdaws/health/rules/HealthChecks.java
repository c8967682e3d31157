package io.etcdaws.health.rules;

import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.restore.LostBackupFiles;
import io.etcdaws.backup.rules.restore.OrphanedSnapshots;
import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.MemberId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;

/** Examines this node and its cluster, for {@code doctor}, {@code status} and the page. What is unknown is never ok. */
public final class HealthChecks {
    /** A failure of AWS brings its own advice, and only some failures are about permissions. */
    public static final Fix FIX_FOR_AWS = Fix.of(
            "correct this. For the network, see docs/networks.md. For the permissions of a node, run",
            EtcdAwsCommand.IAM_POLICY);

    /**
     * Facts that a round does not observe.
     *
     * @param now the wall clock
     * @param denied why AWS denied a call that changes nothing, if it did
     * @param missingHooks the configured lifecycle hooks that the group does not have; empty if AWS did not tell
     * @param clockOff the largest difference between this node's clock and another node's, if known
     * @param certificates when each file expires
     * @param diskFree the free share of the disk with etcd's data
     * @param slowWrites the share of writes to it that took longer than a heartbeat; empty if etcd does not answer, and 0 if it has no such metric
     * @param quota of the databases; empty if it is off, or if no member reports it
     * @param isQuotaOff whether a member reports that it has no quota
     * @param connections the members that each member is connected to, as its own metrics say
     * @param periodic what is known about periodic mode on this node
     */
    public record Facts(
            Instant now,
            Optional<String> denied,
            Optional<Map<LifecycleTransition, String>> missingHooks,
            Optional<Duration> clockOff,
            Map<String, Instant> certificates,
            OptionalDouble diskFree,
            OptionalDouble slowWrites,
            OptionalLong quota,
            boolean isQuotaOff,
            Map<MemberId, Set<MemberId>> connections,
            Stored stored,
            PeriodicModeState periodic) {
        boolean wasDrilledWithin(Duration time) {
            return stored.lastDrill().filter(at -> at.plus(time).isAfter(now)).isPresent();
        }
    }

    /**
     * What the store has.
     *
     * @param lastDrill when a snapshot was last restored in a drill
     * @param orphaned snapshots with data that the cluster lacks
     * @param loss the files that the bucket has lost; only searched for if the cluster has no snapshot
     * @param recording empty if no changes are recorded
     * @param problem why all this is unknown
     */
    public record Stored(
            BackupStatus backups,
            Optional<Instant> lastDrill,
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
                    problem);
        }

        /** Only on a member does a missing location mean that there is no backup. */
        public boolean isKnownTo(DecisionPolicy.Role role) {
            return problem.isEmpty()
                    && (role == DecisionPolicy.Role.MEMBER || backups.location().isPresent());
        }
    }

    private HealthChecks() {}

    /** All checks, at least one line for each. Only a member checks its own machine. */
    public static List<HealthCheckResult> of(Observation seen, DecisionPolicy policy, Facts facts) {
        boolean isMember = policy.role() == DecisionPolicy.Role.MEMBER;
        HealthCheckList list = new HealthCheckList(
                isMember ? ConditionDetector.of(seen, policy) : ConditionDetector.fromOutside(seen, policy), facts);
        EtcdChecks etcd = new EtcdChecks(seen, policy, facts, list);
        MachineChecks machine = new MachineChecks(seen, facts, list);
        new GroupChecks(seen, facts, isMember, list).checkAws();
        etcd.checkNodes();
        machine.checkCertificates();
        if (isMember) {
            machine.checkMachine();
            machine.checkData();
        }
        etcd.checkDatabase();
        new BackupChecks(seen, facts, policy.role(), list).checkBackups();
        list.reportConditions(HealthCheckName.RECOVERY);
        facts.periodic().fault().ifPresent(list::add);
        facts.periodic().open().ifPresent(any -> list.end(HealthCheckName.JOBS, "none has failed or stalled"));
        facts.stored().bucket().ifPresent(list::add);
        list.reportConditions(HealthCheckName.SAME_DATA);
        return list.checks();
    }
}
