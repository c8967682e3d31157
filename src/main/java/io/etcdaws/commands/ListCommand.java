package io.etcdaws.commands;

import io.etcdaws.cli.ClusterAccess;
import io.etcdaws.cli.Options;
import io.etcdaws.cli.Query;
import io.etcdaws.cli.Report;
import io.etcdaws.cli.Session;
import io.etcdaws.cli.Usage;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.snapshot.Catalog;
import io.etcdaws.snapshot.Snapshot;
import java.io.IOException;

/** Lists the snapshots. */
final class ListCommand implements Query {
    @Override
    public Usage usage() {
        return Usage.of("snapshot list", "List the group's snapshots, the newest first.")
                .withOptions(
                        Options.OUTPUT.describedAs(
                                "text (default), json for an array, or json-stream for one object after the other."),
                        Options.CONFIG,
                        Options.TIMEOUT)
                .ignoring(Options.ONCE, Options.FORCE_NEW_CLUSTER)
                .withExample("snapshot list --output json", "Print the descriptions for a program.");
    }

    @Override
    public Report run(Session session) throws CommandFailed, IOException {
        ClusterAccess cluster = session.cluster();
        Catalog catalog =
                cluster.snapshots(cluster.snapshotLocation(), cluster.observe()).catalog();
        Report report = Report.of(
                catalog.readable().stream().map(Snapshot::summary).toList(),
                catalog.readable().stream().map(Snapshot::toJsonTree).toList());
        return catalog.problem().map(report::failing).orElse(report);
    }
}
