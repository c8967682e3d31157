package io.etcdaws.backup;

import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.OrphanedSnapshots;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreCandidateRanking;
import io.etcdaws.backup.restore.rules.RestoreConsent;
import io.etcdaws.backup.restore.rules.RestoreIntent;
import io.etcdaws.backup.restore.rules.RestoreInventory;
import io.etcdaws.backup.restore.rules.RestoreSelection;
import io.etcdaws.backup.restore.rules.recovery.SignOfLife;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.snapshot.SignOfLifeFiles;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotCatalog;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the files of a backup into the entries of a {@link RestoreInventory}. This is the only place that continues a snapshot. */
public record BackupInventoryBuilder(BackupReader backup) {
    /** A snapshot's changes, fetched and checked. */
    public record Continued(InventoryEntry.Continuation finding, FetchedChanges changes) {}

    /** The snapshots, and what is wrong with them. */
    public RestoreInventory snapshots(Optional<Observation> group) throws IOException {
        SnapshotCatalog catalog = backup.catalog();
        List<InventoryEntry> findings = new ArrayList<>();
        // Thousands of snapshots have the same members.
        Map<List<Snapshot.SnapshotMember>, List<RestoreCandidate.KnownMember>> members = new HashMap<>();
        for (Snapshot snapshot : catalog.readable()) {
            findings.add(candidateOf(
                    snapshot,
                    kindOf(snapshot),
                    members.computeIfAbsent(snapshot.members(), BackupInventoryBuilder::known)));
            snapshot.provenance()
                    .drillFinding()
                    .ifPresent(why -> findings.add(InventoryEntry.Distrust.ofDrill(
                            snapshot.id().toString(), why, snapshot.provenance().isRefuted())));
            if (!backup.hasDataOf(snapshot)) {
                findings.add(new InventoryEntry.Flaw(
                        snapshot.id().toString(),
                        InventoryEntry.Flaw.Kind.MISSING,
                        Problem.of("the data file of snapshot " + snapshot.id() + " is missing")));
            }
        }
        catalog.unreadable().forEach(it -> findings.add(hidden(it.id(), it.toString(), true)));
        backup.undescribed().forEach(id -> findings.add(hidden(id, "finds no description of snapshot " + id, false)));
        catalog.unlisted()
                .forEach((cluster, failure) -> findings.add(new InventoryEntry.Hidden(
                        cluster, Optional.empty(), FileErrors.describe(failure), true, Optional.empty())));
        return new RestoreInventory(Optional.of(backup.toString()), group, catalog.histories(), findings);
    }

    /** A refusal advises the data file of a hidden snapshot, unless a drill may have found other keys in it. */
    private InventoryEntry hidden(SnapshotId id, String why, boolean isError) {
        return new InventoryEntry.Hidden(
                id.cluster(),
                Optional.of(id),
                why,
                isError,
                backup.urlOfData(id).filter(_ -> !backup.files().drillNotes().mayBeRefuted(id)));
    }

    public static RestoreCandidate candidateOf(Snapshot snapshot) {
        return candidateOf(snapshot, kindOf(snapshot));
    }

    public static RestoreCandidate candidateOf(Snapshot snapshot, RestoreCandidate.Kind kind) {
        return candidateOf(snapshot, kind, known(snapshot.members()));
    }

    private static RestoreCandidate candidateOf(
            Snapshot snapshot, RestoreCandidate.Kind kind, List<RestoreCandidate.KnownMember> members) {
        String name = snapshot.id().toString();
        return new RestoreCandidate(name, name, kind, snapshot.version(), members);
    }

    private static RestoreCandidate.Kind kindOf(Snapshot snapshot) {
        RestoreCandidate.Kind trusted =
                snapshot.beforeRestore() ? RestoreCandidate.Kind.BEFORE_RESTORE : RestoreCandidate.Kind.SNAPSHOT;
        return snapshot.isSuspect() ? RestoreCandidate.Kind.SUSPECT : trusted;
    }

    /** A candidate takes such a list without a copy. */
    private static List<RestoreCandidate.KnownMember> known(List<Snapshot.SnapshotMember> members) {
        return members.stream()
                .map(it -> new RestoreCandidate.KnownMember(
                        it.name(), PeerUrl.parse(it.peerUrl()).host()))
                .collect(Collectors.toUnmodifiableList());
    }

    /** The description of a candidate that {@link #snapshots} has found. */
    public Snapshot snapshotOf(RestoreCandidate candidate) throws IOException {
        return backup.catalog().readable().stream()
                .filter(it -> it.id().toString().equals(candidate.baseName()))
                .findFirst()
                .orElseThrow();
    }

    /** The order of a cluster's snapshots for a revision, for a reader that needs no group. */
    public RestoreCandidateRanking rankingAt(long revision, ClusterId cluster) throws IOException {
        return new RestoreCandidateRanking(
                RestoreIntent.at(PointInTime.atRevision(revision, cluster)), snapshots(Optional.empty()));
    }

    /** The snapshot that a drill tests. Fails if the snapshots of a cluster that may be later cannot be listed. */
    public Optional<SnapshotId> toVerify(Optional<Observation> group) throws IOException {
        RestoreCandidateRanking ranking = new RestoreCandidateRanking(RestoreIntent.plainLatest(), snapshots(group));
        Optional<InventoryEntry.Hidden> later = ranking.unreadableLater();
        if (later.isPresent() && later.get().id().isEmpty()) {
            throw backup.catalog().problem().orElseThrow();
        }
        return later.flatMap(InventoryEntry.Hidden::id)
                .or(() -> ranking.toVerify().flatMap(it -> SnapshotId.parse(it.name())));
    }

    /** What the recorded changes show of clusters whose snapshots are missing, or that may have had the same revision as another. */
    public List<InventoryEntry> otherClusters(PointInTime until) {
        List<InventoryEntry> findings = new ArrayList<>();
        try {
            List<ClusterId> recorded = backup.files().recordedClusters();
            boolean areSeveral = Stream.concat(recorded.stream(), backup.catalog().clusters().stream())
                            .distinct()
                            .count()
                    > 1;
            for (ClusterId cluster : recorded) {
                // With --as-of, the first file of a cluster follows all that were pruned, so it is only read if it
                // matters.
                if ((areSeveral && until.leavesClusterOpen()) || !hasWholeSnapshot(cluster)) {
                    addFirstAfter(0, cluster, findings);
                }
                if (until.leavesClusterOpen()) {
                    addFirstAfter(until.revision().orElseThrow() - 1, cluster, findings);
                }
            }
        } catch (IOException e) {
            findings.add(new InventoryEntry.Unexamined(
                    "cannot tell whether a later cluster has recorded changes (" + FileErrors.describe(e) + ")"));
        }
        return findings;
    }

    /** The last revisions that the clusters are known to have had: by their signs of life, and by files of changes that are gone. */
    public List<InventoryEntry.Reached> reached(Instant now) throws IOException {
        SnapshotCatalog catalog = backup.catalog();
        List<InventoryEntry.Reached> findings = new ArrayList<>();
        for (ClusterId cluster : catalog.clusters()) {
            backup.changesOf(cluster)
                    .lastMissing()
                    .ifPresent(file -> findings.add(new InventoryEntry.Reached(
                            new DataStateVersion(Optional.of(cluster), file.last(), file.at()),
                            InventoryEntry.Reached.Proof.MISSING_FILE)));
            if (catalog.histories().isAbandoned(cluster)) {
                lastMisplaced(cluster)
                        .ifPresent(it -> findings.add(
                                new InventoryEntry.Reached(it, InventoryEntry.Reached.Proof.MISPLACED_FILE)));
            }
        }
        // A listing slows down with each deleted sign that it passes, and a snapshot has all that the signs before it
        // show.
        Instant since = catalog.readable().stream()
                .filter(it -> !it.isSuspect() && !it.beforeRestore() && backup.hasDataOf(it))
                .map(it -> it.id().at())
                .filter(now::isAfter)
                .findFirst()
                .orElse(Instant.EPOCH);
        Map<ClusterId, SignOfLife> last = new LinkedHashMap<>();
        new SignOfLifeFiles(backup.files().group(), Duration.ZERO)
                .listSince(since)
                .forEach(sign -> last.merge(
                        catalog.histories().at(sign.cluster(), sign.at()),
                        sign,
                        (earlier, later) -> later.revision() < earlier.revision() ? earlier : later));
        last.forEach((history, sign) -> findings.add(InventoryEntry.Reached.bySignOfLife(
                new DataStateVersion(Optional.of(history), sign.revision(), sign.at()), now)));
        return findings;
    }

    /** Finds the last file that was saved in a history after its end, and returns its revision in the history that it belongs to. */
    private Optional<DataStateVersion> lastMisplaced(ClusterId abandoned) throws IOException {
        BackupHistories histories = backup.histories();
        Optional<DataStateVersion> changes = backup.lastChangesAfter(
                        new DataStateVersion(Optional.of(abandoned), 0, Instant.EPOCH))
                .map(file -> new DataStateVersion(Optional.of(abandoned), file.last(), file.at()));
        return Stream.concat(backup.catalog().readable().stream().map(Snapshot::version), changes.stream())
                .filter(it -> it.isOf(abandoned) && histories.isMisplaced(it))
                .map(histories::placed)
                .max(Comparator.comparing((DataStateVersion it) ->
                                histories.earlierThan(it.cluster().orElseThrow()))
                        .thenComparingLong(DataStateVersion::revision));
    }

    /** A warning for each revision that a cluster has had, and that no file of the backup has or is about to get. */
    public List<String> lostRevisions(Instant now) throws IOException {
        List<String> warnings = new ArrayList<>();
        for (InventoryEntry.Reached reached : reached(now)) {
            ClusterId cluster = reached.version().cluster().orElseThrow();
            long revision = reached.version().revision();
            if (reached.proof() != InventoryEntry.Reached.Proof.FRESH_SIGN_OF_LIFE
                    && revision > 1
                    && backup.catalog().readable().stream()
                            .noneMatch(it -> it.version().isOf(cluster) && it.revision() >= revision)
                    && backup.changesOf(cluster).firstAfter(revision - 1).isEmpty()) {
                warnings.add("Note that " + reached.describe());
            }
        }
        return warnings;
    }

    private boolean hasWholeSnapshot(ClusterId cluster) throws IOException {
        return backup.trusted(cluster).stream().anyMatch(it -> !it.beforeRestore() && backup.hasDataOf(it));
    }

    private void addFirstAfter(long revision, ClusterId cluster, List<InventoryEntry> findings) throws IOException {
        backup.changesOf(cluster)
                .firstAfter(revision)
                .map(file ->
                        new DataStateVersion(Optional.of(cluster), Math.max(file.first(), revision + 1), file.at()))
                .ifPresent(version -> findings.add(new InventoryEntry.Recorded(version)));
    }

    /**
     * Fetches and checks the changes that lead from a snapshot to a moment.
     *
     * @param next the first snapshot after the moment, before which changes may have expired
     * @param directory exists, and is the caller's to delete
     */
    public Continued continued(
            RestoreCandidate snapshot, PointInTime until, Optional<RestoreCandidate> next, Path directory)
            throws IOException {
        ClusterId cluster = snapshot.version().cluster().orElseThrow();
        long horizon = next.map(it -> it.version().revision()).orElse(Long.MAX_VALUE);
        FetchedChanges changes = backup.fetchChanges(cluster, snapshot.version().revision(), until, horizon, directory);
        // A snapshot follows each gap, and may still be found.
        boolean lacksSnapshot = until.isLatest()
                && changes.stop().filter(it -> !it.recorded()).isPresent()
                && backup.lastChangesAfter(snapshot.version())
                        .filter(last -> !last.gap())
                        .isPresent();
        String remark = lacksSnapshot ? ". Later changes are recorded, but the snapshot that they need is missing" : "";
        return new Continued(
                new InventoryEntry.Continuation(
                        snapshot,
                        changes.revision(),
                        changes.at(),
                        changes.stop().map(it -> it.why() + remark),
                        lacksSnapshot
                                || changes.stop()
                                        .filter(FetchedChanges.Stop::recorded)
                                        .isPresent(),
                        suspectAfter(snapshot, changes.revision())),
                changes);
    }

    /** How far the changes lead from a snapshot, judged by the names of their files. The advised command checks their content. */
    private InventoryEntry.Continuation listed(RestoreCandidate snapshot) throws IOException {
        AtomicReference<RestoreCandidate> reached = new AtomicReference<>(snapshot);
        backup.changesOf(snapshot.version().cluster().orElseThrow())
                .visitAfter(snapshot.version().revision(), file -> {
                    if (file.continues(reached.get().version().revision())) {
                        reached.set(snapshot.withChanges(file.last(), Optional.of(file.at())));
                    }
                    return true;
                });
        DataStateVersion end = reached.get().version();
        return new InventoryEntry.Continuation(
                snapshot,
                end.revision(),
                Optional.of(end.at()),
                Optional.empty(),
                false,
                suspectAfter(snapshot, end.revision()));
    }

    private List<ChangeFileName> suspectAfter(RestoreCandidate snapshot, long last) throws IOException {
        DataStateVersion first = snapshot.version();
        return last == first.revision()
                ? List.of()
                : backup.changesOf(first.cluster().orElseThrow()).suspectBetween(first.revision(), last);
    }

    /** The choice of the last data of a cluster, for advice. It reads no file of changes. */
    public RestoreSelection endOf(ClusterId cluster, RestoreConsent consent, Optional<Observation> group)
            throws IOException {
        return endOf(cluster, consent, snapshots(group));
    }

    private RestoreSelection endOf(ClusterId cluster, RestoreConsent consent, RestoreInventory snapshots)
            throws IOException {
        RestoreIntent intent = new RestoreIntent.AtMoment(PointInTime.endOf(cluster), consent);
        RestoreInventory inventory = snapshots;
        for (RestoreCandidate snapshot : new RestoreCandidateRanking(intent, inventory).toContinue()) {
            inventory = inventory.with(listed(snapshot));
        }
        return RestoreSelection.of(intent, inventory);
    }

    /** Finds the data of an earlier group of the same name. See {@link OrphanedSnapshots}. */
    public Optional<OrphanedSnapshots> orphaned(Optional<ClusterId> present, Optional<ClusterTag> tag, Instant now)
            throws IOException {
        SnapshotRepository.Listing listing = backup.files().listAll();
        Optional<ClusterId> serving = present.map(listing.histories()::presentOf);
        if (!OrphanedSnapshots.mayExist(listing.ids(), serving, tag, now)) {
            return Optional.empty();
        }
        RestoreInventory all = snapshots(Optional.empty());
        List<RestoreSelection> ends = new ArrayList<>();
        for (ClusterId cluster : backup.catalog().clusters()) {
            if (!serving.equals(Optional.of(cluster))) {
                ends.add(endOf(cluster, OrphanedSnapshots.TERMS, all));
            }
        }
        return OrphanedSnapshots.among(ends, serving);
    }
}
