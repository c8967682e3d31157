package io.etcdaws.backup.commands;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotCatalog;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Lists the snapshots. */
public record ListCommand(Function<Settings, Optional<RecordingHealth>> periodicMode) implements ReadOnlyCommand {
    @Override
    public CommandUsage usage() {
        return CommandUsage.of("snapshot list", "List the group's snapshots, the newest first.")
                .withDetails(
                        "The text ends with a line for each cluster that has recorded changes: the spans in which any revision"
                                + " can be restored, and how far the backup is behind.")
                .withOptions(
                        BackupAccess.FROM,
                        CommonOptions.OUTPUT.describedAs(
                                "text (default), json for an array, or json-stream for one object after the other."),
                        BackupAccess.AS_OF,
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT)
                .withExample("snapshot list --output json", "Print the descriptions for a program.")
                .withExample("snapshot list --from s3://my-bucket/etcd/production", "List them on any machine.");
    }

    @Override
    public CommandReport run(CommandSession session)
            throws CommandFailedException, IOException, CredentialsException, UsageException {
        return new LostFilesAdvice(session).around(this::list);
    }

    private CommandReport list(CommandSession session)
            throws CommandFailedException, IOException, CredentialsException {
        BackupAccess.Opened opened = BackupAccess.of(session).open();
        SnapshotRepository snapshots = opened.backup().files();
        SnapshotCatalog catalog = opened.backup().catalog();
        opened.backup().incomplete().forEach(session.terminal().errors()::println);
        lostRevisions(opened.backup()).forEach(session.terminal().errors()::println);
        // The id of a regular snapshot has the time when it was due.
        List<Snapshot> newestFirst = catalog.readable().stream()
                .sorted(Comparator.comparing(Snapshot::takenAt).reversed())
                .toList();
        if (newestFirst.isEmpty() && catalog.problem().isEmpty()) {
            session.terminal().errors().println("there is no snapshot in " + snapshots);
        }
        List<String> lines =
                new ArrayList<>(newestFirst.stream().map(Snapshot::summary).toList());
        if (session.invocation().output() == OutputFormat.TEXT) {
            RecordingHealthReader facts = new RecordingHealthReader(
                    session.settings(),
                    ClusterAccess.of(session),
                    opened.seen(),
                    () -> periodicMode.apply(session.settings()));
            for (ClusterId id :
                    newestFirst.stream().map(it -> it.id().cluster()).distinct().toList()) {
                describeChanges(facts, snapshots, id).ifPresent(it -> lines.add("changes of " + id + ": " + it));
            }
        }
        CommandReport report = CommandReport.of(
                lines, newestFirst.stream().map(Snapshot::toJsonTree).toList());
        return catalog.problem().map(report::failing).orElse(report);
    }

    private static List<String> lostRevisions(BackupReader backup) {
        try {
            return new BackupInventoryBuilder(backup).lostRevisions(Threads.wallClock());
        } catch (IOException e) {
            return List.of("Cannot tell whether the backup lacks its last revisions: " + FileErrors.describe(e));
        }
    }

    /** Changes that cannot be listed must not hide the snapshots. */
    private static Optional<String> describeChanges(
            RecordingHealthReader facts, SnapshotRepository snapshots, ClusterId cluster) throws CredentialsException {
        try {
            return facts.of(snapshots, cluster).map(RecordingHealth::summary);
        } catch (IOException e) {
            return Optional.of(FileErrors.describe(e));
        }
    }
}
