package io.etcdaws.health.rules;

import static io.etcdaws.health.rules.HealthCheckResult.consequence;
import static io.etcdaws.health.rules.HealthCheckResult.failed;
import static io.etcdaws.health.rules.HealthCheckResult.passed;

import io.etcdaws.health.rules.HealthCheckResult.Found;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.advice.EtcdExitAdvice;
import io.etcdaws.membership.rules.advice.LocalEtcdAdvice;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.check.HealthCheckName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks etcd on each instance that should be a member. It needs no more than a round has.
 *
 * @param next what the rules decide for this node; empty on a machine that is no member
 */
public record NodeChecks(
        Observation seen, Optional<Decision> next, List<Condition> conditions, PeriodicModeState periodic) {
    NodeChecks(HealthCheckInput input) {
        this(
                input.seen(),
                input.isMember() ? Optional.of(Decider.decide(input.seen(), input.policy())) : Optional.empty(),
                input.conditions(),
                input.facts().periodic());
    }

    /** The members come before the instances that want to join, because no node joins while a member is down. */
    public List<HealthCheckResult> all() {
        Optional<UnfinishedChangeChecks> change = seen.clusters()
                .withQuorum()
                .map(view -> new UnfinishedChangeChecks(view, seen, toCompleteMembers(), isUnattended()));
        List<Instance> newcomers =
                change.map(it -> seen.expectedWithout(it.view().members())).orElse(List.of());
        Optional<String> awaited = change.flatMap(UnfinishedChangeChecks::awaited);
        List<HealthCheckResult> results = new ArrayList<>();

        new LocalEtcdAdvice(seen)
                .cause()
                .ifPresent(it -> results.add(HealthCheckResult.cause(HealthCheckName.NODES, it)));
        seen.shouldRunEtcd().stream()
                .filter(it -> !newcomers.contains(it))
                .forEach(it -> check(it, Optional.empty()).ifPresent(results::add));
        change.ifPresent(it -> results.addAll(it.all()));
        newcomers.forEach(it -> check(it, awaited).ifPresent(results::add));
        results.add(
                passed(HealthCheckName.NODES, "etcd on each node answers this one, and is connected to the others"));
        return results;
    }

    /** {@code awaited} is the member that keeps this instance from joining. */
    private Optional<HealthCheckResult> check(Instance instance, Optional<String> awaited) {
        Optional<HealthCheckResult> result = checkProbe(instance, awaited);
        if (!seen.isSelf(instance.id())) {
            return result;
        }
        LocalEtcdAdvice local = new LocalEtcdAdvice(seen);
        if (local.cause().isPresent()) {
            // The cause has its own result. A rule that holds etcd back is a second problem.
            return result.filter(any -> next.filter(NodeChecks::needsOperator).isPresent());
        }
        return result.map(it ->
                it instanceof Found found ? new Found(found.name(), local.addTo(found.found()), found.rank()) : it);
    }

    private Optional<HealthCheckResult> checkProbe(Instance instance, Optional<String> awaited) {
        PeerState state = seen.etcdOn(instance).orElse(PeerState.Silent.NOT_ASKED);
        if (state instanceof Serving serving
                && (serving.healthy() || serving.database().corrupt())) {
            return Optional.empty();
        }
        String finding = instance.id() + " " + describe(state);
        if (NodeFaultAdvice.of(instance, seen) == NodeFaultAdvice.TOO_FEW_OTHERS) {
            return Optional.of(consequence(HealthCheckName.NODES, finding, NodeFaultAdvice.fixFor(instance, seen)));
        }
        return Optional.of(
                state instanceof NotServing
                        ? notRunning(instance, finding, awaited)
                        : failed(HealthCheckName.NODES, finding, NodeFaultAdvice.fixFor(instance, seen)));
    }

    private String describe(PeerState state) {
        if (seen.isJoining(state)) {
            return "is joining the cluster, and has not received its data yet";
        }
        return state instanceof Serving ? "is not connected to a quorum" : state.describe();
    }

    private HealthCheckResult notRunning(Instance instance, String finding, Optional<String> awaited) {
        if (dependsOnCluster()) {
            return consequence(HealthCheckName.NODES, finding, Fix.of("follow the fix for the cluster"));
        }
        Optional<Decision> own = next.filter(
                any -> seen.isSelf(instance.id()) && EtcdExitAdvice.in(seen).isEmpty());
        if (awaited.isPresent() && own.filter(NodeChecks::needsOperator).isEmpty()) {
            return consequence(
                    HealthCheckName.NODES,
                    finding + ", and is not a member yet",
                    Fix.of("attend to " + awaited.get() + " first, because a new node waits for that member"));
        }
        return failed(
                HealthCheckName.NODES,
                own.flatMap(it -> explain(finding, it))
                        .orElseGet(() -> new Problem(finding, NodeFaultAdvice.fixFor(instance, seen))));
    }

    /** Says why etcd does not start on this node, if the rules, its settings or the last round show that. A start with data needs no round. */
    private Optional<Problem> explain(String finding, Decision own) {
        if (own.progress() == Decision.Progress.WAITS || own.progress() == Decision.Progress.REFUSES) {
            return Optional.of(new Problem(
                    finding + ", because " + own.reason().why(),
                    own.fix().isEmpty()
                            ? Fix.of(own.summary() + ". To see the details, run", EtcdAwsCommand.PLAN)
                            : own.fix()));
        }
        return conditions.stream()
                .filter(it -> it.kind() == Condition.Kind.HARMFUL_SETTING)
                .map(Condition::problem)
                .findFirst()
                .or(() -> periodic.failedRound()
                        .filter(any -> !seen.dataDirectory().holdsData()))
                .map(it -> it.after(finding + ", and "));
    }

    /** Before the first cluster, during a restore, or without quorum, a start of etcd may never succeed. The advice for the cluster knows where it helps. */
    private boolean dependsOnCluster() {
        return UnfinishedRestore.in(seen).isPresent()
                || seen.earlierBackup().cluster().isPresent()
                || seen.clusters().withoutQuorum().isPresent()
                || mayHaveLostAllData(seen)
                || (ClusterVerdict.of(seen).equals(ClusterVerdict.NO_CLUSTER)
                        && next.filter(Decision.Wait.class::isInstance).isPresent());
    }

    /** A node that has its data starts etcd by itself. No node can see the disk of another one. */
    static boolean mayHaveLostAllData(Observation seen) {
        return seen.clusters().kind() == FoundClusters.Kind.NOTHING
                && seen.tag().filter(tag -> !tag.forming()).isPresent()
                && !seen.dataDirectory().holdsData();
    }

    private boolean isUnattended() {
        return next.isPresent() && !periodic.runs();
    }

    /** Only periodic mode completes a change that a start of etcd has left open. */
    Fix toCompleteMembers() {
        return isUnattended()
                ? Fix.of(
                        "only periodic mode promotes learners and removes dead members. Unless it runs on another node, start it",
                        ExternalCommand.START_PERIODIC_MODE.here())
                : waitUnlessStuck("wait while a node joins or leaves");
    }

    /** The rules know whether this node waits for something that only an operator can do. */
    Fix waitUnlessStuck(String wait) {
        return next.filter(it -> !it.fix().isEmpty())
                .map(it -> it.fix()
                        .after(
                                needsOperator(it)
                                        ? "waiting does not help, because "
                                                + it.reason().why() + ": "
                                        : wait + ". If this lasts: "))
                .orElseGet(() -> Fix.of(wait + ". To see the next step, run on a node", EtcdAwsCommand.PLAN));
    }

    private static boolean needsOperator(Decision decision) {
        return decision instanceof Decision.Refuse
                || (decision instanceof Decision.Wait wait && wait.until() == Decision.Until.SAFE);
    }
}
