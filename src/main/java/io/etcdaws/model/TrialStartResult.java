package io.etcdaws.model;

/**
 * The result of starting a scratch etcd with a copy of this node's data.
 *
 * @param version that of the scratch etcd; empty if none ran
 * @param detail etcd's error, or why the outcome is unknown
 */
public record TrialStartResult(Outcome outcome, String version, String detail) {
    /** The scratch etcd got the signal KILL. Linux chooses it first if memory runs out. */
    public static final TrialStartResult KILLED = unknown("a scratch etcd was killed, probably for lack of memory");

    public enum Outcome {
        STARTS,
        /** Only the data can be the cause. */
        FAILS,
        UNKNOWN
    }

    public static TrialStartResult unknown(String why) {
        return new TrialStartResult(Outcome.UNKNOWN, "", why);
    }
}
