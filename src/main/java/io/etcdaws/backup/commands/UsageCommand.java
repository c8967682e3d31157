package io.etcdaws.backup.commands;

import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.commands.LostFilesAdvice;
import io.etcdaws.backup.rules.undo.KeyPrefix;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.usage.DatabaseContents;
import io.etcdaws.backup.undo.UndoScratchSpace;
import io.etcdaws.backup.usage.DatabaseCopy;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Shows what fills the database. */
public final class UsageCommand implements ReadOnlyCommand {
    @Override
    public CommandUsage usage() {
        return CommandUsage.of("usage", "Show what fills etcd's database, and which step would help.")
                .withDetails(
                        "It reads a snapshot of one member, or the backup if no member answers. It needs room for that in /var/tmp, and prints no value.")
                .withOptions(
                        KeySelectionOptions.PREFIX,
                        BackupAccess.FROM,
                        BackupAccess.AS_OF,
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT)
                .withExample("usage", "Show the largest prefixes, and the keys that are written most often.")
                .withExample("usage --prefix /registry/secrets/", "Look closer at some keys.")
                .withExample(
                        "usage --from s3://my-bucket/etcd/production", "Read the newest snapshot, on any machine.");
    }

    @Override
    public CommandReport run(CommandSession session)
            throws CommandFailedException, IOException, CredentialsException, UsageException {
        BackupAccess stored = BackupAccess.of(session);
        if (!session.invocation().has(BackupAccess.FROM)
                && !session.invocation().has(BackupAccess.AS_OF)) {
            Observation seen = stored.observe();
            UndoScratchSpace scratch = KeyHistorySources.scratch(session);
            Optional<DatabaseCopy> copy = DatabaseCopy.ofMember(ClusterAccess.of(session), seen, scratch);
            Optional<BackupReader> backup = stored.snapshots(seen).map(it -> new BackupReader(it, session::progress));
            if (copy.isPresent()) {
                return report(copy.get(), backup, scratch, session);
            }
            if (backup.isEmpty()) {
                throw new CommandFailedException(
                        ExitCode.REFUSED,
                        "no member answers: " + String.join("; ", ObservationText.peers(seen))
                                + ". To read a backup, add --from s3://bucket/prefix/GROUP");
            }
            session.say("No member answers, so this is the newest snapshot.");
        }
        return new LostFilesAdvice(session).around(UsageCommand::readBackup);
    }

    private static CommandReport readBackup(CommandSession session) throws CommandFailedException, IOException {
        BackupReader backup = BackupAccess.of(session).open().backup();
        UndoScratchSpace scratch = KeyHistorySources.scratch(session);
        return report(DatabaseCopy.ofBackup(backup, scratch), Optional.of(backup), scratch, session);
    }

    private static CommandReport report(
            DatabaseCopy copy, Optional<BackupReader> backup, UndoScratchSpace scratch, CommandSession session)
            throws IOException {
        List<KeyPrefix> prefixes = KeySelectionOptions.all(KeySelectionOptions.PREFIX, session.invocation());
        Optional<KeySet> selection = prefixes.isEmpty()
                ? Optional.empty()
                : Optional.of(new KeySelection(Optional.empty(), prefixes, List.of()));
        DatabaseContents contents = session.progress("Counting the keys").during(() -> copy.count(selection, scratch));
        return new DatabaseUsageReport(copy, contents, copy.historySince(contents.compacted(), backup)).report();
    }
}
