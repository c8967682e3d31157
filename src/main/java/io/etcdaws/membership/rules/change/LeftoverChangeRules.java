package io.etcdaws.membership.rules.change;

import io.etcdaws.membership.rules.change.DeadMemberRemovalRules.Verdict;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Optional;

/**
 * Lets one-shot mode on a member finish the safe changes that are left, because no periodic mode may run in the group. They are optional: after one of them has
 * failed, the run goes on without them, so that they never keep etcd from starting.
 */
public record LeftoverChangeRules(ClusterView view, Observation observation, DecisionPolicy policy) {
    /** Returns whether a change is one of these. A node that joins cannot do without its changes. */
    public static boolean isOptional(ChangeMembership decision, Observation seen, DecisionPolicy policy) {
        Rule rule = decision.reason().rule();
        return policy.periodic().isEmpty()
                && (rule == Rule.PROMOTE_LEARNER || rule == Rule.REMOVE_DEAD_MEMBER)
                && OwnMemberFinder.in(decision.basis(), seen).isPresent();
    }

    public Optional<Decision> decide() {
        if (policy.periodic().isPresent() || observation.process().actions().skipsLeftovers()) {
            return Optional.empty();
        }
        List<Member> gone = view.members().stream()
                .filter(member -> observation.sightingOf(member).stream()
                        .anyMatch(it -> it.isGone() && it.instance().isPresent()))
                .filter(member ->
                        PauseRules.protecting(member, view, observation).isEmpty())
                .toList();
        return DeadMemberRemovalRules.removeFirst(gone, view, observation, policy, Rule.REMOVE_DEAD_MEMBER, "")
                .map(Decision.class::cast)
                .or(() -> waitForProof(gone))
                .or(new LearnerRules(view, observation)::promoteFirstReady);
    }

    /** EC2 forgets a terminated instance after an hour. The proof then takes some seconds, which no start of etcd waits for. */
    private Optional<Decision> waitForProof(List<Member> gone) {
        return gone.stream()
                .map(member -> DeadMemberRemovalRules.judge(member, view, observation, policy))
                .filter(it ->
                        it.kind() == Verdict.Kind.WAIT_FOR_TIME && observation.ownEtcd() instanceof PeerState.Serving)
                .findFirst()
                .map(it -> Decision.Wait.forTime(
                        it.text(), Rule.REMOVE_DEAD_MEMBER.because("an instance seems to be gone")));
    }
}
