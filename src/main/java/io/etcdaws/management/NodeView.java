package io.etcdaws.management;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Instance;
import io.etcdaws.model.Member;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.SeenCluster;
import io.etcdaws.rules.backup.RecordingHealth;
import io.etcdaws.rules.backup.Restorable;
import io.etcdaws.rules.membership.Decision;
import io.etcdaws.rules.membership.Decision.Progress;
import io.etcdaws.view.Headline;
import io.etcdaws.view.Problem;
import io.etcdaws.view.RecordingView;
import io.etcdaws.view.Severity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The texts at the top of a node's page. */
final class NodeView {
    private static final String ASK_ANOTHER = ". See another node's page";

    private NodeView() {}

    static Headline headline(Observation seen) {
        boolean ownIsHealthy =
                seen.peers().get(seen.self().address()) instanceof PeerState.Serving serving && serving.healthy();
        Optional<ClusterView> view = SeenCluster.in(seen).map(SeenCluster::view);
        int voters = view.map(it -> it.voters().size()).orElse(0);
        int healthy = view.map(ClusterView::healthyVoters).orElse(0);
        if (ownIsHealthy && healthy < ClusterView.quorumOf(voters)) {
            return new Headline(Severity.BUSY, "The cluster has quorum, but this node cannot reach most voters");
        }
        if (view.filter(NodeView::reachesOnlyItself).isPresent()) {
            return new Headline(Severity.BAD, "No quorum seen: this node reaches no other voter" + ASK_ANOTHER);
        }
        if (view.isPresent()) {
            return Headline.of(
                    voters, healthy, seen.group().desiredInstances(), view.get().noSpace());
        }
        if (seen.group().clusterTag().filter(tag -> !tag.forming()).isEmpty()) {
            return Headline.NO_CLUSTER;
        }
        return seen.reachesNoOther()
                ? new Headline(Severity.BAD, "Unknown: this node reaches no other node" + ASK_ANOTHER)
                : new Headline(Severity.BAD, "No working cluster found");
    }

    private static boolean reachesOnlyItself(ClusterView view) {
        Stream<PeerState> states = view.voters().stream().map(view::stateOf);
        long reached = states.filter(PeerState.MemberWithData.class::isInstance).count();
        return reached == 1 && view.voters().size() > 1;
    }

    static RecordingView recording(RecordingHealth health) {
        return new RecordingView(
                health.behind().orElse(Duration.ZERO).toSeconds(),
                health.failure()
                        .map(it -> new RecordingView.Failure(
                                it.reason(), it.lasting().toSeconds()))
                        .orElse(null),
                health.condition()
                        .filter(it -> it.kind() == Condition.Kind.RECORDING_BEHIND)
                        .isPresent(),
                health.restorable()
                        .map(it -> it.spans().stream().map(NodeView::span).toList())
                        .orElse(null),
                health.restorable().filter(Restorable::endsInGap).isPresent());
    }

    private static RecordingView.Span span(Restorable.Span span) {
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
    static boolean needsHelp(Decision decision, Headline headline) {
        boolean stuck = decision.progress() == Progress.REFUSES || headline.severity() == Severity.BAD;
        return stuck && !decision.fix().isEmpty();
    }

    /** Members that only their own instance or an operator can bring back. */
    static List<Problem> unhealthyVoters(Observation seen) {
        return SeenCluster.withQuorum(seen).stream()
                .flatMap(view -> view.voters().stream()
                        .filter(voter -> !view.healthy(voter))
                        .flatMap(voter -> seen.instanceOf(voter).filter(Instance::expected).stream()
                                .map(instance -> describeUnhealthy(instance, voter, view))))
                .toList();
    }

    /** A node that cannot reach a member does not know whether it serves. */
    private static Problem describeUnhealthy(Instance instance, Member voter, ClusterView view) {
        boolean certain =
                view.healthyVoters() >= ClusterView.quorumOf(view.voters().size())
                        && !(view.stateOf(voter) instanceof PeerState.Rejected);
        return certain
                ? new Problem(
                        "etcd on " + instance.id() + " does not answer this node",
                        "if another node's page says the same for some minutes, replace the instance: aws autoscaling"
                                + " terminate-instance-in-auto-scaling-group --instance-id " + instance.id()
                                + " --no-should-decrement-desired-capacity")
                : new Problem(
                        "this node cannot query etcd on " + instance.id(),
                        "open ports 2379 and 2380 between the nodes. Do not terminate any instance");
    }
}
