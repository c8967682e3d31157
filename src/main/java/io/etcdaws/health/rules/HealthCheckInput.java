package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.proxy.rules.ProxyRouting;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Everything that a check may read.
 *
 * @param routing only {@code status} on a proxy reads it
 * @param fromOutside whether this machine is neither a member nor a proxy, as with {@code status --group}
 */
public record HealthCheckInput(
        Observation seen,
        DecisionPolicy policy,
        HealthChecks.Facts facts,
        List<Condition> conditions,
        DoctorFacts doctor,
        Optional<ProxyRouting> routing,
        boolean fromOutside) {

    /**
     * The facts that only {@code doctor} collects, because they take time.
     *
     * @param comparison empty if there is nothing to compare
     */
    public record DoctorFacts(
            Optional<InstalledEtcd> installed,
            Optional<MemberDataComparison> comparison,
            Optional<Problem> v2Keys,
            Optional<Upgrade> upgrade) {
        static final DoctorFacts NONE =
                new DoctorFacts(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * The programs of etcd on a member.
     *
     * @param program the path of etcd
     * @param version empty if etcd does not tell it
     * @param missingTool why no program can restore a snapshot
     */
    public record InstalledEtcd(String program, Optional<String> version, Optional<Problem> missingTool) {}

    /** See {@link EtcdUpgradeChecks#to}. */
    public record Upgrade(EtcdVersion target, Set<String> options, boolean v2Keys, EtcdUpgradeChecks.Log log) {}

    public HealthCheckInput(Observation seen, DecisionPolicy policy, HealthChecks.Facts facts) {
        this(seen, policy, facts, ConditionCheck.find(seen, policy, facts), DoctorFacts.NONE, Optional.empty(), false);
    }

    public HealthCheckInput with(DoctorFacts more) {
        return new HealthCheckInput(seen, policy, facts, conditions, more, routing, fromOutside);
    }

    public HealthCheckInput with(Optional<ProxyRouting> ofProxy) {
        return new HealthCheckInput(seen, policy, facts, conditions, doctor, ofProxy, fromOutside);
    }

    public HealthCheckInput seenFromOutside() {
        return new HealthCheckInput(seen, policy, facts, conditions, doctor, routing, true);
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
