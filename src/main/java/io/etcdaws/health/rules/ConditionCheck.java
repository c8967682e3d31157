package io.etcdaws.health.rules;

import io.etcdaws.backup.rules.DrillSchedule;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.health.rules.HealthChecks.Facts;
import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.check.Condition.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reports each open condition on the line that its kind names. */
public final class ConditionCheck {
    private static final Set<Kind> CAUSES = Set.of(
            Kind.RECOVERY_BEGINS,
            Kind.RECOVERY_WAITS,
            Kind.SEVERAL_CLUSTERS,
            Kind.SECOND_CLUSTER,
            Kind.MOVED_WITHOUT_QUORUM,
            Kind.UNUSABLE_PEER_URL,
            Kind.UNREACHED_MEMBER,
            Kind.BAD_DATA,
            Kind.DATA_DIFFERS,
            Kind.NO_SPACE,
            Kind.CORRUPT);

    private ConditionCheck() {}

    static List<HealthCheckResult> of(HealthCheckInput input) {
        boolean hasCompared = input.doctor().comparison().isPresent();
        return input.conditions().stream()
                .filter(it -> !(hasCompared && it.kind() == Kind.DATA_DIFFERS))
                .map(ConditionCheck::resultOf)
                .toList();
    }

    public static HealthCheckResult resultOf(Condition condition) {
        return CAUSES.contains(condition.kind())
                ? HealthCheckResult.cause(condition.kind().check(), condition.problem())
                : HealthCheckResult.failed(condition.kind().check(), condition.problem());
    }

    /** Returns the conditions that this process finds, and those that only periodic mode can find. */
    static List<Condition> find(Observation seen, DecisionPolicy policy, Facts facts) {
        List<Condition> found = new ArrayList<>(
                policy.role() == DecisionPolicy.Role.MEMBER
                        ? ConditionDetector.of(seen, policy)
                        : ConditionDetector.fromOutside(seen, policy));
        if (facts.stored().isKnownTo(policy.role())) {
            facts.stored().backups().condition().ifPresent(found::add);
            facts.stored().recording().flatMap(RecordingHealth::condition).ifPresent(found::add);
        }
        Stream<Condition> told = facts.periodic().open().orElse(List.of()).stream()
                .filter(it -> isTakenFromPeriodicMode(it.kind(), found, seen, facts));
        return Stream.concat(found.stream(), told).toList();
    }

    /** A kind that this process can check is checked anew, because the operator may just have fixed it. */
    private static boolean isTakenFromPeriodicMode(Kind kind, List<Condition> found, Observation seen, Facts facts) {
        boolean isSameData = !facts.periodic().hasJudgedOtherData(seen.dataDirectory());
        return switch (kind) {
            case JOB_FAILED, JOB_STALLED, DISK_NEARLY_FULL, RECOVERY_BEGINS, RECOVERY_WAITS -> true;
            case DATA_DIFFERS -> isSameData;
            case BAD_DATA -> found.stream().noneMatch(it -> it.kind() == kind) && isSameData;
            case TAG_REFUSED -> found.stream().noneMatch(it -> it.kind() == kind);
            case UNREACHED_MEMBER ->
                found.stream().noneMatch(it -> it.kind() == kind)
                        && seen.history().members().values().stream()
                                .anyMatch(it -> it.unreachedSince().isPresent());
            case DRILL_SKIPPED -> DrillSchedule.isDue(facts.stored().drilled(), facts.now());
            case NO_QUORUM,
                    ETCD_HANGS,
                    ETCD_EXITS,
                    HARMFUL_SETTING,
                    FOREIGN_MEMBER,
                    OUTSIDE_GROUP,
                    SEVERAL_CLUSTERS,
                    SECOND_CLUSTER,
                    PAUSED,
                    VERSION_SKEW,
                    NO_SPACE,
                    CORRUPT,
                    FEW_ZONES,
                    ZONE_HOLDS_QUORUM,
                    EVEN_VOTERS,
                    MOVED_WITHOUT_QUORUM,
                    UNUSABLE_PEER_URL,
                    VOID_BOOTSTRAP,
                    TAG_DIFFERS,
                    CERTIFICATE_EXPIRES,
                    NO_BACKUPS,
                    BACKUPS_FAILING,
                    RECORDING_BEHIND,
                    RECORDING_GAP,
                    DRILL_FAILED -> false;
        };
    }
}
