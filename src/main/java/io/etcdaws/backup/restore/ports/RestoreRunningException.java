package io.etcdaws.backup.restore.ports;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;

/** Refuses a restore, because another one is running on this node. */
public final class RestoreRunningException extends CommandFailedException {
    private final String reason;

    /** {@code other} names that restore, and is empty if it has not written its name into the lock. */
    public RestoreRunningException(String other) {
        super(
                ExitCode.REFUSED,
                ProblemText.of(describe(other)).plus(ProblemText.Unchanged.SENTENCE),
                Fix.of(
                        "let it finish. If it waits for a confirmation, answer it, or end its process. Then see whether the cluster serves",
                        EtcdAwsCommand.STATUS));
        this.reason = describe(other);
    }

    public static String describe(String other) {
        return "another restore is running on this node" + (other.isEmpty() ? "" : ": " + other);
    }

    /** Returns a clause that can follow "because". */
    public String reason() {
        return reason;
    }
}
