package io.etcdaws.backup.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.Restore;
import io.etcdaws.backup.restore.RestorePlan;
import io.etcdaws.model.Policy;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Change;
import io.etcdaws.platform.cli.Invocation;
import io.etcdaws.platform.cli.LastWords;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.Options;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.config.TypedTime;
import io.etcdaws.platform.datadir.EtcdTool;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.util.Map;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/** Restores a snapshot on this node. {@link Restore} has the steps. */
public final class RestoreCommand implements Change<RestorePlan> {

    private static final Option<Boolean> REPLACE = Option.flag(
            "--replace", "Replace a cluster that serves. Everything written after the restored data is lost.");

    private static final Option<Boolean> YES = Option.flag("--yes", "Do not ask for confirmation.");

    @Override
    public Usage usage() {
        return Usage.of(
                        "snapshot restore",
                        "Restore a snapshot on this node as a new cluster. The other nodes then join by"
                                + " themselves. Data that is replaced is set aside, never deleted.")
                .withArgument(
                        SourceOptions.LABEL,
                        "latest: the newest data on any node, or the newest snapshot with the changes after it. Otherwise a snapshot's id, as listed; an instance's id, for"
                                + " the data of its etcd; a file, also compressed; an s3:// or file:// URL of a file or of another"
                                + " group's snapshots; or - for standard input.")
                .withOptions(
                        SourceOptions.AT,
                        SourceOptions.REVISION,
                        REPLACE,
                        SourceOptions.ACCEPT_LOSS,
                        YES,
                        BackupAccess.AS_OF,
                        Options.CONFIG,
                        Options.TIMEOUT.describedAs("How long to wait for the other nodes, and for etcd, such as 10m."))
                .ignoring(Options.ONCE, Options.FORCE_NEW_CLUSTER)
                .withExample(
                        "snapshot restore latest --dry-run",
                        "Show which data would be restored, and what would be lost.")
                .withExample("snapshot restore latest", "Bring back a cluster that has lost its quorum.")
                .withExample(
                        "snapshot restore latest --at '10 minutes ago' --replace",
                        "Take the whole cluster back in time.")
                .withExample(
                        "snapshot restore s3://my-bucket/etcd/production --replace", "Copy the data of another group.");
    }

    @Override
    public RestorePlan plan(Session session) throws CommandFailed, IOException, CredentialsException, Misuse {
        return new AsOfAdvice(session).around(RestoreCommand::prepare);
    }

    private static RestorePlan prepare(Session session)
            throws CommandFailed, IOException, CredentialsException, Misuse {
        session.invocation()
                .value(SourceOptions.AT)
                .flatMap(TypedTime::explanation)
                .ifPresent(it -> session.say("--at " + it));
        Restore restore = restore(session);
        session.atEnd(restore);
        RestorePlan plan = restore.plan();
        if (plan instanceof RestorePlan.Begin begin) {
            new AsOfAdvice(session).requireLatest(request(session), begin.data());
        }
        return plan;
    }

    private static Restore.Request request(Session session) throws Misuse {
        Invocation invocation = session.invocation();
        return SourceOptions.request(session, invocation.has(REPLACE), invocation.has(YES));
    }

    @Override
    public Report describe(RestorePlan plan) {
        return Report.of(plan.lines(), Map.of("plan", plan.lines()));
    }

    @Override
    public Report apply(RestorePlan plan, Session session)
            throws CommandFailed, IOException, CredentialsException, Misuse {
        // The group will depend on this process, so it must outlive its terminal.
        Signal.handle(new Signal("HUP"), SignalHandler.SIG_IGN);
        LastWords lastWords = new LastWords(
                session,
                "Interrupted. If the restore has begun, the group waits for it. To finish it, run the same command again");
        try {
            ClusterId restored = restore(session).apply(plan);
            return Report.of("", Map.of("plan", plan.lines(), "cluster", restored.toString()));
        } finally {
            lastWords.withdraw();
        }
    }

    private static Restore restore(Session session) throws CommandFailed, CredentialsException, Misuse {
        Invocation invocation = session.invocation();
        Restore.Request request = request(session);
        Restore.Target target = target(session.settings());
        return new Restore(RestoreSite.of(session, invocation.has(YES)), EtcdTool.find(), target, request);
    }

    private static Restore.Target target(Settings settings) throws CommandFailed {
        if (settings.policy().role() == Policy.Role.PROXY) {
            throw new ConfigurationException("this machine is a proxy; restore a snapshot on a member");
        }
        if (!settings.dataDirectory().configured()) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION, "etcd.data-dir is not set; set it to etcd's data directory");
        }
        return SourceOptions.ownData(settings);
    }
}
