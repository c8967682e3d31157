package io.etcdaws.membership;

import java.util.List;
import java.util.Locale;

/** The rules, in the order in which they are evaluated. Logs, plans, the status and metrics show their names. */
public enum Rule {
    /** The node finds itself and its group. Without them there is no decision, only an error. */
    IDENTIFY_NODE,
    /** The node is not a member and only needs the addresses of the members. */
    FOLLOW_MEMBERS,
    /** A snapshot is restored on one node. All others give up their data. */
    RESTORE_SNAPSHOT,
    /** A node that is being terminated leaves the cluster safely. */
    LEAVE_CLUSTER,
    /** Data without its write-ahead log never starts. */
    REFUSE_DATA_WITHOUT_LOG,
    /** Data that was copied from another instance never starts. */
    REFUSE_COPIED_DATA,
    /** Data that the cluster no longer needs is renamed, and the node joins as a new member. */
    SET_ASIDE_OLD_DATA,
    /** The group has members of more than one cluster. An operator must choose. */
    SEVERAL_CLUSTERS,
    /** AWS no longer lists several instances at once. Wait until EC2 confirms it. */
    CONFIRM_GROUP_LOSS,
    /** Complete the launch hook of an instance that goes to the warm pool. */
    ENTER_WARM_POOL,
    /** A node that EC2 may terminate soon leaves as soon as the cluster can spare it. */
    LEAVE_IF_AT_RISK,
    /** etcd starts with the data on this node. */
    START_WITH_OWN_DATA,
    /** The node is already a member, so etcd continues with its data. */
    CONTINUE_AS_MEMBER,
    /** The node's disk is empty but the cluster lists it: remove the old member, then join again. */
    REPLACE_LOST_DISK,
    /** The cluster has added this node, and its etcd has never started. */
    START_AS_ADDED_MEMBER,
    /** A cluster serves, and this node is not in it yet. */
    JOIN_CLUSTER,
    /** No cluster exists. */
    FORM_NEW_CLUSTER,
    /** A cluster exists but has no quorum. */
    WAIT_FOR_QUORUM,
    /** Record on the group which cluster it has, so that new nodes never form a second one. */
    TAG_GROUP,
    /** Complete the launch hook of this instance. */
    COMPLETE_LAUNCH,
    /** Remove a member whose instance is gone. */
    REMOVE_DEAD_MEMBER,
    /** Give a learner that is up to date its vote. */
    PROMOTE_LEARNER,
    /** Remove a learner that makes no progress or is outside the group. */
    REMOVE_STUCK_LEARNER,
    /** Correct the peer URL of a member whose instance has a new address. */
    CORRECT_PEER_URL,
    /** Members and group do not match yet, but another node must act, or time must pass. */
    WAIT_FOR_OTHERS,
    /** All members match the group. */
    NO_CHANGE_NEEDED,
    /** Reclaim the free space in the members' databases. */
    DEFRAGMENT;

    private final String title = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Whether this rule takes this node out of the cluster. */
    public boolean isLeaving() {
        return this == LEAVE_CLUSTER || this == LEAVE_IF_AT_RISK;
    }

    Reason because(String why, String... evidence) {
        return because(why, List.of(evidence));
    }

    Reason because(String why, List<String> evidence) {
        return new Reason(this, why, evidence);
    }

    /** The rule's name, such as {@code remove-dead-member}. */
    @Override
    public String toString() {
        return title;
    }
}
