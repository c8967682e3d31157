package io.etcdaws.membership.rules.lifecycle;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.LifecycleState.Standing;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.TerminationNotice;
import java.util.Optional;

/**
 * Lets an instance enter the warm pool (rule {@code enter-warm-pool} in docs/reference/rules.md). A new instance waits for the launch hook, and
 * one that returns for the terminate hook. Both are in {@code Warmed:Pending:Wait}, and AWS does not say which hook holds them.
 */
public final class WarmPoolRules {
    private static final Rule RULE = Rule.ENTER_WARM_POOL;

    private WarmPoolRules() {}

    /** Completes the launch hook of a new instance, because it only joins when it leaves the pool. */
    public static Optional<Decision> completeLaunch(Observation observation, DecisionPolicy policy) {
        boolean isNew = !observation.dataDirectory().holdsData();
        if (policy.periodic().isEmpty() || !isNew || !observation.hooks().isOpen(LifecycleTransition.LAUNCHING)) {
            return Optional.empty();
        }
        return observation
                .lifecycle()
                .filter(state -> state.standing() == Standing.WARM_POOL)
                .map(state -> new CompleteLifecycle(
                        LifecycleTransition.LAUNCHING,
                        RULE.because(
                                "this instance goes to the warm pool; it joins the cluster when it leaves the pool",
                                "lifecycle state: " + state)));
    }

    /** Releases an instance that the cluster does not need. */
    public static Decision enter(String why, TerminationNotice notice, Observation observation) {
        DecisionReason reason = RULE.because(why, notice.evidence());
        return observation.hooks().isOpen(LifecycleTransition.TERMINATING)
                ? new CompleteLifecycle(LifecycleTransition.TERMINATING, reason)
                : waitToLeave(reason);
    }

    static Decision waitToLeave(DecisionReason reason) {
        return Wait.forOthers("this instance to leave the warm pool", reason);
    }
}
