package io.etcdaws.commands;

import io.etcdaws.cli.Change;
import io.etcdaws.cli.Invocation;
import io.etcdaws.cli.Misuse;
import io.etcdaws.cli.Option;
import io.etcdaws.cli.Options;
import io.etcdaws.cli.Report;
import io.etcdaws.cli.Session;
import io.etcdaws.cli.Usage;
import io.etcdaws.config.ConfigurationException;
import io.etcdaws.config.Settings;
import io.etcdaws.config.SnapshotLocations;
import io.etcdaws.config.TypedRevision;
import io.etcdaws.config.TypedTime;
import io.etcdaws.datadir.EtcdData;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.model.ClusterId;
import io.etcdaws.model.Policy;
import io.etcdaws.peersfile.StartLock;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.restore.EtcdTool;
import io.etcdaws.restore.Restore;
import io.etcdaws.restore.RestorePlan;
import io.etcdaws.rules.backup.DataChoice;
import io.etcdaws.rules.backup.Moment;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/** Restores a snapshot on this node. {@link Restore} has the steps. */
final class RestoreCommand implements Change<RestorePlan> {
    private static final Option<TypedTime> AT = Option.of(
            "--at",
            "TIME",
            TypedTime::parse,
            "With latest: go back to the state at this time, such as 2026-12-17T12:00:00Z or '2 hours ago'.");

    private static final Option<Long> REVISION =
            Option.of("--revision", "N", TypedRevision::parse, "With latest: go back to the state at this revision.");

    private static final Option<Boolean> REPLACE = Option.flag(
            "--replace", "Replace a cluster that serves. Everything written after the restored data is lost.");

    private static final Option<Boolean> ACCEPT_LOSS = Option.flag(
            DataChoice.ACCEPT_LOSS,
            "With latest: go on although newer data exists, or may exist, that this node cannot get.");

    private static final Option<Boolean> YES = Option.flag("--yes", "Do not ask for confirmation.");

    @Override
    public Usage usage() {
        return Usage.of(
                        "snapshot restore",
                        "Restore a snapshot on this node as a new cluster. The other nodes then join by"
                                + " themselves. Data that is replaced is set aside, never deleted.")
                .withArgument(
                        "latest|ID|FILE|URL|-",
                        "latest: the newest data on any node, or the newest snapshot with the changes after it. Otherwise a snapshot's id, as listed; an instance's id, for"
                                + " the data of its etcd; a file, also compressed; an s3:// or file:// URL of a file or of another"
                                + " group's snapshots; or - for standard input.")
                .withOptions(
                        AT,
                        REVISION,
                        REPLACE,
                        ACCEPT_LOSS,
                        YES,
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
        session.invocation().value(AT).flatMap(TypedTime::explanation).ifPresent(it -> session.say("--at " + it));
        Restore restore = restore(session);
        session.atEnd(restore);
        return restore.plan();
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
        String source = invocation
                .argument()
                .orElseThrow(() -> new Misuse("name the data to restore: latest, a snapshot's id, a file, or -"));
        Optional<URI> location = SnapshotLocations.parse(source);
        if (location.isEmpty() && SnapshotLocations.isUrl(source)) {
            throw new Misuse("cannot restore from '" + source
                    + "', which is neither s3://bucket/path nor file:///path. Download the file first");
        }
        Moment until = moment(invocation);
        if (!until.isLatest() && !source.equals(Restore.Request.LATEST) && location.isEmpty()) {
            throw new Misuse((invocation.has(AT) ? "--at" : "--revision") + " only works with latest, because '"
                    + source + "' already names the data");
        }
        Settings settings = session.settings();
        Restore.Request request = new Restore.Request(
                source,
                location,
                until,
                invocation.has(REPLACE),
                invocation.has(ACCEPT_LOSS),
                invocation.has(YES),
                settings.reconcile().timeout());
        Restore.Target target = target(settings);
        return new Restore(
                new RestoreSite(
                        session,
                        session.cluster().client(),
                        new StartLock(settings.peersFile().path()),
                        invocation.has(YES)),
                EtcdTool.find(),
                target,
                request);
    }

    private static Moment moment(Invocation invocation) throws Misuse {
        if (invocation.has(AT) && invocation.has(REVISION)) {
            throw new Misuse("give either --at or --revision");
        }
        return invocation
                .value(AT)
                .map(time -> Moment.at(time.instant()))
                .or(() -> invocation.value(REVISION).map(Moment::atRevision))
                .orElse(Moment.LATEST);
    }

    private static Restore.Target target(Settings settings) throws CommandFailed {
        if (settings.policy().role() == Policy.Role.PROXY) {
            throw new ConfigurationException("this machine is a proxy; restore a snapshot on a member");
        }
        if (!settings.dataDirectory().configured()) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION, "etcd.data-dir is not set; set it to etcd's data directory");
        }
        Path directory = settings.dataDirectory().path();
        return new Restore.Target(
                directory,
                new EtcdData(
                        directory,
                        EtcdData.Origin.SETTING,
                        settings.dataDirectory().log()),
                settings.policy());
    }
}
