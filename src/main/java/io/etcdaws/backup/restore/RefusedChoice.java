package io.etcdaws.backup.restore;

import io.etcdaws.backup.rules.restore.BackupLoss;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.Finding;
import io.etcdaws.backup.rules.restore.Inventory;
import io.etcdaws.backup.rules.restore.Refusal;
import io.etcdaws.model.CheckResult;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import java.util.Optional;

/** A {@link Refusal} that ends a command. */
public final class RefusedChoice extends CommandFailed {
    private final transient Optional<Candidate> offered;
    private final transient Optional<CheckResult<BackupLoss>> lostFiles;

    RefusedChoice(ExitCode exitCode, Refusal refusal, Inventory inventory) {
        super(exitCode, refusal.problem());
        this.offered = refusal.offered();
        this.lostFiles = inventory.all(Finding.LostFilesCheck.class).findFirst().map(Finding.LostFilesCheck::result);
    }

    /** The data that the advised command uses. */
    public Optional<Candidate> offered() {
        return offered;
    }

    /** The result of the search for lost files, if the command has searched. */
    public Optional<CheckResult<BackupLoss>> lostFiles() {
        return lostFiles;
    }
}
