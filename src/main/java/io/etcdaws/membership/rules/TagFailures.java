package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.Rule;

/**
 * The failed attempts to tag the group. Enough of them count as a refusal. After a refusal, the rules go on without the tag for a while.
 *
 * @param inARow the failures of the rule {@code tag-group} since a tag was last written
 */
public record TagFailures(int inARow) {
    public static final TagFailures NONE = new TagFailures(0);

    private static final int ATTEMPTS = 4;

    public TagFailures after(WriteTag failed) {
        return blocksOtherRules(failed) ? new TagFailures(inARow + 1) : this;
    }

    /** Returns whether a failure counts as a refusal. An error that may pass by itself counts only if it keeps blocking other rules. */
    public boolean isRefusal(WriteTag failed, boolean mayPass) {
        return !mayPass || (blocksOtherRules(failed) && inARow >= ATTEMPTS);
    }

    /**
     * Returns whether this tag is written by the rule {@code tag-group}, which comes before completing a launch and starting etcd. A group may
     * also stay in use until its launch is completed.
     */
    private static boolean blocksOtherRules(WriteTag write) {
        return write.reason().rule() == Rule.TAG_GROUP;
    }
}
