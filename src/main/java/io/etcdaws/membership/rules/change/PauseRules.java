package io.etcdaws.membership.rules.change;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompareFirst;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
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
        return switch (decision) {
            case ChangeMembership(var change, var basis, var _) -> holdBack(change, basis, decision);
            case WaitForOtherNode other -> found.view().flatMap(view -> holdBack(other.change(), view, decision));
            case TransferLeadership _ -> observation.pause().map(pause -> await(pause, decision.summary(), decision));
            // These neither remove a member nor move the leadership.
            case WritePeersFile _, KeepPeersFile _, Converged _, Refuse _ -> Optional.empty();
            case SetAside _, StopEtcd _, WriteTag _, CompleteLifecycle _ -> Optional.empty();
            case Wait _, HoldLifecycle _, CompareFirst _ -> Optional.empty();
        };
    }

    private Optional<Decision> holdBack(MembershipChange change, ClusterView view, Decision decision) {
        return switch (change) {
            case Remove(var member, var _) ->
                protecting(member, view, observation).map(pause -> await(pause, change.toString(), decision));
            case Add _, Promote _, Update _ -> Optional.empty();
        };
    }

    private static Decision await(OperatorPause pause, String action, Decision held) {
        return Wait.untilSafe(
                "the end of the pause, to " + action,
                OperatorPause.TO_END,
                Rule.PAUSE.because(pause.describe(), held.reason().why()));
    }
}
