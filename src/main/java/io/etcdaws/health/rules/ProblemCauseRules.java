package io.etcdaws.health.rules;

import io.etcdaws.health.rules.HealthCheckResult.Found;
import io.etcdaws.health.rules.HealthCheckResult.Rank;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.check.HealthCheckName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tells a cause from its consequences. A check does not see the results of other checks, so only this rule relates them. */
public final class ProblemCauseRules {
    private static final Fix AWAIT_RECOVERY = Fix.of("wait for the automatic recovery");
    private static final Fix FOLLOW_RECOVERY = Fix.of("follow the fix for the automatic recovery");
    private static final String RENEW_FIRST =
            "first renew the expired certificate: see the check 'certificates'. Only if this still fails: ";

    /** Among problems of one rank, those that keep clients from etcd come first. */
    private static final List<HealthCheckName> URGENT = List.of(
            HealthCheckName.RECOVERY,
            HealthCheckName.CLUSTER,
            HealthCheckName.NODES,
            HealthCheckName.PROXY,
            HealthCheckName.PERIODIC_MODE);

    private ProblemCauseRules() {}

    /** Returns each problem once. The first one is the one to begin with. */
    public static List<Problem> causeFirst(List<HealthCheckResult> results) {
        return results.stream()
                .filter(Found.class::isInstance)
                .map(Found.class::cast)
                .sorted(Comparator.comparing(Found::rank)
                        .thenComparing(it -> URGENT.contains(it.name()) ? URGENT.indexOf(it.name()) : URGENT.size())
                        .thenComparing(Found::name))
                .map(Found::found)
                .distinct()
                .toList();
    }

    /** The same without what only follows from a problem that is listed, for a reader in a hurry. */
    public static List<Problem> withoutConsequences(List<HealthCheckResult> results) {
        boolean hasCause = results.stream()
                .anyMatch(it -> it instanceof Found found
                        && (found.rank() == Rank.CAUSE || (found.rank() == Rank.FAULT && URGENT.contains(it.name()))));
        return causeFirst(results.stream()
                .filter(it -> !(hasCause && it instanceof Found found && found.rank() == Rank.CONSEQUENCE))
                .toList());
    }

    /** Lets each consequence refer to its cause, and gives a failing verdict a reason if no check has done so. */
    static List<HealthCheckResult> relate(List<HealthCheckResult> results, HealthCheckInput input) {
        return Stream.concat(results.stream(), unexplainedVerdict(results, input).stream())
                .map(it -> it instanceof Found found ? referToCause(found, input) : it)
                .map(it -> it instanceof Found found && !input.isMember() ? referToMember(found) : it)
                .toList();
    }

    /** These commands work only on an instance of the group. */
    private static HealthCheckResult referToMember(Found result) {
        Fix fix = result.found()
                .fix()
                .runningOn(
                        "an instance of the group",
                        it -> EtcdAwsCommand.isNamed(it, "snapshot restore") || EtcdAwsCommand.isNamed(it, "--once"));
        return new Found(result.name(), new Problem(result.found().wording(), fix), result.rank());
    }

    private static Optional<HealthCheckResult> unexplainedVerdict(
            List<HealthCheckResult> results, HealthCheckInput input) {
        ClusterVerdict verdict = ClusterVerdict.of(input.seen());
        List<HealthCheckName> failing = results.stream()
                .filter(it -> !it.holds())
                .map(HealthCheckResult::name)
                .toList();
        if (!verdict.fails() || failing.contains(HealthCheckName.CLUSTER)) {
            return Optional.empty();
        }
        if (verdict.level() == ClusterVerdict.Level.DOWN) {
            return Optional.of(HealthCheckResult.consequence(
                    HealthCheckName.CLUSTER,
                    "the cluster accepts no writes, as far as this machine can see",
                    HealthCheckResult.OTHERS_FIRST));
        }
        return failing.contains(HealthCheckName.NODES) || failing.contains(HealthCheckName.GROUP)
                ? Optional.empty()
                : Optional.of(HealthCheckResult.failed(
                        HealthCheckName.CLUSTER,
                        "not all members are healthy voters",
                        new NodeChecks(input).toCompleteMembers()));
    }

    private static HealthCheckResult referToCause(Found result, HealthCheckInput input) {
        if (result.holds()
                || !Set.of(HealthCheckName.NODES, HealthCheckName.CLUSTER).contains(result.name())) {
            return result;
        }
        Fix own = result.found().fix();
        // An expired certificate makes healthy nodes look unreachable or lost.
        boolean hasExpired = input.facts().machine().certificates().values().stream()
                .anyMatch(input.facts().now()::isAfter);
        return leftToRecovery(own, input.conditions())
                .or(() -> hasExpired ? Optional.of(own.after(RENEW_FIRST)) : Optional.empty())
                .map(fix -> HealthCheckResult.consequence(result.name(), result.finding(), fix))
                .orElse(result);
    }

    /** A recovery has read the backup's files, so it knows better than the checks whether a plain restore works. */
    private static Optional<Fix> leftToRecovery(Fix fix, List<Condition> conditions) {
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
        return fix.commands().stream()
                        .filter(it -> !it.equals(EtcdAwsCommand.STATUS))
                        .toList()
                        .equals(List.of(EtcdAwsCommand.RESTORE_LATEST))
                && fix.steps().stream().allMatch(step -> step.on().isEmpty());
    }
}
