package io.etcdaws.membership.rules.change;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.OperatorPause;
import java.util.Optional;
import java.util.Set;

/** Holds back the removals and transfers that the other rules decide during one evaluation (rule {@code pause} in docs/reference/rules.md). */
public final class PauseRules {

    /** The rules whose wait ends the evaluation, because the later rules would treat this node as a member that can start. */
    private static final Set<Rule> BEFORE_A_START = Set.of(Rule.JOIN_CLUSTER, Rule.REPLACE_LOST_DISK);

    private final FoundClusters found;
    private final Observation observation;
    private Optional<Decision> waiting = Optional.empty();

    public PauseRules(FoundClusters found, Observation observation) {
        this.found = found;
        this.observation = observation;
    }

    /**
     * Returns the pause that keeps a member in the cluster, or empty if none does. A member that is down is not kept if the terminations that AWS has
     * announced would otherwise cost the quorum.
     */
    public static Optional<OperatorPause> protecting(Member member, ClusterView view, Observation observation) {
        Optional<OperatorPause> pause = observation.pause();
        return pause.isPresent() && (view.healthy(member) || !observation.isQuorumLeaving(view))
                ? pause
                : Optional.empty();
    }

    /**
     * Returns a rule's decision, or a wait if the pause holds it back. Returns empty if the next rules should decide instead: they may start
     * etcd, or promote a learner.
     */
    public Optional<Decision> filter(Rule rule, Decision decision) {
        Optional<Decision> wait = rule.isLeaving() ? Optional.empty() : holdBack(decision);
        if (wait.isPresent()) {
            waiting = waiting.or(() -> wait);
            return BEFORE_A_START.contains(rule) ? wait : Optional.empty();
        }
        return Optional.of(rule == Rule.WAIT_FOR_OTHERS ? waiting.orElse(decision) : decision);
    }

    private Optional<Decision> holdBack(Decision decision) {
        if (decision instanceof Decision.ChangeMembership own) {
            return holdBack(own.change(), own.basis(), decision);
        }
        if (decision instanceof Decision.WaitForOtherNode other) {
            return found.view().flatMap(view -> holdBack(other.change(), view, decision));
        }
        Optional<OperatorPause> pause = observation.pause();
        return decision instanceof Decision.TransferLeadership
                ? pause.map(it -> await(it, decision.summary(), decision))
                : Optional.empty();
    }

    private Optional<Decision> holdBack(MembershipChange change, ClusterView view, Decision decision) {
        return change instanceof MembershipChange.Remove remove
                ? protecting(remove.member(), view, observation).map(pause -> await(pause, change.toString(), decision))
                : Optional.empty();
    }

    private static Decision await(OperatorPause pause, String action, Decision held) {
        return Decision.Wait.untilSafe(
                "the end of the pause, to " + action,
                OperatorPause.TO_END,
                Rule.PAUSE.because(pause.describe(), held.reason().why()));
    }
}
