package io.etcdaws.backup.restore;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.DataDirectoryCopyRules;
import io.etcdaws.backup.restore.rules.DataLoss;
import io.etcdaws.backup.restore.rules.LaterRecording;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreConsent;
import io.etcdaws.backup.restore.rules.RestoreSelection;
import io.etcdaws.backup.restore.rules.TaggedRevisionRules;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the plan of a new restore: it finds the data, lets the rules choose, and tests the chosen data. It changes only its own workspace. */
record RestorePlanner(
        RestorePorts ports,
        EtcdSnapshotTool tool,
        DataDirectorySwap data,
        RestoreWorkspace workspace,
        DecisionPolicy policy,
        RestoreExecutor.Invocation invocation,
        RestoreExecutor.Gate gate) {
    /**
     * Holds the chosen data before it is fetched.
     *
     * @param origin fetches the data, from the group or from a URL
     * @param group knows what the data replaces in this group
     * @param recovery the result of {@link RestoreExecutor.Gate#admit}
     */
    record Chosen(RestoreSourceLoader origin, RestoreSourceLoader group, Optional<AutomaticRecoveryRecord> recovery) {}

    Chosen choose(Observation seen) throws CommandFailedException, IOException {
        RestoreSourceResolver resolver = new RestoreSourceResolver(ports, workspace, invocation);
        RestoreConsent consent = RestoreConsent.in(seen, invocation.request(), !invocation.confirmed())
                .automatic(gate.isAutomatic());
        NodeDataFinder nodes = ports.operator()
                .progress("Examining the data of the nodes")
                .during(() -> new NodeDataFinder(ports, tool, data, workspace, seen));
        // The data at a URL is chosen there. The group then only decides whether it may be replaced.
        boolean isElsewhere = invocation.location().isPresent();
        RestoreSourceLoader origin = isElsewhere
                ? resolver.atUrl(invocation.location().get(), gate.isAutomatic())
                : resolver.inGroup(nodes, consent);
        RestoreCandidate first = origin.choose().candidate();
        RestoreSourceLoader group = isElsewhere ? resolver.inGroupFromUrl(nodes, consent, origin.choose()) : origin;
        group.add(new OutsideMemberSearch(ports, data, group.choice().inventory()).find(first, seen));
        group.choose();
        return new Chosen(origin, group, gate.admit(group.choice(), first, seen));
    }

    RestorePlan.Begin plan(Observation seen) throws CommandFailedException, IOException {
        Chosen chosen = choose(seen);
        RestoreSourceLoader origin = chosen.origin();
        RestoreSourceLoader group = chosen.group();

        List<String> doubts = new ArrayList<>();
        TaggedRevisionRules revisions = knownRevisions(chosen, seen, doubts);
        DataDirectoryPreparer preparer = new DataDirectoryPreparer(ports, tool, workspace, policy);
        DataDirectoryPreparer.Prepared prepared = origin.use(
                preparer,
                (source, database) -> preparer.prepare(
                        source,
                        new NewestStateLoader(preparer, invocation.request(), source, database).apply(group, origin),
                        revisions.with(database.data()).toStayAbove(),
                        seen.self()));

        RestoreCandidate restored = prepared.data();
        RestoreSummary.Builder lines = new RestoreSummary.Builder().say("Data to restore: " + restored);
        lines.addAll(prepared.findings());
        addNotes(restored, lines);
        doubts.forEach(lines::unproven);
        revisions.with(restored).line().ifPresent(lines::say);
        if (invocation.location().isPresent()) {
            lines.addAll(origin.lines(restored.version().revision()));
        }
        List<DataLoss> ofCopy = behindBackup(group, restored, seen).stream().toList();
        RestoreSourceLoader.requireConsent(ofCopy, restored, group.choice());
        ofCopy.forEach(lines::add);
        lines.addAll(losses(group, restored, seen));
        return new RestorePlan.Begin(
                lines.of(restored, origin.proof()), prepared.kept(), prepared.directory(), group.choice());
    }

    /** A backup that fails only adds a line to the doubts, because the data may come from elsewhere. */
    private TaggedRevisionRules knownRevisions(Chosen chosen, Observation seen, List<String> doubts)
            throws IOException {
        HighestRevisionSearch search = new HighestRevisionSearch(
                Math.max(
                        chosen.origin().choice().inventory().highestRevision(),
                        chosen.group().choice().inventory().highestRevision()),
                Threads.wallClock());
        // The plan reports a backup that cannot be listed already, and the search would wait for it again.
        Optional<SnapshotRepository> present =
                chosen.group().backup().flatMap(_ -> ports.stores().snapshotsForSaving(seen));
        boolean isComplete = chosen.group().choice().inventory().isComplete();
        try {
            if (present.isPresent()) {
                search.read(present.get());
            }
        } catch (IOException e) {
            isComplete = false;
            doubts.add(
                    "Cannot tell the highest revision in the backup, so restart the clients that watch keys after the restore: "
                            + FileErrors.describe(e));
        }
        return new TaggedRevisionRules(
                seen.tag(),
                Stream.of(
                                search.clusters(),
                                chosen.origin().choice().inventory().clustersWithRevision(),
                                chosen.group().choice().inventory().clustersWithRevision())
                        .flatMap(it -> it)
                        .collect(Collectors.toSet()),
                search.highest(),
                isComplete);
    }

    private void addNotes(RestoreCandidate chosen, RestoreSummary.Builder lines) throws IOException {
        if (chosen.version().cluster().isEmpty()) {
            lines.unproven("The file does not say which cluster it is from; check that it is the right one");
        }

        if (!tool.raisesRevisions()) {
            lines.say(
                    "etcd's tool is older than 3.4.27 or 3.5.10, so clients that watch keys do not notice the restore: restart them after it");
        }
    }

    /** Returns the lines of the plan that name what the group and its backup have beyond the restored data. */
    private static RestoreSummary.Builder losses(RestoreSourceLoader group, RestoreCandidate restored, Observation seen)
            throws IOException, CommandFailedException {
        Optional<BackupInventoryBuilder> backup = group.backup();
        RestoreSelection selection = group.choice();
        RestoreConsent consent = selection.intent().consent();
        RestoreSummary.Builder hints = new RestoreSummary.Builder();
        Optional<LaterRecording> recorded = Optional.empty();
        // The choice reports a store that fails if it needs the changes.
        try {
            if (backup.isPresent()) {
                earlierCluster(backup.get(), selection, restored, seen).ifPresent(hints::say);
                recorded = laterRecording(backup.get(), restored, consent, seen);
            }
        } catch (IOException e) {
            hints.unproven("Cannot tell which recorded changes will be lost: " + FileErrors.describe(e));
        }
        return group.lines(restored.version().revision(), recorded).addAll(hints);
    }

    private static Optional<DataLoss> behindBackup(
            RestoreSourceLoader group, RestoreCandidate restored, Observation seen)
            throws IOException, CommandFailedException {
        Optional<ClusterId> cluster =
                DataDirectoryCopyRules.clusterIn(group.choice().inventory());
        if (cluster.isEmpty() || group.backup().isEmpty()) {
            return Optional.empty();
        }
        RestoreConsent consent = group.choice().intent().consent();
        try {
            return DataDirectoryCopyRules.behind(
                    group.backup().get().endOf(cluster.get(), consent, Optional.of(seen)), restored, consent);
        } catch (IOException e) {
            return Optional.of(DataDirectoryCopyRules.unread(FileErrors.describe(e)));
        }
    }

    private static Optional<String> earlierCluster(
            BackupInventoryBuilder backup, RestoreSelection selection, RestoreCandidate restored, Observation seen)
            throws IOException {
        Optional<ClusterId> forgotten = selection.forgottenCluster(restored);
        if (forgotten.isEmpty()) {
            return Optional.empty();
        }
        RestoreSelection end = backup.endOf(forgotten.get(), selection.intent().consent(), Optional.of(seen));
        return end.best()
                .map(it -> Fix.of(
                                "An earlier cluster of this group has left data with more changes: " + it
                                        + ". To restore it instead, run",
                                end.requestFor(it).commandLine())
                        .toString());
    }

    private static Optional<LaterRecording> laterRecording(
            BackupInventoryBuilder backup, RestoreCandidate restored, RestoreConsent consent, Observation seen)
            throws IOException {
        Optional<ChangeFileName> last = backup.backup().lastChangesAfter(restored.version());
        if (last.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new LaterRecording(
                new DataStateVersion(
                        restored.version().cluster(),
                        last.get().last(),
                        last.get().at()),
                restored.kind() == RestoreCandidate.Kind.SNAPSHOT
                        ? toKeepChanges(backup, restored, consent, seen)
                        : Fix.NONE));
    }

    private static Fix toKeepChanges(
            BackupInventoryBuilder backup, RestoreCandidate snapshot, RestoreConsent consent, Observation seen)
            throws IOException {
        RestoreSelection end = backup.endOf(snapshot.version().cluster().orElseThrow(), consent, Optional.of(seen));
        return end.best()
                .filter(it -> it.version().revision() > snapshot.version().revision())
                .map(it -> Fix.of(
                        "to keep those that were recorded, or those up to an earlier time, run",
                        end.requestFor(it).commandLine()))
                .orElse(Fix.NONE);
    }
}
