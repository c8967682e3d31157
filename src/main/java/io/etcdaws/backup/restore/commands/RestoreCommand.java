package io.etcdaws.backup.restore.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.RestorePlan;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.ports.RestoreRunningException;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.membership.peersfile.ActivityLock;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.InterruptionAdvice;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/** Restores a snapshot on this node. {@link RestoreExecutor} has the steps. */
public final class RestoreCommand implements MutatingCommand<RestoreCommand.Plan> {

    private static final Option<Boolean> REPLACE = Option.flag(
                    RestoreOption.REPLACE.toString(),
                    "Replace a cluster that serves. Everything written after the restored data is lost.")
            .asConsent();

    private static final Option<Boolean> REVOKE_LEASES = Option.flag(
            RestoreOption.REVOKE_LEASES.toString(),
            "End all leases, and delete their keys, before the restored cluster serves. Applications then elect their leaders again.");

    private static final Option<Boolean> OLD_USERS = Option.flag(
            RestoreOption.OLD_USERS.toString(),
            "Also take the users, the roles and the authentication back. Without it, they stay as they are now.");
    private static final Option<Boolean> YES =
            Option.flag("--yes", "Do not ask for confirmation.").asConsent();

    record Plan(RestoreExecutor restore, RestorePlan steps) {}

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "snapshot restore",
                        "Restore a snapshot on this node as a new cluster. The other nodes then join by"
                                + " themselves. Data that is replaced is set aside, never deleted.")
                .withArgument(
                        RestoreSourceOptions.LABEL,
                        "latest: the newest data on any node, or the newest snapshot with the changes after it."
                                + " To go back in time, add --at or --revision. Other sources: a snapshot's id or name, as listed; an instance's id, for"
                                + " the data of its etcd; a file, also compressed; an s3:// or file:// URL of a file or of another"
                                + " group's snapshots; or - for standard input.")
                .withOptions(
                        RestoreSourceOptions.AT,
                        RestoreSourceOptions.REVISION,
                        REPLACE,
                        REVOKE_LEASES,
                        OLD_USERS,
                        RestoreSourceOptions.ACCEPT_LOSS,
                        YES,
                        BackupAccess.AS_OF,
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT.describedAs(
                                "How long to wait for the other nodes, and for etcd, such as 10m."))
                .withExample(
                        "snapshot restore latest --dry-run",
                        "Show which data would be restored, and what would be lost.")
                .withExample("snapshot restore latest", "Bring back a cluster that has lost its quorum.")
                .withExample(
                        "snapshot restore latest --at '10 minutes ago' --replace",
                        "Take all keys without a lease back in time.")
                .withExample(
                        "snapshot restore latest --revoke-leases",
                        "Bring back a cluster without any locks and leader keys.")
                .withExample(
                        "snapshot restore s3://my-bucket/etcd/production --replace", "Copy the data of another group.");
    }

    @Override
    public void check(ParsedCommandLine parsedCommandLine) throws UsageException {
        RestoreSourceOptions.check(parsedCommandLine);
    }

    @Override
    public CommandReport run(CommandSession session) throws Exception {

        if (session.invocation().has(CommonOptions.DRY_RUN)) {
            warnOfRunningRestore(session);
        } else {
            // A machine that cannot restore gets neither a lock nor a pause.
            RestoreExecutor.Target.toReplace(session.settings());
            reserveNode(session);
            RecoveryHold.take(session);
        }
        return MutatingCommand.super.run(session);
    }

    /** Comes before the plan, because a plan takes long, and a restore that finishes meanwhile would be replaced. */
    private void reserveNode(CommandSession session) throws CommandFailedException, CredentialsException {
        String restore = usage().name() + " " + session.invocation().argument().orElseThrow();
        try {
            session.atEnd(RestorePorts.of(session).machine().reserveFor(restore));
        } catch (RestoreRunningException e) {
            throw RestoreSourceOptions.reported(e, session.invocation());
        }
    }

    /** A dry run reserves nothing, so that it never keeps a restore from beginning. */
    private static void warnOfRunningRestore(CommandSession session) {
        ActivityLock.ofRestore(session.settings().local().peersFile().path())
                .holder()
                .ifPresent(other -> session.terminal()
                        .errors()
                        .println("Without " + RestoreOption.DRY_RUN + ", this command would be refused, because "
                                + RestoreRunningException.describe(other)));
    }

    @Override
    public Plan plan(CommandSession session)
            throws CommandFailedException, IOException, CredentialsException, UsageException {
        ParsedCommandLine parsedCommandLine = session.invocation();
        RestoreExecutor.Invocation invocation = RestoreSourceOptions.invocation(
                session,
                request -> request.with(RestoreOption.REPLACE, parsedCommandLine.has(REPLACE))
                        .with(RestoreOption.REVOKE_LEASES, parsedCommandLine.has(REVOKE_LEASES))
                        .with(RestoreOption.OLD_USERS, parsedCommandLine.has(OLD_USERS)),
                parsedCommandLine.has(YES));
        try {
            return new LostFilesAdvice(session).around(same -> prepare(same, invocation), Optional.of(invocation));
        } catch (CommandFailedException e) {
            throw RestoreSourceOptions.reported(e, parsedCommandLine);
        }
    }

    private static Plan prepare(CommandSession session, RestoreExecutor.Invocation invocation)
            throws CommandFailedException, IOException, CredentialsException {
        RestoreExecutor.Target target = RestoreExecutor.Target.toReplace(session.settings());
        RestoreExecutor restore =
                new RestoreExecutor(RestorePorts.of(session), EtcdSnapshotTool.find(), target, invocation);
        session.atEnd(restore);
        return new Plan(restore, restore.plan());
    }

    /** A restore tags the group with another cluster than the one that serves, and then stops that one. */
    static void expectOwnWork(CommandSession session) {
        ClusterAccess.of(session).expect(Finding.Kind.TAG_DIFFERS, Finding.Kind.NO_QUORUM);
    }

    @Override
    public CommandReport describe(Plan plan) {
        return CommandReport.of(plan.steps().lines(), RestoreJson.of(plan.steps()));
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws CommandFailedException, IOException {
        // The group will depend on this process, so it must outlive its terminal.
        Signal.handle(new Signal("HUP"), SignalHandler.SIG_IGN);
        expectOwnWork(session);
        InterruptionAdvice interruptionAdvice =
                new InterruptionAdvice(session, () -> plan.restore().interrupt(plan.steps()));
        try {
            ClusterId restored = plan.restore().apply(plan.steps());
            Map<String, Object> json = RestoreJson.of(plan.steps());
            json.put("cluster", restored.toString());
            return CommandReport.of("", json);
        } catch (CommandFailedException e) {
            throw RestoreSourceOptions.reported(e, session.invocation());
        } finally {
            interruptionAdvice.withdraw();
        }
    }
}
