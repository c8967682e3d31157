package io.etcdaws.membership.rules.decision;

import java.util.List;

/** The reason for a decision: one sentence that says why, and what was seen, one fact per line. */
public record DecisionReason(Rule rule, String why, List<String> evidence) {
    public DecisionReason {
        evidence = List.copyOf(evidence);
    }
}
