package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import java.util.List;

/** Decides for {@code plan}, which is a new process, and has none of the earlier rounds of periodic mode. */
public final class PlanRules {
    /** What periodic mode knows from its earlier rounds. It may decide differently because of that. */
    public enum Unknown {
        FINDINGS("whether the data on this node is damaged or differs, and whether instances have just vanished"),
        PROGRESS("for how long this state has lasted, and what it has tried already");

        private final String text;

        Unknown(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    private PlanRules() {}

    /** Returns the decision to show. If the peers file is in place, periodic mode has settled, or does so in its first round. */
    public static Decision decide(Observation seen, DecisionPolicy policy) {
        boolean settled = policy.periodic().isPresent() && seen.peersFilePresent();
        return Decider.decide(settled ? seen.with(seen.process().actions().afterSettling()) : seen, policy);
    }

    /** Whether a plan waits, to show what follows this decision. It does not wait for the proof that a member is dead, which takes minutes. */
    public static boolean looksAgainAfter(Decision decision) {
        return decision instanceof Decision.Wait wait
                && wait.until() == Decision.Until.TIME_PASSES
                && wait.reason().rule() != Rule.WAIT_FOR_OTHERS;
    }

    /** Returns what this plan cannot know. One-shot mode is a new process, too, and a proxy decides from one round. */
    public static List<Unknown> unknown(Decision planned, Observation seen, DecisionPolicy policy) {
        if (policy.periodic().isEmpty() || policy.role() == DecisionPolicy.Role.PROXY) {
            return List.of();
        }
        boolean isAtRest = planned instanceof Decision.Converged
                && seen.tag().filter(tag -> !tag.forming()).isPresent()
                && seen.notice().isEmpty();
        return isAtRest ? List.of(Unknown.FINDINGS) : List.of(Unknown.PROGRESS, Unknown.FINDINGS);
    }
}
