package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.restore.rules.RestoreCandidate.Kind;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sorts the data that a {@link RestoreIntent} may mean: the newest cluster first, within a cluster the latest history, and within that the highest revision. */
public final class RestoreCandidateRanking {
    private final RestoreIntent intent;
    private final RestoreInventory inventory;
    private final Map<Optional<ClusterId>, Instant> lastSeen;
    private final Comparator<RestoreCandidate> newestFirst;
    private final List<ClusterId> fitting;
    private final List<RestoreCandidate> all;

    public RestoreCandidateRanking(RestoreIntent intent, RestoreInventory inventory) {
        this.intent = intent;
        this.inventory = inventory;
        this.lastSeen = Stream.concat(
                        inventory.candidates().filter(it -> !isUnused(it)).map(RestoreCandidate::version),
                        inventory.all(InventoryEntry.Recorded.class).map(InventoryEntry.Recorded::version))
                .collect(Collectors.toMap(
                        this::clusterOf, DataStateVersion::at, BinaryOperator.maxBy(Instant::compareTo)));
        this.newestFirst = Comparator.comparing(this::isUnused).thenComparing(RestoreCandidate::version, this::compare);
        this.fitting = new PointInTimeClusterFinder(inventory, this::compare).of(intent.until());
        this.all = rank();
    }

    RestoreIntent intent() {
        return intent;
    }

    RestoreInventory inventory() {
        return inventory;
    }

    /** Returns the ranked data, including data that cannot be used. */
    List<RestoreCandidate> all() {
        return all;
    }

    /** Returns the clusters that the requested moment may mean, the likeliest first. */
    List<ClusterId> fitting() {
        return fitting;
    }

    /** Returns the usable snapshots that a replay can begin with, the best first. A replay from a later entry never reaches a higher revision. */
    public List<RestoreCandidate> snapshots() {
        return all.stream()
                .filter(RestoreCandidate::isBase)
                .filter(this::isUsable)
                .toList();
    }

    /** Returns the best snapshot for the request, even if it cannot be used. */
    public Optional<RestoreCandidate> firstSnapshot() {
        return all.stream().filter(RestoreCandidate::isBase).findFirst();
    }

    /** Returns the snapshot that a drill tests: the one that a restore would begin with, or else any other. */
    public Optional<RestoreCandidate> toVerify() {
        return firstSnapshot()
                .or(() -> all.stream().findFirst())
                .or(() -> inventory.candidates().findFirst());
    }

    /**
     * Returns an unreadable snapshot or cluster that may be later than the snapshot {@link #toVerify}. The drill must then fail instead of skipping
     * it.
     */
    public Optional<InventoryEntry.Hidden> unreadableLater() {
        Optional<RestoreCandidate> verified = toVerify();
        return inventory
                .all(InventoryEntry.Hidden.class)
                .filter(hidden -> hidden.isError()
                        && verified.stream().allMatch(it -> hidden.mayBeLaterThan(it.version(), inventory.tag())))
                .findFirst();
    }

    /** Returns the first trusted snapshot after the requested moment. The changes before that snapshot may have expired, or were never recorded. */
    public Optional<RestoreCandidate> nextSnapshot() {
        return inventory
                .all(RestoreCandidate.class)
                .filter(it -> it.isBase() && isUsable(it) && fitting.stream().anyMatch(it.version()::isOf))
                .filter(it -> !intent.until().includes(it.version()))
                .min(Comparator.comparingLong(it -> it.version().revision()));
    }

    /**
     * Returns the snapshots to read single keys from, in the order in which to try them. The best snapshot before the moment needs the fewest
     * changes. The first one after the moment still has the revision, unless etcd had compacted it. One more from before the moment is tried in case
     * the best one is damaged.
     */
    public List<RestoreCandidate> toReadKeysFrom() {
        List<RestoreCandidate> before =
                all.stream().filter(RestoreCandidate::isBase).toList();
        return Stream.of(
                        before.stream().limit(1),
                        nextSnapshot().stream(),
                        before.stream().skip(1).limit(1))
                .flatMap(it -> it)
                .toList();
    }

    /**
     * Returns the snapshots whose recorded changes must still be read: the best one that has a description, and a better one that has none. If no
     * snapshot of the best cluster can be used, that cluster's changes are read to show what is lost.
     */
    public List<RestoreCandidate> toContinue() {
        boolean standsIn = all.stream().findFirst().flatMap(inventory::flawOf).isPresent();
        if (!(takesChanges() || standsIn) || fitting.size() > 1 || hasStoreFailed()) {
            return List.of();
        }
        List<RestoreCandidate> usable = snapshots();
        return Stream.of(
                        firstSnapshot()
                                .filter(first ->
                                        takesChanges() && usable.stream().noneMatch(first::isOfSameCluster))
                                .stream(),
                        usable.stream().limit(1),
                        usable.stream()
                                .filter(it -> it.kind() != Kind.UNDESCRIBED)
                                .limit(1))
                .flatMap(it -> it)
                .distinct()
                .filter(it -> inventory.continuationOf(it).isEmpty())
                .toList();
    }

    /** Returns the moment up to which recorded changes are read. If the requested data cannot be used, an earlier snapshot and its changes replace it. */
    public PointInTime continuedUntil() {
        return switch (intent) {
            case RestoreIntent.Latest _, RestoreIntent.AtMoment _ -> intent.until();
            case RestoreIntent.Named _ -> PointInTime.of(all.getFirst().version());
        };
    }

    /** Returns whether a restore of the latest data must read the changes up to their last file, because they may be newer than all data on the nodes. */
    public boolean needsChanges(RestoreCandidate snapshot, Optional<ChangeFileName> last) {
        RestoreCandidate replayed = last.map(it -> snapshot.withChanges(it.last(), Optional.empty()))
                .orElse(snapshot);
        return all.stream()
                .filter(it -> isUsable(it) && takes(it))
                .limit(1)
                .allMatch(best -> best.isStored() || isNewer(replayed, best));
    }

    boolean takesChanges() {
        return switch (intent) {
            case RestoreIntent.Latest _ -> true;
            case RestoreIntent.AtMoment(PointInTime until, var _) -> until.exact();
            case RestoreIntent.Named _ -> false;
        };
    }

    /** Returns whether the command may use this data. Other data is only recommended. */
    boolean takes(RestoreCandidate data) {
        return switch (intent) {
            case RestoreIntent.Named(RestoreCandidate named, var _) ->
                data.name().equals(named.name()) && data.kind() != Kind.OUT_OF_REACH;
            case RestoreIntent.Latest _, RestoreIntent.AtMoment _ -> takesUnnamed(data);
        };
    }

    private boolean takesUnnamed(RestoreCandidate data) {
        return switch (data.kind()) {
            case SNAPSHOT, BEFORE_RESTORE, UNDESCRIBED -> true;
            case CHANGES -> takesChanges();
            case DATABASE, RUNNING_MEMBER -> intent.wantsLatest() && !inventory.isSuspect(data);
            case SUSPECT, OUT_OF_REACH, GIVEN -> false;
        };
    }

    /**
     * Returns whether the data can be used. After a failure of the store or of a replay, no replay is usable, because the advice for it would be the
     * command that has just failed.
     */
    boolean isUsable(RestoreCandidate data) {
        return inventory.flawOf(data).isEmpty() && !(data.kind() == Kind.CHANGES && hasStoreFailed());
    }

    private boolean hasStoreFailed() {
        return inventory
                .all(InventoryEntry.Flaw.class)
                .filter(flaw -> flaw.kind() == InventoryEntry.Flaw.Kind.FAILED)
                .anyMatch(flaw -> inventory
                        .candidates()
                        .anyMatch(it -> it.isStored() && it.name().equals(flaw.name())));
    }

    boolean isNewer(RestoreCandidate one, RestoreCandidate other) {
        return one.isOfSameCluster(other)
                ? one.version().revision() > other.version().revision()
                : newestFirst.compare(one, other) < 0;
    }

    private List<RestoreCandidate> rank() {
        List<RestoreCandidate> sorted = inventory
                .candidates()
                .filter(it -> counts(inventory.baseOf(it)) && intent.until().includes(it))
                .filter(it -> fitting.stream().limit(1).allMatch(it.version()::isOf))
                .sorted(newestFirst.thenComparingInt(this::preference))
                .toList();
        return switch (intent) {
            case RestoreIntent.Latest _, RestoreIntent.AtMoment _ -> sorted;
            case RestoreIntent.Named(RestoreCandidate named, var _) -> withStandIns(inventory.placed(named), sorted);
        };
    }

    private List<RestoreCandidate> withStandIns(RestoreCandidate first, List<RestoreCandidate> sorted) {
        Stream<RestoreCandidate> standIns =
                sorted.stream().filter(it -> !it.equals(first) && it.isOfSameCluster(first) && !isNewer(it, first));
        return Stream.concat(Stream.of(first), standIns).toList();
    }

    private boolean counts(RestoreCandidate data) {
        return switch (data.kind()) {
            case SNAPSHOT, SUSPECT, CHANGES, UNDESCRIBED -> true;
            case BEFORE_RESTORE -> intent.wantsLatest() ? hasSurvived(data) : takesChanges();
            // The data of a cluster that serves has changed by the time that advice is run.
            case DATABASE, RUNNING_MEMBER, OUT_OF_REACH -> !intent.consent().goesBack();
            case GIVEN -> false;
        };
    }

    /**
     * Returns whether the snapshot that was saved before a restore may be the latest data again. That is only so if the restore was cancelled, or if
     * its node was lost before it finished.
     */
    private boolean hasSurvived(RestoreCandidate data) {
        return inventory.group().stream()
                .anyMatch(seen -> inventory.tag().stream()
                        .anyMatch(tag ->
                                data.version().cluster().filter(tag::names).isPresent()
                                        || tag.restore()
                                                .filter(it -> !intent.consent().giveUpUnreadNodes()
                                                        && !seen.group().mayReturn(it.on()))
                                                .isPresent()));
    }

    /** Returns the rank among data with the same revision. The lowest number wins. */
    private int preference(RestoreCandidate data) {
        return switch (inventory.baseOf(data).kind()) {
            case SNAPSHOT, BEFORE_RESTORE, CHANGES, GIVEN -> data.kind() == Kind.CHANGES ? 1 : 0;
            case DATABASE, RUNNING_MEMBER -> inventory.hasLogTail(data) ? -1 : 2;
            case OUT_OF_REACH -> 3;
            case UNDESCRIBED -> 4;
            case SUSPECT -> 5;
        };
    }

    /** Sorts the newer data first. The group's tag orders the clusters that it knows, and the time of their last data orders the others. */
    private int compare(DataStateVersion one, DataStateVersion other) {
        if (one.cluster().isPresent()
                && one.cluster().equals(other.cluster())
                && lastSeen.containsKey(clusterOf(one))) {
            return Long.compare(other.revision(), one.revision());
        }
        return Comparator.<DataStateVersion>comparingInt(it -> it.successorsIn(inventory.tag()))
                .thenComparing(this::lastSeen, Comparator.reverseOrder())
                .thenComparing(it -> clusterOf(it).toString())
                .thenComparing(
                        it -> it.cluster()
                                .map(inventory.histories()::earlierThan)
                                .orElse(0),
                        Comparator.reverseOrder())
                .thenComparing(DataStateVersion::revision, Comparator.reverseOrder())
                .compare(one, other);
    }

    private Instant lastSeen(DataStateVersion data) {
        return data.cluster().isEmpty() ? data.at() : lastSeen.getOrDefault(clusterOf(data), data.at());
    }

    private Optional<ClusterId> clusterOf(DataStateVersion data) {
        return data.cluster().map(inventory.histories()::clusterOf);
    }

    /**
     * Returns whether this is a node's data without any write, and nothing proves that the group's cluster is empty. Only a member that has served is
     * such proof: one that joins has an empty database until it receives the cluster's. And in a group without a tag, a new node can start a cluster
     * that has replaced nothing.
     */
    private boolean isUnused(RestoreCandidate data) {
        boolean provesEmptyCluster =
                data.kind() == Kind.RUNNING_MEMBER && data.version().isKnownTo(inventory.tag());
        return !data.isStored() && data.version().revision() <= 1 && !provesEmptyCluster;
    }
}
