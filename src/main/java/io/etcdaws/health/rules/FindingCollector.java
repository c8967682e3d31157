package io.etcdaws.health.rules;

import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.Finding.Rank;
import io.etcdaws.model.check.FindingCauses;
import io.etcdaws.model.check.HealthCheckName;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Collects what the checks find. No check reads it, so none depends on another. */
public record FindingCollector(
        String node,
        String group,
        List<Finding> all,
        Map<HealthCheckName, String> passed,
        Optional<HealthCheckName> line) {

    static final Fix OTHERS_FIRST = Fix.of("correct the other problems first");

    /** Without an observation, this node does not know its own id. */
    public static FindingCollector in(Optional<Observation> seen) {
        return new FindingCollector(
                seen.map(it -> it.self().id().value()).orElse("this-machine"),
                seen.map(it -> it.group().name()).orElse("this-machine"),
                new ArrayList<>(),
                new EnumMap<>(HealthCheckName.class),
                Optional.empty());
    }

    /** Adds to the same list, with this subject. */
    FindingCollector about(Object subject) {
        return new FindingCollector(subject.toString(), subject.toString(), all, passed, line);
    }

    /** Adds to the same list, on this line of {@code doctor}. */
    public FindingCollector on(HealthCheckName check) {
        return new FindingCollector(node, group, all, passed, Optional.of(check));
    }

    public void add(Kind kind, Problem problem, Rank rank) {
        HealthCheckName check = line.orElse(kind.check());
        all.add(new Finding(kind, Optional.of(isLocal(kind, check) ? node : group), problem, check, rank));
    }

    private static boolean isLocal(Kind kind, HealthCheckName check) {
        return switch (check) {
            case METADATA, PERMISSIONS, SETTINGS, CERTIFICATES, ACCESS, CLOCK, DISK, DATA, PERIODIC_MODE, JOBS, PROXY ->
                true;
            default ->
                kind == Kind.ETCD_EXITS
                        || kind == Kind.ETCD_HANGS
                        || kind == Kind.VOID_BOOTSTRAP
                        || kind == Kind.VOLUME_NOT_KEPT;
        };
    }

    public void add(Kind kind, Problem problem) {
        add(kind, problem, kind.rank());
    }

    public void add(Kind kind, String text, Fix fix) {
        add(kind, new Problem(text, fix));
    }

    void warn(Kind kind, String text, Fix fix) {
        add(kind, new Problem(text, fix), Rank.WARNING);
    }

    public void report(Finding condition) {
        Problem own = condition.problem();
        Problem problem = condition.kind() == Kind.HARMFUL_SETTING ? own.after("on this node, ") : own;
        condition.subject().map(this::about).orElse(this).add(condition.kind(), problem, condition.rank());
    }

    void needsEtcd(HealthCheckName check) {
        on(check).add(Kind.CHECK_SKIPPED, "some checks cannot run while etcd does not answer", OTHERS_FIRST);
    }

    /** The text is only shown if its line has no finding. */
    void pass(HealthCheckName check, String text) {
        passed.put(check, text);
    }

    /** Relates these findings to each other, and to the ones that were found before. */
    public Diagnosis diagnose(ClusterVerdict ofMembers, List<Finding> before) {
        List<Finding> findings = FindingCauses.relate(
                Stream.concat(before.stream(), all.stream()).toList());
        Map<HealthCheckName, String> sound = new HashMap<>(passed);
        findings.forEach(it -> sound.remove(it.check()));
        ClusterVerdict verdict = findings.stream().anyMatch(it -> it.kind() == Kind.CLUSTER_OUTSIDE)
                ? ClusterVerdict.OUTSIDE
                : ofMembers;
        return new Diagnosis(
                verdict.after(findings.stream().anyMatch(Finding::fails), !findings.isEmpty()), findings, sound);
    }
}
