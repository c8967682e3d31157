package io.etcdaws.membership.round;

import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.ExitCode;

/** Names what a run needs next for its first decision. If the run times out before that decision, the error names it as the cause. */
enum FirstDecisionBlocker {
    DISK(
            ExitCode.TIMED_OUT,
            "the files and the data on this node were still being read. Raise --timeout, or check the disk"),
    METADATA(
            ExitCode.METADATA,
            "the instance metadata cannot be read in that time. Raise --timeout, or check that this node reaches the metadata"),
    LOCK(ExitCode.TIMED_OUT, ObservationText.LOCKED_OUT),
    AWS(
            ExitCode.AWS,
            "AWS did not answer all calls in that time. Raise --timeout, or check the network to the endpoints of Auto Scaling and EC2"),
    BACKUP(
            ExitCode.TIMED_OUT,
            "the group's backup was still being listed. Raise --timeout, or check snapshot.location"),
    PEERS(ExitCode.TIMED_OUT, "this node was still asking etcd on the nodes of the group. Raise --timeout");

    final ExitCode exitCode;
    final String problem;

    FirstDecisionBlocker(ExitCode exitCode, String problem) {
        this.exitCode = exitCode;
        this.problem = problem;
    }

    /** Returns what the run waits for after this. Trying the lock again takes no time, so a timeout during the retry still names the lock. */
    FirstDecisionBlocker followedBy(FirstDecisionBlocker next) {
        return this == LOCK && next == DISK ? LOCK : next;
    }
}
