package io.etcdaws.backup.restore;

import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.Refusal;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import java.util.Optional;

/** Ends a command because of a {@link Refusal}. */
public final class RefusedChoice extends CommandFailed {
    private final transient Optional<Candidate> offered;

    RefusedChoice(ExitCode exitCode, Refusal refusal) {
        super(exitCode, refusal.problem());
        this.offered = refusal.offered();
    }

    /** Returns the data that the advised command uses, or empty if no data is offered. */
    public Optional<Candidate> offered() {
        return offered;
    }
}
