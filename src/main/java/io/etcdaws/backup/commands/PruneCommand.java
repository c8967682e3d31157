package io.etcdaws.backup.commands;

import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.snapshot.BackupPruning;
import io.etcdaws.backup.snapshot.SnapshotCatalog;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.Settings.ChangesPart;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Deletes old snapshots. */
public final class PruneCommand implements MutatingCommand<PruneCommand.Plan> {
    record Plan(BackupPruning pruning, List<BackupPruning.Changes> changes) {}

    private record Unneeded(List<String> unneeded, List<BackupPruning.Changes> unneededChanges) {}

    private record Deleted(List<String> deleted, List<BackupPruning.Changes> deletedChanges) {}

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "snapshot prune",
                        "Delete the group's snapshots that are no longer needed: all but those of the last"
                                + " 24 hours, one a day for 7 days, one a week for 4 weeks, and the newest three.")
                .withDetails(
                        "Also deletes the recorded changes that are older than changes.retention. The snapshots of that"
                                + " time stay, and the last one before it.")
                .withOptions(CommonOptions.CONFIG, CommonOptions.TIMEOUT)
                .withExample("snapshot prune --dry-run", "List what would be deleted.");
    }

    @Override
    public Plan plan(CommandSession session) throws CommandFailedException, IOException {
        Duration retention = session.settings()
                .backup()
                .changes()
                .retention()
                .orElseThrow(() -> new ConfigurationException(ChangesPart.NO_PRUNING));
        ClusterAccess cluster = ClusterAccess.of(session);
        SnapshotRepository snapshots =
                BackupAccess.of(session).present(BackupAccess.of(session).location(), cluster.observe());
        Plan plan = session.progress("Finding what is no longer needed").during(() -> {
            Instant now = snapshots.now();
            SnapshotCatalog catalog = new BackupReader(snapshots, session::progress).catalog();
            BackupPruning pruning = new BackupPruning(snapshots, catalog, retention, now);
            return new Plan(pruning, pruning.unneededChanges());
        });
        if (plan.changes().isEmpty()
                && plan.pruning().unneededSnapshots().isEmpty()
                && plan.pruning().problem().isEmpty()) {
            session.terminal().errors().println("no snapshot and no recorded change in " + snapshots + " has expired");
        }
        return plan;
    }

    @Override
    public CommandReport describe(Plan plan) {
        List<String> ids = plan.pruning().unneededSnapshots().stream()
                .map(SnapshotId::toString)
                .toList();
        List<String> lines = Stream.concat(
                        plan.changes().stream().map(BackupPruning.Changes::toString),
                        plan.pruning().unneededSnapshots().stream().map(plan.pruning()::describe))
                .map(it -> "would delete " + it)
                .toList();
        CommandReport report = CommandReport.of(lines, new Unneeded(ids, plan.changes()));
        return plan.pruning().problem().map(report::failing).orElse(report);
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) {
        Deleted done = new Deleted(new ArrayList<>(), new ArrayList<>());
        long files =
                plan.changes().stream().mapToLong(BackupPruning.Changes::files).sum()
                        + 2L * plan.pruning().unneededSnapshots().size();
        Progress progress = session.progress("Deleting").counting("files", OptionalLong.of(files));
        try {
            plan.pruning()
                    .delete(
                            id -> {
                                progress.advance(2);
                                done.deleted().add(id.toString());
                                session.say("deleted " + plan.pruning().describe(id));
                            },
                            changes -> {
                                done.deletedChanges().add(changes);
                                session.say("deleted " + changes);
                            },
                            () -> progress.advance(1));
            return CommandReport.of("", done);
        } catch (IOException e) {
            return CommandReport.of("", done).failing(e);
        } finally {
            progress.end();
        }
    }
}
