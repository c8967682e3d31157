package io.etcdaws.backup.restore;

import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.Refusal;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import java.util.Optional;

/** A {@link Refusal} that ends a command. */
public final class RefusedChoice extends CommandFailed {
    private final transient Optional<Candidate> offered;

    RefusedChoice(ExitCode exitCode, Refusal refusal) {
        super(exitCode, refusal.problem());
        this.offered = refusal.offered();
    }

    /** The data that the advised command uses. */
    public Optional<Candidate> offered() {
        return offered;
    }
}
