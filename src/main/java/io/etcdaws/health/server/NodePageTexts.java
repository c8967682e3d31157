package io.etcdaws.health.server;

import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.health.page.PageHeadline;
import io.etcdaws.health.page.RecordingView;
import io.etcdaws.health.page.Severity;
import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.health.rules.HealthCheckResult;
import io.etcdaws.health.rules.ProblemCauseRules;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Progress;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.Member;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The texts at the top of a node's page. */
final class NodePageTexts {

    private NodePageTexts() {}

    static RecordingView recording(RecordingHealth health) {
        return new RecordingView(
                health.behind().orElse(Duration.ZERO).toSeconds(),
                health.behind().isEmpty(),
                health.failure()
                        .map(it -> new RecordingView.Failure(
                                it.reason(), it.lasting().toSeconds()))
                        .orElse(null),
                health.condition()
                        .filter(it -> it.kind() == Condition.Kind.RECORDING_BEHIND)
                        .isPresent(),
                health.restorable()
                        .map(it -> it.spans().stream().map(NodePageTexts::span).toList())
                        .orElse(null),
                health.restorable().filter(RestorableRanges::endsInGap).isPresent());
    }

    private static RecordingView.Span span(RestorableRanges.Span span) {
        return new RecordingView.Span(
                span.from().toString(), span.to().toString(), span.firstRevision(), span.lastRevision());
    }

    static String title(Observation seen) {
        return "Group " + seen.group().name() + ", seen by " + seen.self().id();
    }

    /** Empty if nothing is going on. */
    static String detail(Decision decision) {
        return decision.progress() == Progress.NOTHING_TO_DO
                ? ""
                : "Now: " + decision.summary() + ", because "
                        + decision.reason().why();
    }

    /** While the cluster works, a wait is part of a normal change. */
    static boolean needsHelp(Decision decision, PageHeadline headline) {
        boolean stuck = decision.progress() == Progress.REFUSES || headline.severity() == Severity.BAD;
        return stuck && !decision.fix().isEmpty();
    }

    /** Adds what only the checks have found. The round has newer advice about nodes that are down. */
    static List<Problem> withChecks(List<Problem> known, List<HealthCheckResult> checks, ClusterVerdict ofMembers) {
        boolean explained = ofMembers.fails() && !known.isEmpty();
        List<HealthCheckResult> more = checks.stream()
                .filter(check -> !(explained
                        && Set.of(HealthCheckName.NODES, HealthCheckName.CLUSTER)
                                .contains(check.name())))
                .filter(check -> known.stream().noneMatch(it -> it.text().equals(check.finding())))
                .toList();
        return Stream.concat(known.stream(), ProblemCauseRules.causeFirst(more).stream())
                .toList();
    }

    /** Members that only their own instance or an operator can bring back. */
    static List<Problem> unhealthyVoters(Observation seen) {
        return ObservedCluster.withQuorum(seen).stream()
                .flatMap(view -> view.voters().stream()
                        .filter(voter -> !view.healthy(voter))
                        .flatMap(voter -> seen.instanceOf(voter).filter(Instance::expected).stream()
                                .map(instance -> describeUnhealthy(instance, voter, view, seen))))
                .toList();
    }

    /** A node that cannot reach a member does not know whether it serves. */
    private static Problem describeUnhealthy(Instance instance, Member voter, ClusterView view, Observation seen) {
        boolean certain =
                view.healthyVoters() >= ClusterView.quorumOf(view.voters().size())
                        && !(view.stateOf(voter) instanceof PeerState.Rejected);
        return certain
                ? new Problem(
                        "etcd on " + instance.id() + " does not answer this node",
                        NodeFaultAdvice.fixFor(instance, seen)
                                .then(
                                        "if that does not help, and another node's page says the same, replace the instance",
                                        ExternalCommand.replaceInstance(instance.id())))
                : new Problem(
                        "this node cannot query etcd on " + instance.id(),
                        NodeFaultAdvice.fixFor(instance, seen).then("do not terminate any instance"));
    }
}
