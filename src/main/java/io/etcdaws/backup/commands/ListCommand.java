package io.etcdaws.backup.commands;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.commands.LostFilesAdvice;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotCatalog;
import io.etcdaws.backup.snapshot.SnapshotNameFiles;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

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
        RecordingHealthReader facts = new RecordingHealthReader(
                session.settings(),
                ClusterAccess.of(session),
                opened.seen(),
                () -> periodicMode.apply(session.settings()));
        List<String> changes = new ArrayList<>();
        Map<ClusterId, RestorableRanges> ranges = new HashMap<>();
        for (ClusterId id :
                newestFirst.stream().map(it -> it.id().cluster()).distinct().toList()) {
            catalog.histories().describeEnd(id).ifPresent(changes::add);
            try {
                facts.of(snapshots, id).ifPresent(health -> {
                    changes.add("changes of " + id + ": " + health.summary());
                    health.restorable().ifPresent(it -> ranges.put(id, it));
                });
            } catch (IOException e) {
                // Changes that cannot be listed must not hide the snapshots.
                String line = "changes of " + id + ": " + FileErrors.describe(e);
                changes.add(line);
                if (session.invocation().output() != OutputFormat.TEXT) {
                    session.terminal().errors().println(line);
                }
            }
        }
        List<SnapshotNameFiles.Entry> names =
                catalog.unlisted().isEmpty() ? snapshots.names().all() : List.of();
        List<ListedSnapshot> listed = newestFirst.stream()
                .map(snapshot -> new ListedSnapshot(
                        snapshot,
                        names.stream()
                                .filter(it -> it.id().equals(snapshot.id()))
                                .map(SnapshotNameFiles.Entry::name)
                                .toList(),
                        Optional.ofNullable(ranges.get(snapshot.id().cluster()))
                                .filter(_ -> !snapshot.isSuspect())
                                .flatMap(it -> it.around(snapshot.revision()))))
                .toList();
        CommandReport report = CommandReport.of(
                Stream.concat(listed.stream().map(ListedSnapshot::line), changes.stream())
                        .toList(),
                listed.stream().map(ListedSnapshot::json).toList());
        return catalog.problem().map(report::failing).orElse(report);
    }

    private static List<String> lostRevisions(BackupReader backup) {
        try {
            return new BackupInventoryBuilder(backup).lostRevisions(Threads.wallClock());
        } catch (IOException e) {
            return List.of("Cannot tell whether the backup lacks its last revisions: " + FileErrors.describe(e));
        }
    }
}
