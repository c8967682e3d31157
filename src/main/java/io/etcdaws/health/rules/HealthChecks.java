package io.etcdaws.health.rules;

import io.etcdaws.backup.restore.rules.LostBackupFiles;
import io.etcdaws.backup.restore.rules.OrphanedSnapshots;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;

/** Examines this node and its cluster, for {@code doctor}, {@code status} and the page. What is unknown is never ok. */
public final class HealthChecks {
    /** A failure of AWS brings its own advice, and only some failures are about permissions. */
    public static final Fix FIX_FOR_AWS = Fix.of(
            "correct this. For the network, see " + ManualPage.REQUIREMENTS.section("Networks")
                    + ". For the permissions of a node, run",
            EtcdAwsCommand.IAM_POLICY);

    /**
     * Facts that a round does not observe.
     *
     * @param now the wall clock
     * @param periodic what is known about periodic mode on this node
     */
    public record Facts(
            Instant now, AwsAccess aws, Machine machine, Metrics metrics, Stored stored, PeriodicModeState periodic) {}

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
     * @param uncompacted how many old revisions etcd keeps, if no compaction is seen; otherwise 0
     * @param started when each etcd has started, by the clock of its machine
     */
    public record Metrics(
            OptionalLong quota,
            boolean isQuotaOff,
            Map<MemberId, Set<MemberId>> connections,
            long uncompacted,
            Map<MemberId, Instant> started) {}

    /**
     * What the store has.
     *
     * @param lastDrill when a snapshot was last restored in a drill
     * @param drilled that snapshot
     * @param orphaned snapshots with data that the cluster lacks
     * @param loss the files that the bucket has lost; only searched for if the cluster has no snapshot
     * @param recording empty if no changes are recorded
     * @param bucket why it may keep no versions
     * @param differing the members of which a node has noted that their data differs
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
            Optional<Finding> bucket,
            Set<MemberId> differing,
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
                    Set.of(),
                    problem);
        }

        /** Only on a member does a missing location mean that there is no backup. */
        public boolean isKnownTo(DecisionPolicy.Role role) {
            return problem.isEmpty()
                    && (role == DecisionPolicy.Role.MEMBER || backups.location().isPresent());
        }
    }

    private HealthChecks() {}

    /** Runs all checks. Findings of one rank on one line keep this order. */
    public static FindingCollector run(HealthCheckInput input) {
        FindingCollector found = FindingCollector.in(Optional.of(input.seen()));
        new GroupChecks(input, found).run();
        NodeChecks nodes = NodeChecks.of(input, found);
        nodes.run();
        input.conditions().stream()
                .filter(it -> !SameDataCheck.overrules(it, input))
                .forEach(found::report);
        new EtcdChecks(input, found).run(nodes);
        new MachineChecks(input, found).run();
        new SettingsAgreementChecks(input, found.about(input.seen().group().name())).run();
        new TlsStageChecks(input, found.about(input.seen().group().name())).run();
        new BackupChecks(input, found).run();
        input.facts().periodic().check(found);

        RootRoleCheck.run(input, found);
        SameDataCheck.run(input, found);
        input.doctor().ifPresent(doctor -> {
            doctor.access().ifPresent(it -> AccessChecks.run(it, found));
            doctor.volumes().ifPresent(it -> VolumeChecks.run(it, input.seen(), found));
            doctor.v2Keys().ifPresent(it -> found.add(Kind.V2_KEYS, it));
            doctor.installed().ifPresent(it -> new InstalledEtcdChecks(input.seen(), it, found).run());
            doctor.upgrade().ifPresent(it -> new EtcdUpgradeChecks(it, it.target(), found).run(input.seen()));
        });
        return found;
    }
}
