package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.restore.rules.InventoryEntry.Distrust.Cause;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.LogPosition;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.model.tag.RequestedRestoreSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds all that is known about the data of a group: what exists, and what could not be read. It may have many thousand findings. */
public final class RestoreInventory {
    private final Optional<String> location;
    private final Optional<Observation> group;
    private final BackupHistories histories;
    private final Optional<ClusterTag> tag;
    private final List<InventoryEntry> findings;
    private final Map<Class<?>, List<InventoryEntry>> byKind;

    // By the name of the data. The first finding about it counts.
    private final Map<String, InventoryEntry.Flaw> flaws = new HashMap<>();
    private final Map<String, InventoryEntry.Continuation> continuations = new HashMap<>();

    /** Creates an inventory. Among equal candidates, the one that comes first in {@code findings} is preferred. */
    public RestoreInventory(Optional<String> location, Optional<Observation> group, List<InventoryEntry> findings) {
        this(location, group, BackupHistories.NONE, findings);
    }

    public RestoreInventory(
            Optional<String> location,
            Optional<Observation> group,
            BackupHistories histories,
            List<InventoryEntry> findings) {
        this.location = location;
        this.group = group;
        this.histories = histories;
        this.tag = group.flatMap(Observation::tag).map(histories::inTag);
        this.findings = findings.stream().map(this::placedEntry).toList();
        this.byKind = this.findings.stream().collect(Collectors.groupingBy(Object::getClass));
        all(InventoryEntry.Flaw.class).forEach(it -> flaws.putIfAbsent(it.name(), it));
        all(InventoryEntry.Continuation.class)
                .forEach(it -> continuations.putIfAbsent(it.snapshot().name(), it));
    }

    private InventoryEntry placedEntry(InventoryEntry entry) {
        return switch (entry) {
            case RestoreCandidate data -> placed(data);
            case InventoryEntry.LogTail(RestoreCandidate database, long mostRevisions, LogPosition last) ->
                new InventoryEntry.LogTail(placed(database), mostRevisions, last);
            case InventoryEntry.BrokenLog(RestoreCandidate database) -> new InventoryEntry.BrokenLog(placed(database));
            case InventoryEntry.LostFilesCheck _,
                    InventoryEntry.Continuation _,
                    InventoryEntry.Flaw _,
                    InventoryEntry.Distrust _,
                    InventoryEntry.Hidden _,
                    InventoryEntry.Unexamined _,
                    InventoryEntry.StoreFault _,
                    InventoryEntry.Skipped _,
                    InventoryEntry.Beside _,
                    InventoryEntry.OtherLocation _,
                    InventoryEntry.Recorded _,
                    InventoryEntry.Reached _,
                    InventoryEntry.Outsider _,
                    InventoryEntry.Terminated _ -> entry;
        };
    }

    /** A node only knows the cluster of its data. That data belongs to the history in which it was last written. */
    RestoreCandidate placed(RestoreCandidate data) {
        return data.isOnNode() ? data.with(histories.placed(data.version())) : data;
    }

    public BackupHistories histories() {
        return histories;
    }

    /** Returns the version of the data with the id of its cluster, for a comparison with members, their signs of life, or the group's tag. */
    public DataStateVersion inCluster(RestoreCandidate data) {
        return histories.ofCluster(data.version());
    }

    /** Returns the URL of the backup, or empty if there is no backup. */
    public Optional<String> location() {
        return location;
    }

    /** Returns the observation of the group, or empty if the backup is read without its group. */
    public Optional<Observation> group() {
        return group;
    }

    public RestoreInventory with(InventoryEntry more) {
        return with(List.of(more));
    }

    public RestoreInventory with(List<? extends InventoryEntry> more) {
        return new RestoreInventory(
                location,
                group,
                histories,
                Stream.concat(findings.stream(), more.stream()).toList());
    }

    /** Returns this inventory with a snapshot whose description was rebuilt from its data, in place of the finding that hid the snapshot. */
    public RestoreInventory withRecovered(RestoreCandidate snapshot) {
        Predicate<InventoryEntry> isItsName = entry -> entry instanceof InventoryEntry.Hidden it
                && it.id().map(SnapshotId::toString).equals(Optional.of(snapshot.name()));
        return new RestoreInventory(
                        location,
                        group,
                        histories,
                        findings.stream().filter(isItsName.negate()).toList())
                .with(snapshot);
    }

    /** Returns this inventory without what the fetching of data has shown, because that depends on the moment that was asked for. */
    public RestoreInventory withoutFetches() {
        return new RestoreInventory(
                location,
                group,
                histories,
                findings.stream().filter(it -> !isOfFetch(it)).toList());
    }

    private static boolean isOfFetch(InventoryEntry entry) {
        return switch (entry) {
            case InventoryEntry.Continuation _ -> true;
            case InventoryEntry.Flaw(var _, InventoryEntry.Flaw.Kind kind, var _) ->
                kind == InventoryEntry.Flaw.Kind.DAMAGED || kind == InventoryEntry.Flaw.Kind.FAILED;
            case RestoreCandidate _,
                    InventoryEntry.LostFilesCheck _,
                    InventoryEntry.Distrust _,
                    InventoryEntry.Hidden _,
                    InventoryEntry.Unexamined _,
                    InventoryEntry.StoreFault _,
                    InventoryEntry.Skipped _,
                    InventoryEntry.Beside _,
                    InventoryEntry.LogTail _,
                    InventoryEntry.BrokenLog _,
                    InventoryEntry.OtherLocation _,
                    InventoryEntry.Recorded _,
                    InventoryEntry.Reached _,
                    InventoryEntry.Outsider _,
                    InventoryEntry.Terminated _ -> false;
        };
    }

    public boolean hasFlaw(RestoreCandidate data) {
        return flawOf(data).isPresent();
    }

    public <T extends InventoryEntry> Stream<T> all(Class<T> kind) {
        return byKind.getOrDefault(kind, List.of()).stream().map(kind::cast);
    }

    /** Returns the group's tag {@linkplain BackupHistories#inTag with the ids of the histories}. */
    Optional<ClusterTag> tag() {
        return tag;
    }

    /** Returns all data that was found, and the replays that are known to be possible. */
    Stream<RestoreCandidate> candidates() {
        return Stream.concat(
                all(RestoreCandidate.class),
                all(InventoryEntry.Continuation.class).flatMap(InventoryEntry.Continuation::replays));
    }

    /** Returns why the data cannot be used, or empty if no flaw is known. */
    Optional<InventoryEntry.Flaw> flawOf(RestoreCandidate data) {
        return Optional.ofNullable(flaws.getOrDefault(data.name(), flaws.get(data.baseName())));
    }

    /** Returns whether the data may have wrong values, because its member differed from the majority. */
    boolean isSuspect(RestoreCandidate data) {
        return data.kind() == RestoreCandidate.Kind.SUSPECT || whyDiffers(data).isPresent();
    }

    /** Returns why this suspect data is suspect, as a clause that follows "because". */
    String whySuspect(RestoreCandidate data) {
        return whyDiffers(data).or(() -> drillFindingOf(data)).orElse(SnapshotProvenance.WHY_SUSPECT);
    }

    /** Returns whether a drill has found other keys in this snapshot. Other suspect data may still be right. */
    boolean isRefuted(RestoreCandidate data) {
        return whyDistrusted(data.name(), Cause.REFUTED_BY_DRILL).isPresent();
    }

    /** Returns what a drill has found against a snapshot, or against the snapshot of a replay. */
    Optional<String> drillFindingOf(RestoreCandidate data) {
        return whyDistrusted(data.baseName(), Cause.REFUTED_BY_DRILL)
                .or(() -> whyDistrusted(data.baseName(), Cause.FAILED_DRILL));
    }

    private Optional<String> whyDiffers(RestoreCandidate data) {
        return data.isOnNode() ? whyDistrusted(data.name(), Cause.MEMBER_DIFFERS) : Optional.empty();
    }

    private Optional<String> whyDistrusted(String name, Cause cause) {
        return all(InventoryEntry.Distrust.class)
                .filter(it -> it.cause() == cause && it.name().equals(name))
                .map(InventoryEntry.Distrust::why)
                .findFirst();
    }

    boolean hasLogTail(RestoreCandidate data) {
        return all(InventoryEntry.LogTail.class)
                .anyMatch(it -> it.database().name().equals(data.name()));
    }

    /** Returns how far the recorded changes lead from a snapshot, or from the snapshot of a replay. The result is empty if they were not read. */
    Optional<InventoryEntry.Continuation> continuationOf(RestoreCandidate data) {
        return Optional.ofNullable(continuations.get(data.baseName()));
    }

    /** Returns the snapshot that a replay begins with, or the data itself if it is no replay. */
    RestoreCandidate baseOf(RestoreCandidate data) {
        return continuationOf(data).map(InventoryEntry.Continuation::snapshot).orElse(data);
    }

    /** Returns the first reason why data may exist that is not among the candidates, as the rest of a sentence that begins with "etcd-aws". */
    Optional<String> whyIncomplete() {
        return Stream.concat(
                        all(InventoryEntry.Unexamined.class).map(InventoryEntry.Unexamined::why),
                        all(InventoryEntry.Hidden.class).map(InventoryEntry.Hidden::why))
                .findFirst();
    }

    boolean hasStoreFault() {
        return byKind.containsKey(InventoryEntry.StoreFault.class);
    }

    /** Returns whether the store or this machine has failed, so that a later command may find better data. */
    boolean hasFault() {
        return hasStoreFault()
                || byKind.containsKey(InventoryEntry.Unexamined.class)
                || flaws.values().stream().anyMatch(it -> it.kind() == InventoryEntry.Flaw.Kind.UNCHECKED);
    }

    /** Returns the revisions that clusters are known to have had, apart from those of the candidates. */
    Stream<DataStateVersion> withoutData() {
        return Stream.concat(
                all(InventoryEntry.Recorded.class).map(InventoryEntry.Recorded::version),
                reached().map(InventoryEntry.Reached::version));
    }

    /** A cluster that never got a write is left out, because nobody could mean or miss its data. */
    Stream<InventoryEntry.Reached> reached() {
        return all(InventoryEntry.Reached.class).filter(it -> it.version().revision() > 1);
    }

    /** Returns the clusters of which any revision is known. */
    public Stream<ClusterId> clustersWithRevision() {
        return Stream.concat(
                Stream.concat(candidates().map(RestoreCandidate::version), withoutData())
                        .flatMap(it -> it.cluster().stream()),
                all(InventoryEntry.Outsider.class)
                        .filter(it -> it.revision().isPresent())
                        .map(InventoryEntry.Outsider::cluster));
    }

    /** Returns whether all places were read. */
    public boolean isComplete() {
        return whyIncomplete().isEmpty();
    }

    /** Returns the highest revision that any cluster is known to have had, whether its data can be restored or not. */
    public long highestRevision() {
        return Stream.of(
                        candidates().map(it -> it.version().revision()),
                        withoutData().map(DataStateVersion::revision),
                        all(InventoryEntry.Outsider.class)
                                .map(it -> it.revision().orElse(0)),
                        tag().flatMap(ClusterTag::limit).map(ReplaceableRevisionLimit::revision).stream(),
                        tag().flatMap(ClusterTag::recovery).map(AutomaticRecoveryRecord::revision).stream(),
                        tag()
                                .flatMap(ClusterTag::restore)
                                .flatMap(ClusterTag.PendingRestore::wanted)
                                .flatMap(RequestedRestoreSource::revision)
                                .map(RequestedRestoreSource.Revision::number)
                                .stream())
                .flatMap(revisions -> revisions)
                .reduce(0L, Math::max);
    }

    /** Returns the data that has the latest member lists of a cluster: its newest snapshot, and all its data on the nodes. */
    public List<RestoreCandidate> listing(ClusterId cluster) {
        List<RestoreCandidate> same = all(RestoreCandidate.class)
                .filter(it -> inCluster(it).isOf(histories.clusterOf(cluster)))
                .toList();
        Optional<RestoreCandidate> snapshot = same.stream()
                .filter(RestoreCandidate::isStored)
                .max(Comparator.comparing((RestoreCandidate it) ->
                                histories.earlierThan(it.version().cluster().orElseThrow()))
                        .thenComparingLong(it -> it.version().revision()));
        return Stream.concat(snapshot.stream(), same.stream().filter(RestoreCandidate::isOnNode))
                .toList();
    }

    /** Returns whether a node has later data than this snapshot, and shows its members. A snapshot after a restore lists only the first member. */
    public boolean hasLaterMembersThan(RestoreCandidate data) {
        return data.isStored()
                && all(RestoreCandidate.class)
                        .filter(it -> it.isOnNode() && !it.members().isEmpty())
                        .filter(it -> data.version()
                                .cluster()
                                .filter(it.version()::isOf)
                                .isPresent())
                        .anyMatch(it -> it.version().revision() > data.version().revision());
    }

    /** Returns the group's most recent cluster among the candidates. Files and snapshots of other groups do not count. */
    public Optional<ClusterId> newestCluster() {
        return DataStateVersion.newestCluster(
                        candidates()
                                .filter(it -> it.kind() != RestoreCandidate.Kind.GIVEN)
                                .map(RestoreCandidate::version)
                                .toList(),
                        tag())
                .map(histories::clusterOf);
    }
}
