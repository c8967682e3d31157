package io.etcdaws.membership.rules.change;

import io.etcdaws.membership.rules.change.DeadMemberRemovalRules.Verdict;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.Member;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets one-shot mode finish the safe changes that are left, because no periodic mode may run in the group. They are optional: after one of them has
 * failed, the run goes on without them, so that they never keep etcd from starting.
 */
public record LeftoverChangeRules(ClusterView view, Observation observation, DecisionPolicy policy) {
    /** Returns whether one-shot mode can do without this change. A node that joins cannot do without the removal of a dead member. */
    public static boolean isOptional(ChangeMembership decision, Observation seen, DecisionPolicy policy) {
        Rule rule = decision.reason().rule();
        return policy.periodic().isEmpty()
                && (rule == Rule.PROMOTE_LEARNER
                        || (rule == Rule.REMOVE_DEAD_MEMBER
                                && OwnMemberFinder.in(decision.basis(), seen).isPresent()));
    }

    /** Returns the next change of a node that is a member. */
    public Optional<Decision> decide() {
        return view.members().stream()
                .filter(any -> applies())
                .flatMap(member -> removeIfTerminated(member).stream())
                .findFirst()
                .or(this::promoteReadyLearner);
    }

    public Optional<Decision> promoteReadyLearner() {
        return new LearnerRules(view, observation, Duration.ZERO)
                .ready().stream()
                        .filter(any -> applies())
                        .findFirst()
                        .map(learner -> new ChangeMembership(
                                new Promote(learner),
                                view,
                                Rule.PROMOTE_LEARNER.because(learner + " is up to date with the leader")));
    }

    private boolean applies() {
        return policy.periodic().isEmpty() && !observation.process().actions().skipsLeftovers();
    }

    /** EC2 forgets a terminated instance after an hour. The proof then takes some seconds, which no start of etcd waits for. */
    private Optional<Decision> removeIfTerminated(Member member) {
        boolean terminated = observation.sightingOf(member).stream()
                .anyMatch(it -> it.isGone() && it.instance().isPresent());
        if (!terminated || PauseRules.protecting(member, view, observation).isPresent()) {
            return Optional.empty();
        }
        Verdict verdict = DeadMemberRemovalRules.judge(member, view, observation, policy);
        return switch (verdict.kind()) {
            case REMOVE ->
                Optional.of(new ChangeMembership(
                        new Remove(member, verdict.mayBeIsolated()),
                        view,
                        Rule.REMOVE_DEAD_MEMBER.because(verdict.text(), verdict.evidence())));
            case WAIT_FOR_TIME ->
                observation.ownEtcd() instanceof PeerState.Serving
                        ? Optional.of(Decision.Wait.forTime(
                                verdict.text(),
                                Rule.REMOVE_DEAD_MEMBER.because("the instance of " + member + " seems to be gone")))
                        : Optional.empty();
            case STAYS, WAIT_FOR_VOTERS -> Optional.empty();
        };
    }
}
