package io.etcdaws.sandbox;

import io.etcdaws.health.page.RecordingView;
import io.etcdaws.model.advice.Fix;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the sandbox reads of a node's {@code /status}.
 *
 * @param history the newest round first
 */
record NodeStatus(
        List<ReportedRound> history,
        @Nullable ReportedDecision decision,
        List<ReportedCondition> conditions,
        @Nullable RecordingView recording) {
    static final NodeStatus NONE = new NodeStatus(List.of(), null, List.of(), null);

    record ReportedDecision(
            String why, List<String> evidence, @Nullable List<Fix.Shown> advice) {}

    record ReportedCondition(String kind, String message, List<Fix.Shown> advice) {}

    /** Identified by its number, because the reported times may change. */
    record ReportedRound(
            long number, String rule, String decision, String why, String result, boolean failed, boolean converged) {
        /** The decision, or what went wrong. */
        String what() {
            return decision.isEmpty() ? result : decision;
        }

        /** Whether both decided the same for the same reason, even if a countdown in the text has moved. */
        boolean decidesLike(ReportedRound other) {
            return rule.equals(other.rule) && (why.isEmpty() ? what().equals(other.what()) : why.equals(other.why));
        }
    }

    /** The oldest first, without those that only waited for another process. */
    List<ReportedRound> rounds() {
        List<ReportedRound> rounds = new ArrayList<>(history);
        rounds.removeIf(round -> round.decision().isEmpty() && !round.failed());
        return rounds.reversed();
    }

    /** The reason, followed by the facts. These are only known of the latest round. */
    List<String> evidence(ReportedRound round) {
        List<String> facts = decision != null && round.equals(history.getFirst()) ? decision.evidence() : List.of();
        Stream<String> why = Stream.of(round.why()).filter(it -> !it.isEmpty());
        return Stream.concat(why, facts.stream()).toList();
    }

    boolean seesNoQuorum() {
        return conditions.stream().anyMatch(it -> it.kind().equals("no-quorum"))
                || history.stream().limit(1).anyMatch(round -> round.rule().equals("wait-for-quorum"));
    }

    /** What needs attention. If the cluster is stuck, that includes what the last decision waits for, unless a condition says the same. */
    Stream<ReportedCondition> problems(boolean stuck) {
        // The sandbox reports a frozen etcd itself, with its own command.
        Stream<ReportedCondition> found =
                conditions.stream().filter(it -> !it.kind().equals("etcd-hangs"));
        Stream<ReportedCondition> waiting = Optional.ofNullable(decision).stream()
                .map(it -> new ReportedCondition("", it.why(), Objects.requireNonNullElse(it.advice(), List.of())))
                .filter(wait -> stuck && !wait.advice().isEmpty())
                .filter(wait -> conditions.stream().noneMatch(it -> it.advice().equals(wait.advice())));
        return Stream.concat(found, waiting);
    }
}
