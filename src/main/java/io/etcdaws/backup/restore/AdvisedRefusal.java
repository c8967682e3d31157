package io.etcdaws.backup.restore;

import io.etcdaws.backup.rules.restore.Advice;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;

/** A restore has ended without a result, and knows which command can succeed. */
public final class AdvisedRefusal extends CommandFailed {

    private final transient Advice advice;

    AdvisedRefusal(ExitCode exitCode, String message, Advice advice) {
        super(exitCode, message);
        this.advice = advice;
    }

    public Advice advice() {
        return advice;
    }
}
