package io.etcdaws.health.rules;

import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.health.rules.HealthChecks.Facts;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.check.HealthCheckName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Collects the results of the {@link HealthChecks}, and puts each condition under its check. */
final class HealthCheckList {
    private static final Duration BETWEEN_DRILLS = Duration.ofDays(7);
    private static final Fix AWAIT_RECOVERY = Fix.of("wait for the automatic recovery");
    private static final Fix FOLLOW_RECOVERY = Fix.of("follow the fix for the automatic recovery");

    private final Facts facts;
    private final List<Condition> conditions;
    private final List<HealthCheckResult> checks = new ArrayList<>();

    HealthCheckList(List<Condition> observed, Facts facts) {
        this.facts = facts;
        this.conditions = new ArrayList<>(observed);
        facts.stored().backups().condition().ifPresent(conditions::add);
        facts.stored().recording().flatMap(RecordingHealth::condition).ifPresent(conditions::add);
        conditions.addAll(facts.periodic().open().orElse(List.of()).stream()
                .filter(this::onlyPeriodicModeSees)
                .toList());
    }

    /** The other kinds are checked anew, because the operator may just have fixed them. */
    private boolean onlyPeriodicModeSees(Condition open) {
        return switch (open.kind()) {
            case BAD_DATA, TAG_REFUSED -> conditions.stream().noneMatch(it -> it.kind() == open.kind());
            case DRILL_SKIPPED -> !facts.wasDrilledWithin(BETWEEN_DRILLS);
            default ->
                Set.of(HealthCheckName.JOBS, HealthCheckName.DISK, HealthCheckName.SAME_DATA, HealthCheckName.RECOVERY)
                        .contains(open.kind().check());
        };
    }

    void add(HealthCheckResult check) {
        checks.add(check);
    }

    /** For a fix that has no command. */
    void fail(HealthCheckName name, String finding, String fix) {
        fail(name, finding, Fix.of(fix));
    }

    void fail(HealthCheckName name, String finding, Fix fix) {
        // An expired certificate makes healthy nodes look unreachable or lost.
        boolean mayFollow =
                Set.of(HealthCheckName.NODES, HealthCheckName.CLUSTER).contains(name)
                        && facts.certificates().values().stream().anyMatch(facts.now()::isAfter);
        String first = mayFollow
                ? "first renew the expired certificate: see the check 'certificates'. Only if this still fails: "
                : "";
        checks.add(HealthCheckResult.failed(
                name, finding, leftToRecovery(name, fix).orElse(fix.after(first))));
    }

    /** A recovery has read the backup's files, so it knows better than these checks whether a plain restore works. */
    private Optional<Fix> leftToRecovery(HealthCheckName name, Fix fix) {
        if (!Set.of(HealthCheckName.NODES, HealthCheckName.CLUSTER).contains(name)) {
            return Optional.empty();
        }
        if (conditions.stream().anyMatch(it -> it.kind() == Condition.Kind.RECOVERY_BEGINS)) {
            return Optional.of(AWAIT_RECOVERY);
        }
        boolean needsOtherRestore = conditions.stream()
                .filter(it -> it.kind() == Condition.Kind.RECOVERY_WAITS)
                .flatMap(it -> it.fix().commands().stream())
                .anyMatch(it -> EtcdAwsCommand.isNamed(it, "snapshot restore")
                        && !it.words().equals(EtcdAwsCommand.RESTORE_LATEST.words()));
        return needsOtherRestore && onlyRestoresHere(fix) ? Optional.of(FOLLOW_RECOVERY) : Optional.empty();
    }

    private static boolean onlyRestoresHere(Fix fix) {
        return fix.commands().equals(List.of(EtcdAwsCommand.RESTORE_LATEST))
                && fix.steps().stream().allMatch(step -> step.on().isEmpty());
    }

    void reportConditions(HealthCheckName name) {
        conditions.stream()
                .filter(condition -> condition.kind().check() == name)
                .forEach(condition -> fail(name, condition.message(), condition.fix()));
    }

    void unknownWithoutEtcd(HealthCheckName name) {
        fail(name, "some checks cannot run while etcd does not answer", "correct the other problems first");
    }

    /** Ends a check: reports its conditions, and if nothing is wrong, what was found. */
    void end(HealthCheckName name, String finding) {
        end(HealthCheckResult.passed(name, finding));
    }

    void end(HealthCheckResult otherwise) {
        reportConditions(otherwise.name());
        if (checks.stream().noneMatch(check -> check.name() == otherwise.name())) {
            checks.add(otherwise);
        }
    }

    boolean allHold() {
        return checks.stream().allMatch(HealthCheckResult::holds);
    }

    List<HealthCheckResult> checks() {
        return checks;
    }
}
