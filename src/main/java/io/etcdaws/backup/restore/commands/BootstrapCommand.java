package io.etcdaws.backup.restore.commands;

import io.etcdaws.backup.restore.BootstrapRestore;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.RestoreRefusedException;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.RestoreCommandLine;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Restores {@code bootstrap.restore-from} in a new group. {@link BootstrapRestore} has the steps. */
public final class BootstrapCommand implements MutatingCommand<BootstrapCommand.Plan> {
    record Plan(BootstrapRestore restore, String next) {}

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "snapshot bootstrap",
                        "Restore the backup in bootstrap.restore-from, if the group has never had a cluster.")
                .withDetails("setup runs this on each node. One node restores, and the others wait for it.")
                .withOptions(
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT.describedAs(
                                "How long to wait for the other nodes, and for etcd, such as 10m."))
                .withExample("snapshot bootstrap", "Continue after setup was interrupted.");
    }

    @Override
    public Plan plan(CommandSession session) throws CommandFailedException, IOException, CredentialsException {
        Settings settings = session.settings();
        DecisionPolicy.RestoreFrom source = settings.policy()
                .bootstrap()
                .restoreFrom()
                .orElseThrow(
                        () -> new CommandFailedException(
                                ExitCode.CONFIGURATION,
                                "etcd-aws.bootstrap.restore-from is not set (ETCD_AWS_BOOTSTRAP_RESTORE_FROM): set it to s3://bucket/prefix/GROUP"));
        BootstrapRestore restore = new BootstrapRestore(
                RestorePorts.of(session),
                EtcdSnapshotTool::find,
                RestoreExecutor.Target.toReplace(settings),
                RestoreExecutor.Invocation.unattended(
                        RestoreRequest.of(source.url()).with(RestoreOption.ACCEPT_LOSS, source.acceptsLoss()),
                        settings.reconcile().timeout()));
        return new Plan(restore, restore.describe(restore.next()));
    }

    @Override
    public CommandReport describe(Plan plan) {
        return CommandReport.of(plan.next(), Map.of("plan", List.of(plan.next())));
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws CommandFailedException, IOException {
        RestoreCommand.expectOwnWork(session);
        try {
            return CommandReport.of(
                    "",
                    Map.of(
                            "plan",
                            List.of(plan.next()),
                            "restored",
                            plan.restore().run().isPresent()));
        } catch (RestoreRefusedException e) {
            RestoreRequest request = plan.restore().invocation().request();
            throw reworded(e.offered().isEmpty() ? e : withWayOn(e, request));
        } catch (CommandFailedException e) {
            throw reworded(e);
        }
    }

    private static CommandFailedException reworded(CommandFailedException failure) {
        return new CommandFailedException(failure.exitCode(), BootstrapRestore.reworded(failure.problem()));
    }

    /** A stack terminates this node, so the advice must work elsewhere. */
    private static CommandFailedException withWayOn(RestoreRefusedException refusal, RestoreRequest request) {
        Fix export = refusal.problem()
                .fix()
                .withEachCommand(it -> it instanceof RestoreCommandLine restore
                        ? restore.request().exportingTo(InspectCommand.EXPORTED).commandLine()
                        : it)
                .then(
                        "then upload that file, and name it in RestoreFrom (bootstrap.restore-from)"
                                + (request.acceptsLoss()
                                        ? ""
                                        : ". If files are only missing, RestoreAcceptDataLoss (bootstrap.accept-data-loss) is enough"));
        return new CommandFailedException(refusal.exitCode(), refusal.problem().wording(), export);
    }
}
