package io.etcdaws.management;

import io.etcdaws.management.Status.Snapshot;
import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Decision;
import io.etcdaws.membership.Decision.Progress;
import io.etcdaws.membership.Instance;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.SeenCluster;
import io.etcdaws.reconcile.Round;
import io.etcdaws.view.Answer;
import io.etcdaws.view.Event;
import io.etcdaws.view.Mood;
import io.etcdaws.view.Problem;
import io.etcdaws.view.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The status as the page shows it. */
final class NodeView {
    private NodeView() {}

    /**
     * Describes the cluster as this node has last seen it.
     *
     * @param run identifies this run of etcd-aws
     * @param since when the answer became true
     */
    static View of(Snapshot status, long run, Answer answer, Instant since, List<Event> events) {
        return new View(
                status.observation().map(NodeView::title).orElse("etcd-aws"),
                run,
                status.seenAt().map(Instant::toEpochMilli).orElse(0L),
                answer,
                since.toEpochMilli(),
                status.decision().map(NodeView::detail).orElse("The first round is not finished yet."),
                problems(status, answer),
                status.observation()
                        .map(seen -> Cards.of(seen, status.quota(), status.expiry()))
                        .orElse(List.of()),
                events);
    }

    static Answer answer(Observation seen) {
        boolean ownIsHealthy =
                seen.peers().get(seen.self().address()) instanceof PeerState.Serving serving && serving.healthy();
        Optional<ClusterView> view = SeenCluster.in(seen).map(SeenCluster::view);
        int voters = view.map(it -> it.voters().size()).orElse(0);
        int healthy = view.map(ClusterView::healthyVoters).orElse(0);
        if (ownIsHealthy && healthy < ClusterView.quorumOf(voters)) {
            return new Answer(Mood.BUSY, "Has quorum, but this node reaches too few of the voters");
        }
        if (view.isPresent()) {
            return reachesOnlyItself(view.get())
                    ? new Answer(Mood.BAD, "No quorum seen: this node reaches no other voter. See another node's page")
                    : Answer.of(
                            voters,
                            healthy,
                            seen.group().desiredCapacity(),
                            view.get().noSpace());
        }
        boolean hadCluster =
                seen.group().clusterMark().filter(mark -> !mark.forming()).isPresent();
        if (!hadCluster) {
            return Answer.of(0, 0, 0, false);
        }
        return new Answer(
                Mood.BAD,
                seen.reachesNoOther()
                        ? "Not known: this node reaches no other node. See another node's page"
                        : "No working cluster found");
    }

    private static boolean reachesOnlyItself(ClusterView view) {
        return view.voters().size() > 1
                && view.voters().stream()
                                .filter(voter -> view.stateOf(voter) instanceof PeerState.MemberWithData)
                                .count()
                        == 1;
    }

    private static String title(Observation seen) {
        return "Group " + seen.group().name() + ", seen by " + seen.self().id();
    }

    /** Empty if nothing is going on. */
    private static String detail(Decision decision) {
        return decision.progress() == Progress.NOTHING_TO_DO
                ? ""
                : "Now: " + decision.summary() + ", because "
                        + decision.reason().why();
    }

    /** The worst first. */
    private static List<Problem> problems(Snapshot status, Answer answer) {
        List<Problem> problems = new ArrayList<>();
        status.conditions().forEach(it -> problems.add(new Problem(it.message(), it.wayOut())));
        // Otherwise a wait is part of a normal change.
        status.decision()
                .filter(decision -> decision.progress() == Progress.REFUSES || answer.mood() == Mood.BAD)
                .filter(decision -> !decision.wayOut().isEmpty())
                .ifPresent(
                        decision -> problems.add(new Problem(decision.reason().why(), decision.wayOut())));
        // After a failed round, this may no longer be true.
        status.round().flatMap(Round::observation).ifPresent(seen -> problems.addAll(unhealthyVoters(seen)));
        status.round()
                .filter(round -> round.failed() && round.decision().isEmpty())
                .ifPresent(round ->
                        problems.add(new Problem("the last round failed: " + round.result(), "etcd-aws doctor")));
        status.problem()
                .ifPresent(it -> problems.add(new Problem(
                        "the new configuration is invalid, so the old one is still used: " + it, "correct it")));
        status.notice()
                .ifPresent(it -> problems.add(new Problem(
                        "this instance is terminating: " + it.detail(),
                        "nothing to do: its replacement joins by itself")));
        return problems;
    }

    /** Members that only their own instance or an operator can bring back. */
    private static List<Problem> unhealthyVoters(Observation seen) {
        Optional<ClusterView> cluster =
                SeenCluster.in(seen).filter(SeenCluster::quorate).map(SeenCluster::view);
        return cluster.stream()
                .flatMap(view -> view.voters().stream()
                        .filter(voter -> !view.healthy(voter))
                        .flatMap(voter -> seen.instanceOf(voter).filter(Instance::expected).stream()
                                .map(instance -> unhealthy(instance, voter, view))))
                .toList();
    }

    /** A node that cannot reach a member does not know whether it serves. */
    private static Problem unhealthy(Instance instance, Member voter, ClusterView view) {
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
                        "this node cannot ask etcd on " + instance.id(),
                        "open ports 2379 and 2380 between the nodes. Do not terminate any instance");
    }
}
