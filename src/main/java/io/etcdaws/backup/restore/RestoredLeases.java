package io.etcdaws.backup.restore;

import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.replay.LeaseRevoker;
import io.etcdaws.backup.rules.restore.LeasedKeySummary;
import io.etcdaws.backup.rules.restore.RestoreCommandLine;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Unchanged;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Describes or ends the leases of a database that is about to be restored. Both methods return lines for the plan. */
record RestoredLeases(RestorePorts.Operator operator, EtcdSnapshotTool tool, RestoreWorkspace workspace) {
    private static final String RISK =
            "This can give two leaders, because old locks and leader keys are among such keys. Stop the applications that elect a leader, or restore with "
                    + RestoreCommandLine.REVOKE_LEASES;

    /** Leaves the database as it is. A failure does not end the restore, which needs no count. */
    List<String> describe(Path database) {
        try {
            LeasedKeySummary keys = LeasedKeyCounter.count(database, workspace);
            return keys.isEmpty() ? List.of() : List.of("Keys with a lease that come back: " + keys, RISK);
        } catch (IOException e) {
            return List.of("Cannot count the keys with a lease that come back: " + FileErrors.describe(e), RISK);
        }
    }

    /** Replaces the file with one that has no leases. A failure ends the command, because other data would fail in the same way. */
    List<String> revoke(Path database) throws IOException, CommandFailedException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            if (!LeaseRevoker.hasLeases(file)) {
                return List.of("The data has no leases to end");
            }
        }
        Path directory = workspace.file("revoking");
        try {
            LeasedKeySummary keys = LeasedKeyCounter.count(database, workspace);
            Path revoked =
                    operator.progress("Ending the leases").during(() -> LeaseRevoker.copyOf(database, tool, directory));
            Files.move(revoked, database, StandardCopyOption.ATOMIC_MOVE);
            return List.of("All leases end. Keys with a lease that are deleted: " + keys);
        } catch (RestoreDrill.Skipped e) {
            throw failure(ExitCode.CONFIGURATION, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw failure(ExitCode.of(e), FileErrors.describe(e));
        } finally {
            ScratchDirectory.deleteTree(directory);
        }
    }

    private static CommandFailedException failure(ExitCode code, String reason) {
        return new CommandFailedException(
                code, ProblemText.of("cannot end the leases: " + reason).plus(Unchanged.SENTENCE));
    }
}
