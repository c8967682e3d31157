package io.etcdaws.backup.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.undo.CurrentClusterBackup;
import io.etcdaws.backup.undo.KeyHistory;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Invocation;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.Options;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.cli.Query;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import io.etcdaws.platform.config.TypedTime;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** Lists what changed in some keys, and when. */
public final class HistoryCommand implements Query {

    private static final Option<TypedTime> SINCE = Option.of(
            "--since",
            "TIME",
            TypedTime::parseStart,
            "Begin at this time, such as 2026-12-17T12:00:00Z or 5h. Default: 1h.");

    @Override
    public Usage usage() {
        return Usage.of("history", "List what changed in keys, and when, to find the moment before a mistake.")
                .withArgument("KEY", KeySelectionOptions.KEY)
                .withOptions(
                        KeySelectionOptions.PREFIX,
                        KeySelectionOptions.EXCEPT,
                        KeySelectionOptions.NAMESPACE,
                        SINCE,
                        KeySelectionOptions.VALUES,
                        BackupAccess.FROM,
                        BackupAccess.AS_OF,
                        Options.CONFIG,
                        Options.TIMEOUT)
                .withExample("history --prefix /config/", "List the changes of the last hour.")
                .withExample(
                        "history /config/color --since '5 hours ago' --values", "Show the values that one key had.")
                .withExample("history --namespace shop", "List the changes in a namespace of Kubernetes.");
    }

    @Override
    public Report run(Session session) throws CommandFailed, IOException, CredentialsException, Misuse {
        return new AsOfAdvice(session).around(HistoryCommand::list);
    }

    private static Report list(Session session) throws CommandFailed, CredentialsException, IOException, Misuse {
        Invocation invocation = session.invocation();
        KeySet selection = KeySelectionOptions.keys(invocation);
        if (invocation.has(SINCE)
                && !invocation.has(BackupAccess.FROM)
                && session.settings().snapshots().location().isEmpty()) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    "--since requires recorded changes, because etcd knows no times, but " + CurrentClusterBackup.NO_LOCATION
                            + ". Without --since, the changes are listed by revision");
        }
        invocation.value(SINCE).flatMap(TypedTime::explanation).ifPresent(it -> session.say("--since " + it));
        Optional<Instant> since = invocation.value(SINCE).map(TypedTime::instant);
        KeyHistorySources sources = KeyHistorySources.open(session);
        HistoryReport report = new HistoryReport(
                selection, invocation.output() == OutputFormat.TEXT ? Optional.of(session::say) : Optional.empty());
        new KeyHistory(selection, invocation.has(KeySelectionOptions.VALUES), report)
                .list(sources.backup(), sources.etcd(), since, sources.scratch());
        return report.end();
    }
}
