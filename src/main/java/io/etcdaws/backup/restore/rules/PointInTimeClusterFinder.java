package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the clusters that a moment may mean. Each cluster counts its own revisions, and a snapshot does not say how long its cluster
 * served.
 *
 * <p>Limit: a cluster that has left no file in the backup is not known to {@code --revision}. {@code --at} knows it only from the
 * group's tag, which a restore from a URL does not read.
 */
record PointInTimeClusterFinder(RestoreInventory inventory, Comparator<DataStateVersion> newestFirst) {
    /**
     * Returns the clusters that the moment may mean, the likeliest first. The list is empty for the latest data, and for a revision that no cluster
     * can have had.
     */
    List<ClusterId> of(PointInTime point) {
        if (point.leavesClusterOpen()) {
            return withRevision(point.revision().orElseThrow());
        }
        Stream<ClusterId> successors = point.exact() ? Stream.empty() : mayHaveServedAt(point);
        return Stream.concat(point.cluster().stream(), successors).distinct().toList();
    }

    /**
     * Returns the clusters that may have had the revision. The newest cluster that began below it may have reached it unrecorded. An older cluster
     * counts only if it is known to have reached it.
     */
    private List<ClusterId> withRevision(long revision) {
        List<DataStateVersion> known = versions().sorted(newestFirst).toList();
        List<ClusterId> begun = known.stream()
                .filter(it -> it.revision() <= revision || !RevisionBumpRules.isRaised(it.revision()))
                .flatMap(it -> it.cluster().stream())
                .distinct()
                .toList();
        Map<Optional<ClusterId>, DataStateVersion> newest = known.stream()
                .collect(Collectors.toMap(
                        DataStateVersion::cluster,
                        it -> it,
                        (one, other) -> one.revision() >= other.revision() ? one : other));
        Stream<ClusterId> reached = begun.stream()
                .filter(cluster -> cluster.equals(begun.getFirst())
                        || Objects.requireNonNull(newest.get(Optional.of(cluster)))
                                        .revision()
                                >= revision);
        Optional<DataStateVersion> likeliest = begun.stream().findFirst().map(it -> newest.get(Optional.of(it)));
        Stream<ClusterId> unknown = inventory
                .all(InventoryEntry.Hidden.class)
                .filter(hidden -> !newest.containsKey(Optional.of(hidden.cluster())))
                .filter(hidden -> likeliest
                        .filter(it -> hidden.mayBeLaterThan(it, inventory.tag()))
                        .isPresent())
                .map(InventoryEntry.Hidden::cluster);
        return Stream.concat(reached, unknown).distinct().toList();
    }

    /** Returns the clusters that may have followed the last snapshot before the requested time. It applies if that snapshot stands in for the time. */
    private Stream<ClusterId> mayHaveServedAt(PointInTime point) {
        ClusterId cluster = point.cluster().orElseThrow();
        Instant time = point.time().orElseThrow();
        DataStateVersion last = snapshots()
                .filter(it -> it.isOf(cluster))
                .max(Comparator.comparing(DataStateVersion::at))
                .orElseThrow();
        if (!last.at().isBefore(time)) {
            return Stream.empty();
        }
        Optional<ClusterTag> tag = inventory.tag();
        Stream<DataStateVersion> saved = snapshots().filter(it -> it.at().isAfter(last.at()));
        // The clock of a recorder may be behind, so only the tag shows that its cluster was earlier.
        Stream<DataStateVersion> onlyRecorded = inventory
                .withoutData()
                .filter(it ->
                        snapshots().noneMatch(snapshot -> snapshot.cluster().equals(it.cluster())))
                .filter(it -> !it.isKnownTo(tag) || it.isNewerThan(last, tag));
        Stream<ClusterId> hidden = inventory
                .all(InventoryEntry.Hidden.class)
                .filter(it -> it.mayBeLaterThan(last, tag))
                .map(InventoryEntry.Hidden::cluster);
        Stream<ClusterId> tagged = tag.filter(it -> it.hasId() && !it.forming()).stream()
                .map(it -> ClusterId.parseHex(it.cluster()))
                .filter(it -> snapshots().noneMatch(snapshot -> snapshot.isOf(it)));
        return Stream.of(Stream.concat(saved, onlyRecorded).flatMap(it -> it.cluster().stream()), hidden, tagged)
                .flatMap(it -> it);
    }

    private Stream<DataStateVersion> snapshots() {
        return inventory
                .all(RestoreCandidate.class)
                .filter(RestoreCandidate::isStored)
                .map(RestoreCandidate::version);
    }

    /** Returns the known revisions of all clusters. A node's data that has never had a write is left out, because nobody could mean its cluster. */
    private Stream<DataStateVersion> versions() {
        return Stream.concat(
                inventory
                        .candidates()
                        .filter(it -> it.isStored() || it.version().revision() > 1)
                        .map(RestoreCandidate::version),
                inventory.withoutData());
    }
}
