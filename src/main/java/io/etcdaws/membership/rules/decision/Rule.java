package io.etcdaws.membership.rules.decision;

import java.util.List;
import java.util.Locale;

/** The rules. {@code Decider} evaluates them in this order, and docs/reference/rules.md explains them. Logs, plans, the status and metrics show their names. */
public enum Rule {
    IDENTIFY_NODE,
    FOLLOW_MEMBERS,
    RESTORE_SNAPSHOT,
    LEAVE_CLUSTER,
    REFUSE_UNKNOWN_FORMAT,
    REFUSE_DATA_WITHOUT_LOG,
    REFUSE_COPIED_DATA,
    SET_ASIDE_OLD_DATA,
    REFUSE_SECOND_CLUSTER,
    SEVERAL_CLUSTERS,
    CONFIRM_GROUP_LOSS,
    ENTER_WARM_POOL,
    LEAVE_IF_AT_RISK,
    REBUILD_MEMBER,
    START_WITH_OWN_DATA,
    JOIN_CLUSTER,
    START_AS_ADDED_MEMBER,
    REPLACE_LOST_DISK,
    CONTINUE_AS_MEMBER,
    FORM_NEW_CLUSTER,
    WAIT_FOR_QUORUM,
    TAG_GROUP,
    COMPLETE_LAUNCH,
    REMOVE_DEAD_MEMBER,
    PROMOTE_LEARNER,
    REMOVE_STUCK_LEARNER,
    CORRECT_PEER_URL,
    REPLACE_ROOT_VOLUME,
    WAIT_FOR_OTHERS,
    NO_CHANGE_NEEDED,
    DEFRAGMENT,
    COMPARE_DATA,
    END_CORRUPT_ALARM,
    LEAVE_SLOW_DISK,
    RECOVER_CLUSTER,
    PAUSE,
    REFUSE_HARMFUL_SETTING;

    private final String title = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Returns whether this rule takes this node out of the cluster. */
    public boolean isLeaving() {
        return this == LEAVE_CLUSTER || this == LEAVE_IF_AT_RISK;
    }

    public DecisionReason because(String why, String... evidence) {
        return because(why, List.of(evidence));
    }

    public DecisionReason because(String why, List<String> evidence) {
        return new DecisionReason(this, why, evidence);
    }

    /** Returns the rule's name, such as {@code remove-dead-member}. */
    @Override
    public String toString() {
        return title;
    }
}
