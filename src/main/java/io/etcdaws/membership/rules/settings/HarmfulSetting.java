package io.etcdaws.membership.rules.settings;

import io.etcdaws.model.advice.Problem;

/**
 * A setting of etcd that does not fit its cluster.
 *
 * @param variable the name of the setting as a variable, wherever it is given
 */
public record HarmfulSetting(String variable, Harm harm, Problem problem) {
    /** What happens if etcd starts with it. */
    public enum Harm {
        /** etcd removes all other members, and with them the writes that this member lacks. */
        EVICTS_MEMBERS,
        /** The whole cluster refuses writes. */
        STOPS_WRITES,
        /** The cluster may refuse writes until this member is defragmented. No other quota is needed. */
        NEEDS_DEFRAGMENTATION,
        /** etcd exits at once. If the node has added its member before, no other node can join. */
        ETCD_EXITS,
        /** etcd-aws judges other data than etcd uses. */
        HIDES_DATA,
        /** The members may not reach each other, or etcd-aws may not reach this member. Only a start shows that. */
        MAY_ISOLATE,
        /** A power failure can lose acknowledged writes. */
        SKIPS_FLUSHES
    }
}
