package io.etcdaws.commands;

import io.etcdaws.cli.Change;
import io.etcdaws.cli.ClusterAccess;
import io.etcdaws.cli.Options;
import io.etcdaws.cli.Report;
import io.etcdaws.cli.Session;
import io.etcdaws.cli.Usage;
import io.etcdaws.model.SnapshotId;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.snapshot.Catalog;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Deletes old snapshots. */
final class PruneCommand implements Change<PruneCommand.Plan> {
    record Plan(List<SnapshotId> unneeded, Catalog catalog, Snapshots snapshots) {}

    @Override
    public Usage usage() {
        return Usage.of(
                        "snapshot prune",
                        "Delete the group's snapshots that are no longer needed: all but those of the last"
                                + " 24 hours, one a day for 7 days, one a week for 4 weeks, and the newest three.")
                .withOptions(Options.CONFIG, Options.TIMEOUT)
                .ignoring(Options.ONCE, Options.FORCE_NEW_CLUSTER)
                .withExample("snapshot prune --dry-run", "List what would be deleted.");
    }

    @Override
    public Plan plan(Session session) throws CommandFailed, IOException {
        ClusterAccess cluster = session.cluster();
        Snapshots snapshots = cluster.snapshots(cluster.snapshotLocation(), cluster.observe());
        Instant now = snapshots.now();
        Catalog catalog = snapshots.catalog();
        return new Plan(snapshots.unneeded(catalog, now), catalog, snapshots);
    }

    @Override
    public Report describe(Plan plan) {
        List<String> ids = plan.unneeded().stream().map(SnapshotId::toString).toList();
        Report report = Report.of(ids.stream().map(id -> "would delete " + id).toList(), Map.of("unneeded", ids));
        return plan.catalog().problem().map(report::failing).orElse(report);
    }

    @Override
    public Report apply(Plan plan, Session session) {
        List<String> deleted = new ArrayList<>();
        Optional<IOException> problem = plan.catalog().problem();
        try {
            plan.snapshots().delete(plan.unneeded(), id -> {
                deleted.add(id.toString());
                session.say("deleted " + id);
            });
        } catch (IOException e) {
            problem = Optional.of(e);
        }
        Report report = Report.of("", Map.of("deleted", deleted));
        return problem.map(report::failing).orElse(report);
    }
}
