package io.etcdaws.backup.commands;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.V2KeyDetector;
import io.etcdaws.backup.drill.LocalRestoreDrill;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.commands.LostFilesAdvice;
import io.etcdaws.backup.restore.rules.DataName;
import io.etcdaws.backup.rules.SnapshotName;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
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
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Runs a drill. If it compares with the cluster, it notes the result in the store. */
public final class VerifyCommand implements MutatingCommand<VerifyCommand.Plan> {
    record Plan(Snapshot snapshot, SnapshotRepository snapshots, Optional<Observation> seen) {}

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "snapshot verify",
                        "Prove that a snapshot can be restored: start etcd with it on this machine, isolated from the"
                                + " cluster, and compare its keys with the cluster's.")
                .withArgument("ID", "A snapshot's id or name, as listed, or latest, which is the default.")
                .withOptions(BackupAccess.FROM, BackupAccess.AS_OF, CommonOptions.CONFIG, CommonOptions.TIMEOUT)
                .withExample("snapshot verify", "Test the newest snapshot.")
                .withExample(
                        "snapshot verify --from s3://my-bucket/etcd/production",
                        "Test it on any machine, without comparing it with the cluster.");
    }

    @Override
    public Plan plan(CommandSession session)
            throws CommandFailedException, IOException, CredentialsException, UsageException {
        return new LostFilesAdvice(session).around(VerifyCommand::choose);
    }

    private static Plan choose(CommandSession session) throws CommandFailedException, IOException {
        BackupAccess.Opened opened = BackupAccess.of(session).open();
        Optional<String> name =
                session.invocation().argument().filter(it -> !DataName.parse(it).equals(DataName.LATEST));
        if (name.isEmpty()) {
            opened.backup().incomplete().forEach(session.terminal().errors()::println);
        }
        return new Plan(
                find(opened, name),
                opened.backup().files(),
                session.invocation().has(BackupAccess.AS_OF) ? Optional.empty() : opened.seen());
    }

    /** The snapshot of that name, or the one that a restore would begin with. */
    private static Snapshot find(BackupAccess.Opened opened, Optional<String> name)
            throws IOException, CommandFailedException {
        Optional<SnapshotId> id = name.isPresent()
                ? idOf(name.get(), opened.backup().files())
                : new BackupInventoryBuilder(opened.backup()).toVerify(opened.seen());
        Optional<Snapshot> found = id.isPresent() ? opened.backup().files().find(id.get()) : Optional.empty();
        boolean isOwn = opened.seen().isPresent();
        Fix list = Fix.of(
                "list the snapshots",
                isOwn
                        ? EtcdAwsCommand.LIST_SNAPSHOTS
                        : EtcdAwsCommand.listSnapshotsFrom(opened.backup().toString()));
        return found.orElseThrow(() -> new CommandFailedException(
                ExitCode.CONFIGURATION,
                "there is no snapshot " + name.orElse("yet"),
                name.isEmpty() && isOwn ? Fix.of("save one", EtcdAwsCommand.SAVE_SNAPSHOT) : list));
    }

    private static Optional<SnapshotId> idOf(String text, SnapshotRepository snapshots)
            throws IOException, CommandFailedException {
        Optional<SnapshotName> name = SnapshotName.parse(text);
        return name.isPresent() ? snapshots.names().find(name.get()) : SnapshotId.parse(text);
    }

    @Override
    public CommandReport describe(Plan plan) {
        return CommandReport.of(
                "would verify " + plan.snapshot().summary(),
                Map.of("snapshot", plan.snapshot().toJsonTree()));
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session)
            throws IOException, CredentialsException, CommandFailedException {
        ClusterAccess cluster = ClusterAccess.of(session);
        LocalRestoreDrill drill = new LocalRestoreDrill(
                cluster.client(),
                cluster::endpoint,
                session.settings().local().dataDirectory().path(),
                session::progress);
        try {
            String finding = session.progress("Verifying " + plan.snapshot().point())
                    .during(() -> plan.seen().isPresent()
                            ? plan.snapshots()
                                    .drillNotes()
                                    .drill(plan.snapshot(), drill, plan.seen().get())
                            : drill.withoutCluster(plan.snapshots(), plan.snapshot()));
            CommandReport report =
                    CommandReport.of(finding, Map.of("snapshot", plan.snapshot().toJsonTree(), "finding", finding));
            return plan.seen().isPresent()
                    ? V2KeyDetector.addTo(report, session, plan.seen().get())
                    : report;
        } catch (RestoreDrill.Skipped e) {
            throw new CommandFailedException(ExitCode.REFUSED, e.problem());
        }
    }
}
