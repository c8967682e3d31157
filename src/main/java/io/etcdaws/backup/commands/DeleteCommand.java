package io.etcdaws.backup.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.rules.SnapshotName;
import io.etcdaws.backup.snapshot.BackupPruning;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.UsageException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Deletes a named snapshot. A snapshot that the retention still keeps only loses its name, because recorded changes may build on it. */
public final class DeleteCommand implements MutatingCommand<DeleteCommand.Plan> {
    record Plan(SnapshotRepository snapshots, SnapshotName name, List<SnapshotId> ids) {}

    @Override
    public CommandUsage usage() {
        return CommandUsage.of("snapshot delete", "Delete a snapshot that was saved with --name.")
                .withDetails(
                        "If the retention still keeps the snapshot, only its name is deleted now, and the snapshot expires like any other.")
                .withArgument("NAME", "The snapshot's name, as listed.")
                .withOptions(CommonOptions.CONFIG, CommonOptions.TIMEOUT)
                .withExample("snapshot delete before-migration", "Stop keeping that snapshot.");
    }

    @Override
    public void check(ParsedCommandLine parsedCommandLine) throws UsageException {
        if (parsedCommandLine.argument().flatMap(SnapshotName::parse).isEmpty()) {
            throw new UsageException("give the name of a snapshot. Snapshots without a name expire by themselves");
        }
    }

    @Override
    public Plan plan(CommandSession session) throws CommandFailedException, IOException {
        SnapshotName name = new SnapshotName(session.invocation().argument().orElseThrow());
        BackupAccess access = BackupAccess.of(session);
        SnapshotRepository snapshots =
                access.present(access.location(), ClusterAccess.of(session).observe());
        List<SnapshotId> ids = snapshots.names().withName(name);
        if (ids.isEmpty()) {
            throw new CommandFailedException(
                    ExitCode.CONFIGURATION,
                    "no snapshot has the name " + name,
                    Fix.of("list the snapshots", EtcdAwsCommand.LIST_SNAPSHOTS));
        }
        return new Plan(snapshots, name, ids);
    }

    @Override
    public CommandReport describe(Plan plan) {
        return CommandReport.of(
                plan.ids().stream()
                        .map(id -> "would delete the name " + plan.name() + ", and snapshot " + id
                                + " unless the retention keeps it")
                        .toList(),
                Map.of("named", texts(plan.ids())));
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws IOException {
        for (SnapshotId id : plan.ids()) {
            plan.snapshots().names().remove(plan.name(), id);
        }
        Optional<Duration> retention = session.settings().backup().changes().retention();
        List<SnapshotId> deleted = new ArrayList<>();
        for (SnapshotId id : plan.ids()) {
            if (retention.isPresent()
                    && new BackupPruning(
                                    plan.snapshots(),
                                    retention.get(),
                                    plan.snapshots().now())
                            .deleteIfUnneeded(id)) {
                deleted.add(id);
            }
        }
        return CommandReport.of(
                plan.ids().stream()
                        .map(id -> deleted.contains(id)
                                ? "deleted " + id
                                : "deleted the name " + plan.name() + ". The retention keeps snapshot " + id
                                        + " until it expires")
                        .toList(),
                Map.of("named", texts(plan.ids()), "deleted", texts(deleted)));
    }

    private static List<String> texts(List<SnapshotId> ids) {
        return ids.stream().map(SnapshotId::toString).toList();
    }
}
