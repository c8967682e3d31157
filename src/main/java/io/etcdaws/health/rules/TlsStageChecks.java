package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.lifecycle.TlsStageJoinRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.tls.rules.TlsAdvice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Shows a cluster that is between two stages of TLS, and an instance that may lack the options for its stage. */
record TlsStageChecks(HealthCheckInput input, FindingCollector found) {
    /** A new instance needs some minutes before it can join. */
    private static final Duration TO_JOIN = Duration.ofMinutes(5);

    void run() {
        Observation seen = input.seen();
        TlsStage stage = seen.group().record().tls().ifKnown().orElse(null);
        ClusterView view = seen.clusters().withQuorum().orElse(null);
        if (stage == null || view == null) {
            return;
        }
        List<Member> behind = membersWith(view, it -> it.isBefore(stage.ofNodes()));
        List<Member> ahead = membersWith(view, stage.ofNodes()::isBefore);
        if (!behind.isEmpty() || (!ahead.isEmpty() && stage != TlsStage.AUTHENTICATION)) {
            found.add(
                    Finding.Kind.TLS_STAGE,
                    TlsAdvice.unfinished(stage, behind.isEmpty() ? ahead : behind, seen.group(), !behind.isEmpty()));
        } else if (stage != TlsStage.OFF && stage != TlsStage.CLOSED) {
            found.add(Finding.Kind.TLS_STAGE, TlsAdvice.forward(stage));
        }
        if (stage != TlsStage.OFF) {
            seen.group().expected().stream()
                    .filter(it -> staysOut(it, view))
                    .forEach(it -> found.about(it.id())
                            .add(
                                    Finding.Kind.TLS_STAGE,
                                    it.id()
                                            + " has not joined. The cluster has got TLS while it ran, so the launch template may lack the options for it",
                                    Fix.of(TlsStageJoinRules.FIX_TEMPLATE)));
        }
    }

    private static List<Member> membersWith(ClusterView view, Predicate<TlsStage> test) {
        return view.members().stream()
                .filter(it -> TlsStage.of(it).filter(test).isPresent())
                .toList();
    }

    private boolean staysOut(Instance instance, ClusterView view) {
        return view.members().stream()
                        .noneMatch(it -> input.seen().instanceOf(it).equals(Optional.of(instance)))
                && instance.startedAt().stream()
                        .allMatch(it -> it.plus(TO_JOIN).isBefore(input.facts().now()));
    }
}
