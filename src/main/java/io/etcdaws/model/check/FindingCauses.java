package io.etcdaws.model.check;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.Finding.Rank;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says which finding explains which. Nothing else relates two findings. */
public final class FindingCauses {

    /** Among findings of one rank, those that keep clients from etcd come first. */
    private static final List<HealthCheckName> URGENT = List.of(
            HealthCheckName.RECOVERY,
            HealthCheckName.CLUSTER,
            HealthCheckName.NODES,
            HealthCheckName.PROXY,
            HealthCheckName.PERIODIC_MODE);

    private static final Set<Kind> ANY = Set.of(Kind.values());
    private static final Set<Kind> OUTAGES = on(HealthCheckName.CLUSTER, HealthCheckName.NODES);
    private static final Set<Kind> NOT_RUNNING =
            Set.of(Kind.ETCD_STOPPED, Kind.NOT_STARTED, Kind.NOT_JOINED, Kind.RULE_WAITS);
    private static final Set<Kind> UNREACHED = Set.of(Kind.UNREACHED_MEMBER, Kind.INBOUND_BLOCKED);
    private static final Set<Kind> OF_MEMBERS =
            Set.of(Kind.ETCD_STOPPED, Kind.NO_ANSWER, Kind.CUT_OFF, Kind.STALE_MEMBER, Kind.LEARNER_WAITS);

    private record Row(Set<Kind> causes, Set<Kind> effects, BiPredicate<Finding, Finding> when) {
        Row(Set<Kind> causes, Set<Kind> effects) {
            this(causes, effects, (_, _) -> true);
        }
    }

    /** The first row that applies counts. No chain of rows may lead back to its beginning. */
    private static final List<Row> TABLE = List.of(
            new Row(Set.of(Kind.RECOVERY_BEGINS), OUTAGES),
            new Row(Set.of(Kind.RECOVERY_WAITS), OUTAGES, FindingCauses::knowsBetterRestore),
            // An expired certificate makes healthy nodes look unreachable or lost.
            new Row(Set.of(Kind.CERTIFICATE_EXPIRES), OUTAGES, (cause, _) -> cause.rank() == Rank.CAUSE),
            new Row(Set.of(Kind.RESTORE_UNFINISHED), Set.of(Kind.NO_QUORUM, Kind.TAG_DIFFERS)),
            new Row(Set.of(Kind.ETCD_FAILS), Set.of(Kind.ETCD_EXITS, Kind.CLUSTER_LOST)),
            new Row(Set.of(Kind.ETCD_FAILS, Kind.ETCD_EXITS), Set.of(Kind.CLUSTER_DOWN, Kind.NO_CLUSTER)),
            new Row(Set.of(Kind.DATA_UNSEEN), Set.of(Kind.NO_CLUSTER)),
            // Without a cluster that serves, a start of etcd may never succeed.
            new Row(
                    Set.of(Kind.RESTORE_UNFINISHED, Kind.NO_QUORUM, Kind.CLUSTER_LOST, Kind.CLUSTER_OUTSIDE),
                    NOT_RUNNING),
            new Row(Set.of(Kind.CLUSTER_OUTSIDE), Set.of(Kind.RECOVERY_WAITS)),
            new Row(Set.of(Kind.NO_CLUSTER, Kind.CLUSTER_UNSEEN), Set.of(Kind.ETCD_STOPPED, Kind.RULE_WAITS)),
            new Row(Set.of(Kind.DATA_DIFFERS), Set.of(Kind.LEARNER_WAITS)),
            // No node joins while a member is down, or has yet to get its vote.
            new Row(OF_MEMBERS, Set.of(Kind.NOT_JOINED)),
            new Row(Set.of(Kind.ETCD_DENIED), Set.of(Kind.STALE_MEMBER, Kind.LEARNER_WAITS, Kind.NOT_JOINED)),
            new Row(Set.of(Kind.NOT_STARTED, Kind.DATA_UNSEEN), Set.of(Kind.NOT_JOINED)),
            new Row(Set.of(Kind.BAD_DATA, Kind.WRONG_DATA), Set.of(Kind.NOT_STARTED)),
            new Row(Set.of(Kind.ETCD_EXITS), NOT_RUNNING, Finding::hasSubjectOf),
            new Row(Set.of(Kind.HARMFUL_SETTING), Set.of(Kind.NOT_STARTED, Kind.NOT_JOINED), Finding::hasSubjectOf),
            new Row(Set.of(Kind.RULE_REFUSES), Set.of(Kind.HARMFUL_SETTING), Finding::hasFixOf),
            new Row(Set.of(Kind.ROUND_FAILED), Set.of(Kind.NOT_JOINED), Finding::hasSubjectOf),
            new Row(
                    Set.of(Kind.UNREACHED_MEMBER, Kind.UNUSABLE_PEER_URL),
                    Set.of(Kind.INBOUND_BLOCKED),
                    Finding::hasSubjectOf),
            new Row(UNREACHED, OF_MEMBERS, Finding::hasSubjectOf),
            new Row(UNREACHED, Set.of(Kind.NO_CONNECTION), Finding::hasSubjectOf),
            new Row(OUTAGES, Set.of(Kind.VOTERS_MISSING)),
            new Row(on(HealthCheckName.GROUP), Set.of(Kind.VOTERS_MISSING)),
            new Row(ANY, ANY, FindingCauses::isSymptom));

    private FindingCauses() {}

    private static Set<Kind> on(HealthCheckName... checks) {
        return Stream.of(Kind.values())
                .filter(it -> List.of(checks).contains(it.check()))
                .collect(Collectors.toSet());
    }

    /** Orders the findings. A cause takes the place of what it explains, and each consequence refers to its cause. */
    public static List<Finding> relate(List<Finding> found) {
        return relate(
                found,
                cause -> cause.check() == HealthCheckName.NODES || OF_MEMBERS.contains(cause.kind())
                        ? cause.subject().orElseThrow()
                        : "the check '" + cause.check() + "'");
    }

    /** The same for the conditions. A consequence stays among them, so it keeps its metric and its alert. */
    public static List<Finding> relateConditions(List<Finding> open) {
        return relate(open, cause -> "the condition " + cause.kind().label());
    }

    private static List<Finding> relate(List<Finding> found, Function<Finding, String> name) {
        List<Finding> sorted = found.stream()
                .sorted(Comparator.comparing(Finding::rank)
                        .thenComparing(it -> URGENT.contains(it.check()) ? URGENT.indexOf(it.check()) : URGENT.size())
                        .thenComparing(Finding::check))
                .toList();
        Set<Finding> related = new LinkedHashSet<>();
        for (Finding finding : sorted) {
            Finding root = rootOf(finding, sorted);
            related.add(root);
            // These two only repeat the verdict.
            boolean isIdle = finding.kind() == Kind.VOTERS_MISSING
                    || (finding.kind() == Kind.NO_WRITES && root.check() == finding.check());
            if (!root.equals(finding) && !isIdle) {
                related.add(finding.with(Fix.of("follow the fix for " + name.apply(root)), Rank.CONSEQUENCE));
            }
        }
        return related.stream()
                .sorted(Comparator.comparing(it -> it.rank().compareTo(Rank.CONSEQUENCE) < 0 ? Rank.FAULT : it.rank()))
                .toList();
    }

    private static Finding rootOf(Finding effect, List<Finding> all) {
        return TABLE.stream()
                .filter(row -> effect.fails() && row.effects().contains(effect.kind()))
                .flatMap(row -> all.stream()
                        .filter(cause -> cause.rank().compareTo(Rank.FAULT) <= 0 && cause.kind() != Kind.VOTERS_MISSING)
                        .filter(cause -> row.causes().contains(cause.kind())
                                && row.when().test(cause, effect)))
                .findFirst()
                .map(cause -> rootOf(cause, all))
                .orElse(effect);
    }

    private static boolean isSymptom(Finding cause, Finding effect) {
        return effect.rank() == Rank.SYMPTOM && (cause.rank() == Rank.CAUSE || URGENT.contains(cause.check()));
    }

    /** A recovery has read the backup's files, so it knows better than the checks whether a plain restore works. */
    private static boolean knowsBetterRestore(Finding recovery, Finding outage) {
        Fix own = outage.fix();
        return recovery.fix().commands().stream()
                        .anyMatch(it -> EtcdAwsCommand.isNamed(it, "snapshot restore")
                                && !it.words().equals(EtcdAwsCommand.RESTORE_LATEST.words()))
                && own.commands().contains(EtcdAwsCommand.RESTORE_LATEST)
                && own.steps().stream().allMatch(step -> step.on().isEmpty())
                && Set.of(EtcdAwsCommand.RESTORE_LATEST, EtcdAwsCommand.STATUS).containsAll(own.commands());
    }
}
