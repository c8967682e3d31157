package io.etcdaws.health.rules;

import io.etcdaws.backup.restore.rules.OutsideMembers;
import io.etcdaws.backup.rules.DrillSchedule;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.proxy.rules.ProxyRouting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Everything that a check may read.
 *
 * @param comparison of the members' data; empty if none was made
 * @param rootCall the failure of a call that needs etcd's role root; empty if it has succeeded, or none was made
 * @param routing only {@code status} on a proxy reads it
 * @param outside the members outside the group; only looked for if no member answers in the group
 * @param fromOutside whether this machine is neither a member nor a proxy, as with {@code status --group}
 */
public record HealthCheckInput(
        Observation seen,
        DecisionPolicy policy,
        HealthChecks.Facts facts,
        Optional<MemberDataComparison> comparison,
        Optional<DoctorFacts> doctor,
        Optional<RootRoleCheck.Failure> rootCall,
        Optional<ProxyRouting> routing,
        Optional<OutsideMembers> outside,
        boolean fromOutside) {

    /** The facts that only {@code doctor} collects, because they take time. */
    public record DoctorFacts(
            Optional<InstalledEtcd> installed,
            Optional<Problem> v2Keys,
            Optional<Upgrade> upgrade,
            Optional<AccessChecks.Facts> access,
            Optional<VolumeChecks.Facts> volumes) {}

    /**
     * The programs of etcd on a member.
     *
     * @param program the path of etcd
     * @param version empty if etcd does not tell it
     * @param missingTool why no program can restore a snapshot
     */
    public record InstalledEtcd(String program, Optional<String> version, Optional<Problem> missingTool) {}

    /**
     * An upgrade of etcd to check.
     *
     * @param options those that etcd on this node was started with; empty if they cannot be seen
     * @param v2Keys whether its data has keys of the v2 API
     */
    public record Upgrade(EtcdVersion target, Set<String> options, boolean v2Keys, EtcdUpgradeChecks.Log log) {}

    public HealthCheckInput(Observation seen, DecisionPolicy policy, HealthChecks.Facts facts) {
        this(
                seen,
                policy,
                facts,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false);
    }

    public HealthCheckInput with(MemberDataComparison made) {
        return new HealthCheckInput(
                seen, policy, facts, Optional.of(made), doctor, rootCall, routing, outside, fromOutside);
    }

    public HealthCheckInput with(DoctorFacts more) {
        return new HealthCheckInput(
                seen, policy, facts, comparison, Optional.of(more), rootCall, routing, outside, fromOutside);
    }

    public HealthCheckInput with(RootRoleCheck.Failure failure) {
        return new HealthCheckInput(
                seen, policy, facts, comparison, doctor, Optional.of(failure), routing, outside, fromOutside);
    }

    public HealthCheckInput with(Optional<ProxyRouting> ofProxy, boolean isOutside) {
        return new HealthCheckInput(seen, policy, facts, comparison, doctor, rootCall, ofProxy, outside, isOutside);
    }

    public HealthCheckInput with(OutsideMembers found) {
        return new HealthCheckInput(
                seen, policy, facts, comparison, doctor, rootCall, routing, Optional.of(found), fromOutside);
    }

    /** Returns the conditions that this process finds, and those that only periodic mode can find. */
    List<Finding> conditions() {
        List<Finding> found = new ArrayList<>(
                isMember() ? ConditionDetector.of(seen, policy) : ConditionDetector.fromOutside(seen, policy));
        if (facts.stored().isKnownTo(policy.role())) {
            facts.stored().backups().condition().ifPresent(found::add);
            facts.stored().recording().flatMap(RecordingHealth::condition).ifPresent(found::add);
        }
        Stream<Finding> told = facts.periodic().open().orElse(List.of()).stream()
                .filter(it -> it.kind().source() == Finding.Source.PERIODIC_MODE && mayStillHold(it.kind()))
                .filter(it -> found.stream().noneMatch(own -> own.kind() == it.kind()));
        return Stream.concat(found.stream(), told).toList();
    }

    private boolean mayStillHold(Kind kind) {
        return switch (kind) {
            case DATA_DIFFERS, BAD_DATA -> !facts.periodic().hasJudgedOtherData(seen.dataDirectory());
            case UNREACHED_MEMBER ->
                seen.history().members().values().stream()
                        .anyMatch(it -> it.unreachedSince().isPresent());
            case DRILL_SKIPPED -> DrillSchedule.isDue(facts.stored().drilled(), facts.now());
            default -> true;
        };
    }

    public boolean isProxy() {
        return !isMember() && !fromOutside;
    }

    /** A proxy does not check the backup unless it is given its location, because its role may not read the backup. */
    public boolean leavesBackupToMembers() {
        return isProxy() && facts.stored().backups().location().isEmpty();
    }

    public boolean isMember() {
        return policy.role() == DecisionPolicy.Role.MEMBER;
    }
}
