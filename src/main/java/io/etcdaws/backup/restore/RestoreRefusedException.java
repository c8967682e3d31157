package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreRefusal;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import java.util.Optional;

/** Ends a command because of a {@link RestoreRefusal}. */
public final class RestoreRefusedException extends CommandFailedException {
    private final transient RestoreRefusal refusal;

    public RestoreRefusedException(ExitCode exitCode, RestoreRefusal refusal) {
        super(exitCode, refusal.problem());
        this.refusal = refusal;
    }

    public RestoreRefusal refusal() {
        return refusal;
    }

    /** Returns the data that the advised command uses, or empty if no data is offered. */
    public Optional<RestoreCandidate> offered() {
        return refusal.offered();
    }
}
