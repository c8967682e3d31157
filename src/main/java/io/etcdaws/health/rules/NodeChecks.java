package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.advice.LocalEtcdAdvice;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks etcd on each instance that should be a member. It needs no more than a round has.
 *
 * @param next what the rules decide for this node; empty on a machine that is no member
 * @param isUnattended whether periodic mode is known not to run on this member, so that nobody may complete a change
 * @param connections see {@link HealthChecks.Metrics}
 */
public record NodeChecks(
        Observation seen,
        DecisionPolicy policy,
        Optional<Decision> next,
        boolean isUnattended,
        Map<MemberId, Set<MemberId>> connections,
        FindingCollector found) {

    static NodeChecks of(HealthCheckInput input, FindingCollector found) {
        return new NodeChecks(
                input.seen(),
                input.policy(),
                input.isMember() ? Optional.of(Decider.decide(input.seen(), input.policy())) : Optional.empty(),
                input.isMember() && !input.facts().periodic().runs(),
                input.facts().metrics().connections(),
                found);
    }

    /** The members come before the instances that want to join, because no node joins while a member is down. */
    public void run() {
        Optional<ClusterView> view = seen.clusters().withQuorum();
        List<Instance> newcomers =
                view.map(it -> seen.expectedWithout(it.members())).orElse(List.of());
        new LocalEtcdAdvice(seen)
                .cause()
                .ifPresent(it -> found.about(seen.self().id()).add(Kind.ETCD_FAILS, it));
        seen.shouldRunEtcd().stream().filter(it -> !newcomers.contains(it)).forEach(it -> check(it, false));
        view.ifPresent(it -> new UnfinishedChangeChecks(it, seen, this).run());
        newcomers.forEach(it -> check(it, true));
        seen.clusters().view().ifPresent(it -> it.members().forEach(member -> checkConnections(member, it)));
        found.pass(HealthCheckName.NODES, "etcd on each node answers this one, and is connected to the others");
    }

    private void check(Instance instance, boolean isNew) {
        PeerState state = seen.etcdOn(instance).orElse(PeerState.Silent.NOT_ASKED);
        if (state instanceof Serving serving
                && (serving.healthy() || serving.database().corrupt())) {
            return;
        }
        LocalEtcdAdvice local = new LocalEtcdAdvice(seen);
        FindingCollector about = found.about(instance.id());
        String text = instance.id() + " " + describe(state);
        Kind kind = isNew ? Kind.NOT_JOINED : kindOf(instance, state);
        Decision own = next.orElse(null);
        if (own == null || !seen.isSelf(instance.id())) {
            about.add(kind, text, NodeFaultAdvice.fixFor(instance, seen));
        } else if (state instanceof NotServing && (own instanceof Decision.Waiting || needsOperator(own))) {
            Fix fix = own.fix().isEmpty()
                    ? Fix.of(own.summary() + ". To see the details, run", EtcdAwsCommand.PLAN)
                    : own.fix();
            about.add(
                    isNew && !needsOperator(own) ? kind : kindOf(own),
                    text + ", because " + own.reason().why(),
                    fix);
        } else if (local.cause().isEmpty()) {
            // A cause replaces what the probe has seen, which may be wrong: an etcd at another address does run.
            Optional<Problem> unseen = local.unseenData();
            about.add(
                    unseen.isPresent() ? Kind.DATA_UNSEEN : kind,
                    local.addTo(unseen.orElse(new Problem(text, local.fixFor(instance)))));
        }
    }

    public static Kind kindOf(Decision held) {
        return held.progress() == Decision.Progress.REFUSES ? Kind.RULE_REFUSES : Kind.RULE_WAITS;
    }

    private Kind kindOf(Instance instance, PeerState state) {
        return switch (state.kind()) {
            case NOT_SERVING -> seen.isSelf(instance.id()) ? Kind.NOT_STARTED : Kind.ETCD_STOPPED;
            case SILENT, REJECTED -> Kind.NO_ANSWER;
            case SERVING, FORMING, HOLDS_DATA ->
                NodeFaultAdvice.of(instance, seen).doesQuorumRun() ? Kind.CUT_OFF : Kind.AWAITS_QUORUM;
        };
    }

    private String describe(PeerState state) {
        if (seen.isJoining(state)) {
            return "is joining the cluster, and has not received its data yet";
        }
        return state instanceof Serving ? "is not connected to a quorum" : state.describe();
    }

    /** Finds the voters that have no connection to a member, although both run. */
    private void checkConnections(Member member, ClusterView view) {
        List<Instance> others = seen.shouldRunEtcd().stream()
                .filter(it ->
                        memberOn(it, view).filter(id -> !id.equals(member.id())).isPresent())
                .toList();
        List<Instance> cut = others.stream()
                .filter(it -> view.stateOf(member) instanceof Serving
                        && memberOn(it, view)
                                .map(connections::get)
                                .filter(ids -> !ids.contains(member.id()))
                                .isPresent())
                .toList();
        for (Instance from : cut) {
            Fix fix = Fix.on(
                    from.id(),
                    "see why in etcd's log. The peer URL of that member is "
                            + member.peerUrls().getFirst(),
                    ExternalCommand.LOG_OF_ETCD);
            about(member).add(Kind.NO_CONNECTION, from.id() + " has no connection to " + member, fix);
        }
        if (!cut.isEmpty() && cut.equals(others) && view.healthy(member) && OwnMemberFinder.isHere(member, seen)) {
            about(member)
                    .add(
                            Kind.INBOUND_BLOCKED,
                            "this node reaches the other members, but none of them can connect to "
                                    + member.peerUrls().getFirst(),
                            Fix.of(
                                    "let them connect to etcd's ports on this node. Check the firewall of its AMI, and its security group"));
        }
    }

    private Optional<MemberId> memberOn(Instance instance, ClusterView view) {
        return view.servingAmong(seen.etcdOn(instance).stream().toList())
                .filter(it -> !it.learner())
                .map(Serving::self)
                .findFirst();
    }

    FindingCollector about(Member member) {
        return found.about(seen.nameOf(member));
    }

    /** Only periodic mode completes a change that a start of etcd has left open. */
    Fix toCompleteMembers() {
        return isUnattended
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
                .orElseGet(() -> Fix.of(wait + ". To see the next step, run on a node", EtcdAwsCommand.PLAN)
                        .at(Fix.Machine.ONE));
    }

    private static boolean needsOperator(Decision decision) {
        return switch (decision) {
            case Decision.Refuse _ -> true;
            case Decision.Wait wait -> wait.until() == Decision.Until.SAFE;
            case Decision.AboutPeersFile _,
                    Decision.Waiting _,
                    Decision.SetAside _,
                    Decision.StopEtcd _,
                    Decision.ChangeMembership _,
                    Decision.TransferLeadership _,
                    Decision.WriteTag _,
                    Decision.CompleteLifecycle _ -> false;
        };
    }
}
