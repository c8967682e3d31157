package io.etcdaws.backup.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.commands.LostFilesAdvice;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.undo.CurrentClusterBackup;
import io.etcdaws.backup.undo.KeyHistory;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.UserTime;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** Lists what changed in some keys, and when. */
public final class HistoryCommand implements ReadOnlyCommand {

    private static final Option<UserTime> SINCE = Option.of(
            "--since",
            "TIME",
            UserTime::parseStart,
            "Begin at this time, such as 2026-12-17T12:00:00Z or 5h. Default: 1h.");

    @Override
    public CommandUsage usage() {
        return CommandUsage.of("history", "List what changed in keys, and when, to find the moment before a mistake.")
                .withArgument("KEY", KeySelectionOptions.KEY)
                .withOptions(
                        KeySelectionOptions.PREFIX,
                        KeySelectionOptions.EXCEPT,
                        KeySelectionOptions.NAMESPACE,
                        SINCE,
                        KeySelectionOptions.VALUES,
                        BackupAccess.FROM,
                        BackupAccess.AS_OF,
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT)
                .withExample("history --prefix /config/", "List the changes of the last hour.")
                .withExample(
                        "history /config/color --since '5 hours ago' --values", "Show the values that one key had.")
                .withExample("history --namespace shop", "List the changes in a namespace of Kubernetes.");
    }

    @Override
    public CommandReport run(CommandSession session)
            throws CommandFailedException, IOException, CredentialsException, UsageException {
        return new LostFilesAdvice(session).around(HistoryCommand::list);
    }

    private static CommandReport list(CommandSession session)
            throws CommandFailedException, CredentialsException, IOException, UsageException {
        ParsedCommandLine parsedCommandLine = session.invocation();
        KeySet selection = KeySelectionOptions.keys(parsedCommandLine);
        if (parsedCommandLine.has(SINCE)
                && !parsedCommandLine.has(BackupAccess.FROM)
                && session.settings().backup().snapshots().location().isEmpty()) {
            throw new CommandFailedException(
                    ExitCode.CONFIGURATION,
                    "--since requires recorded changes, because etcd knows no times, but "
                            + CurrentClusterBackup.NO_LOCATION
                            + ". Without --since, the changes are listed by revision");
        }
        parsedCommandLine.value(SINCE).flatMap(UserTime::explanation).ifPresent(it -> session.say("--since " + it));
        Optional<Instant> since = parsedCommandLine.value(SINCE).map(UserTime::instant);
        KeyHistorySources sources = KeyHistorySources.open(session);
        HistoryReport report = new HistoryReport(
                selection,
                parsedCommandLine.output() == OutputFormat.TEXT ? Optional.of(session::say) : Optional.empty());
        new KeyHistory(selection, parsedCommandLine.has(KeySelectionOptions.VALUES), report)
                .list(sources.backup(), sources.etcd(), since, sources.scratch());
        return report.end();
    }
}
