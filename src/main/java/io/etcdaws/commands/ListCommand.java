package io.etcdaws.commands;

import io.etcdaws.cli.ClusterAccess;
import io.etcdaws.cli.Misuse;
import io.etcdaws.cli.Options;
import io.etcdaws.cli.OutputFormat;
import io.etcdaws.cli.Query;
import io.etcdaws.cli.Report;
import io.etcdaws.cli.Session;
import io.etcdaws.cli.Usage;
import io.etcdaws.config.Settings;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.model.ClusterId;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.rules.backup.RecordingHealth;
import io.etcdaws.snapshot.Catalog;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Lists the snapshots. */
record ListCommand(Function<Settings, Optional<RecordingHealth>> periodicMode) implements Query {
    @Override
    public Usage usage() {
        return Usage.of("snapshot list", "List the group's snapshots, the newest first.")
                .withDetails(
                        "The text ends with a line for each cluster that has recorded changes: the spans in which any moment"
                                + " can be restored, and how far the backup is behind.")
                .withOptions(
                        BackupAccess.FROM,
                        Options.OUTPUT.describedAs(
                                "text (default), json for an array, or json-stream for one object after the other."),
                        BackupAccess.AS_OF,
                        Options.CONFIG,
                        Options.TIMEOUT)
                .ignoring(Options.ONCE, Options.FORCE_NEW_CLUSTER)
                .withExample("snapshot list --output json", "Print the descriptions for a program.")
                .withExample("snapshot list --from s3://my-bucket/etcd/production", "List them on any machine.");
    }

    @Override
    public Report run(Session session) throws CommandFailed, IOException, CredentialsException, Misuse {
        return new EarlierBackup(session).around(this::list);
    }

    private Report list(Session session) throws CommandFailed, IOException, CredentialsException {
        BackupAccess.Opened backup = BackupAccess.of(session).open();
        Snapshots snapshots = backup.snapshots();
        Catalog catalog = snapshots.catalog();
        List<String> lines = new ArrayList<>(
                catalog.readable().stream().map(Snapshot::summary).toList());
        if (session.invocation().output() == OutputFormat.TEXT) {
            RecordingFacts facts = new RecordingFacts(
                    session.settings(),
                    ClusterAccess.of(session),
                    backup.seen(),
                    () -> periodicMode.apply(session.settings()));
            for (ClusterId id : catalog.clusters()) {
                describeChanges(facts, snapshots, id).ifPresent(it -> lines.add("changes of " + id + ": " + it));
            }
        }
        Report report = Report.of(
                lines, catalog.readable().stream().map(Snapshot::toJsonTree).toList());
        return catalog.problem().map(report::failing).orElse(report);
    }

    /** Changes that cannot be listed must not hide the snapshots. */
    private static Optional<String> describeChanges(RecordingFacts facts, Snapshots snapshots, ClusterId cluster)
            throws CredentialsException {
        try {
            return facts.of(snapshots, cluster).map(RecordingHealth::summary);
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
