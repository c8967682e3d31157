package io.etcdaws.backup.restore.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.RestorePreview;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.UserTime;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.net.URI;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Shows a {@link RestorePreview}. scripts/deploy reads the lines of the text. */
public final class InspectCommand implements ReadOnlyCommand {
    /** A new group can only begin with the latest data of a URL, so any other data must be exported. The advice names this file. */
    static final String EXPORTED = "etcd.db";

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "snapshot inspect",
                        "Show the last moment of a backup, and what a new group needs to restore it.")
                .withDetails(
                        "It reads the descriptions and the last changes, and needs no etcd. It fails if they show that a restore would require "
                                + RestoreOption.ACCEPT_LOSS + ".")
                .withOptions(
                        BackupAccess.FROM, RestoreSourceOptions.ACCEPT_LOSS, BackupAccess.AS_OF, CommonOptions.CONFIG)
                .withExample(
                        "snapshot inspect --from s3://my-bucket/etcd/production",
                        "Check a backup before a new group begins with it.");
    }

    @Override
    public void check(ParsedCommandLine parsedCommandLine) throws UsageException {
        if (!parsedCommandLine.has(BackupAccess.FROM)) {
            throw new UsageException("name the backup with --from s3://bucket/prefix/GROUP");
        }
    }

    @Override
    public CommandReport run(CommandSession session)
            throws CommandFailedException, IOException, CredentialsException, UsageException {
        ParsedCommandLine parsedCommandLine = session.invocation();
        URI url = parsedCommandLine.value(BackupAccess.FROM).orElseThrow();
        RestoreRequest request = RestoreRequest.of(url.toString())
                .readingAsOf(parsedCommandLine.value(BackupAccess.AS_OF).map(UserTime::instant))
                .with(RestoreOption.ACCEPT_LOSS, parsedCommandLine.has(RestoreSourceOptions.ACCEPT_LOSS))
                .exportingTo(EXPORTED);
        RestoreExecutor.Invocation invocation = new RestoreExecutor.Invocation(
                request, Optional.of(url), true, session.settings().reconcile().timeout(), "");
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.ON_DISK)) {
            return report(new LostFilesAdvice(session)
                    .around(
                            same -> RestorePreview.of(RestorePorts.of(same), invocation, scratch.path()),
                            Optional.of(invocation)));
        } catch (CommandFailedException e) {
            throw RestoreSourceOptions.reported(e, parsedCommandLine);
        }
    }

    private static CommandReport report(RestorePreview found) {
        List<String> lines = new ArrayList<>(List.of("data: " + found.data().description()));
        Map<String, Object> json =
                new TreeMap<>(Map.of("data", found.data().description(), "warnings", found.warnings()));
        found.snapshot().ifPresent(snapshot -> {
            DataStateVersion last = found.data().version();
            lines.add("last moment: " + last.at().truncatedTo(ChronoUnit.SECONDS) + ", revision " + last.revision()
                    + (found.data().isExact() ? "" : " at least"));
            lines.add("etcd: " + snapshot.etcdVersion());
            lines.add("database: " + snapshot.size() + " bytes");
            lines.add("not checked: damage inside the snapshot, which only a drill finds");
            lines.add("changes: " + found.changedBytes() + " bytes");
            snapshot.quota().ifPresent(quota -> lines.add("quota: " + quota + " bytes"));
            lines.add("free disk space needed: " + found.diskBytes() + " bytes");
            json.putAll(Map.of(
                    "at",
                    last.at().toString(),
                    "revision",
                    last.revision(),
                    "snapshot",
                    snapshot.toJsonTree(),
                    "changedBytes",
                    found.changedBytes(),
                    "diskBytes",
                    found.diskBytes()));
        });
        lines.addAll(found.warnings());
        return CommandReport.of(lines, json);
    }
}
