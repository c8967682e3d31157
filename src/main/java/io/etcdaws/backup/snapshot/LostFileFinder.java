package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.restore.rules.FileDeletionSeries;
import io.etcdaws.backup.restore.rules.LostBackupFiles;
import io.etcdaws.backup.restore.rules.LostBackupFiles.State;
import io.etcdaws.backup.restore.rules.LostSnapshotDetector;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.S3ObjectVersion;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds files of a group's backup that somebody has deleted or changed, and that the bucket still has as versions. It reads the newest
 * snapshots and the changes that follow them, so its work does not grow with the age of the bucket.
 */
final class LostFileFinder {
    private static final Instant NOW = Instant.MAX;

    private final GroupBackupLocation group;
    private final S3Versions versions;
    private final List<SnapshotFileVersions> clusters = new ArrayList<>();
    private final List<S3ObjectVersion> snapshotFiles = new ArrayList<>();

    /** The newest first. */
    private final List<S3ObjectVersion> descriptions;

    private final Map<S3ObjectVersion, Optional<Snapshot>> read = new HashMap<>();
    private final Map<Instant, State> states = new HashMap<>();

    LostFileFinder(GroupBackupLocation group, S3Versions versions) throws IOException {
        this.group = group;
        this.versions = versions;
        for (String directory : versions.directories(group.directory())) {
            Optional<ClusterId> id = SnapshotId.clusterOf(directory).filter(group::has);
            if (id.isPresent()) {
                SnapshotFileVersions cluster = new SnapshotFileVersions(group, versions, id.get());
                List<S3ObjectVersion> files = cluster.newest();
                if (!isDeletedNeighbor(id.get(), files)) {
                    clusters.add(cluster);
                    snapshotFiles.addAll(files);
                }
            }
        }
        this.descriptions = descriptionsIn(snapshotFiles);
    }

    private static List<S3ObjectVersion> descriptionsIn(List<S3ObjectVersion> files) {
        return files.stream()
                .filter(SnapshotFileVersions::isDescription)
                .sorted(Comparator.comparing(S3ObjectVersion::written)
                        .thenComparing(S3ObjectVersion::name)
                        .reversed())
                .toList();
    }

    /** The group's filter reads only present descriptions, and takes a cluster without any for an own one. */
    private boolean isDeletedNeighbor(ClusterId cluster, List<S3ObjectVersion> files) throws IOException {
        Optional<ForeignClusterFilter> filter =
                group.filter().filter(it -> it.owner().keyOf(cluster).isEmpty());
        List<S3ObjectVersion> described = descriptionsIn(files);
        return filter.isPresent()
                && described.stream().allMatch(it -> it.ended().isPresent())
                && keyOf(cluster, described)
                        .filter(key -> !key.equals(filter.get().ownKey()))
                        .isPresent();
    }

    /** Whether the group has had several clusters, and one of them has this {@code group.cluster-tag}. */
    boolean sharesWithClusterOf(String key) throws IOException {
        for (SnapshotFileVersions files : clusters) {
            if (clusters.size() > 1 && keyOf(files.cluster(), descriptions).equals(Optional.of(key))) {
                return true;
            }
        }
        return false;
    }

    private Optional<String> keyOf(ClusterId cluster, List<S3ObjectVersion> newestFirst) throws IOException {
        return firstIn(newestFirst, it -> idOf(it).cluster().equals(cluster))
                .flatMap(it -> it.provenance().clusterTag());
    }

    /** Whether the group has ever had a file of a snapshot. */
    boolean hasSnapshots() {
        return !snapshotFiles.isEmpty();
    }

    /** Empty if files were only pruned, or uploaded again unchanged. The changes after the newest snapshot are never pruned. */
    Optional<LostBackupFiles> find() throws IOException {
        Optional<Snapshot> newest = newest(_ -> true);
        ChangeFileVersions.Fate changes =
                newest.isPresent() ? changesAfter(newest.get()).writtenBefore(NOW) : ChangeFileVersions.Fate.NO_FILES;
        List<State> beforeLosses = new ArrayList<>();
        Optional<Instant> ofSnapshots = LostSnapshotDetector.began(
                snapshotFiles,
                descriptions.stream().map(S3ObjectVersion::written).toList());
        if (ofSnapshots.isPresent()) {
            beforeLosses.add(stateAt(lastIntact(ofSnapshots.get())));
        }
        if (changes.firstEnd().isPresent()) {
            beforeLosses.add(stateAt(changes.firstEnd().get()));
        }
        Optional<State> furthest = State.furthest(beforeLosses);
        if (furthest.isEmpty()) {
            return Optional.empty();
        }
        Optional<DataStateVersion> lostSnapshot = newest.filter(this::isLost).map(Snapshot::version);
        return Optional.of(new LostBackupFiles(
                group.toString(),
                stateAt(incidentBegan(furthest.get().time(), beforeLosses)),
                furthest.get(),
                stateAt(NOW).reach(),
                changes.lastLost().or(() -> lostSnapshot),
                changes.last().or(() -> newest.map(Snapshot::version))));
    }

    /** The changes after the newest snapshot of a time may have been lost before it. */
    private Instant lastIntact(Instant time) throws IOException {
        Optional<Snapshot> base = newestAt(time);
        return base.isEmpty()
                ? time
                : changesAfter(base.get())
                        .writtenBefore(time)
                        .firstEnd()
                        .filter(time::isAfter)
                        .orElse(time);
    }

    /** Older files of any cluster may have been deleted before those that show the loss. */
    private Instant incidentBegan(Instant loss, List<State> beforeLosses) throws IOException {
        List<Instant> times = beforeLosses.stream()
                .map(State::time)
                .filter(it -> LostSnapshotDetector.isOneIncident(it, loss))
                .collect(Collectors.toCollection(ArrayList::new));
        for (SnapshotFileVersions cluster : clusters) {
            Optional<Snapshot> last = newest(
                    it -> it.written().isBefore(loss) && idOf(it).cluster().equals(cluster.cluster()));
            if (last.isPresent()) {
                changesAfter(last.get()).deletionsBegan(loss).ifPresent(times::add);
                cluster.deletionsBegan(loss, last.get().id()).ifPresent(times::add);
            }
        }
        // The snapshots that are kept for days lie between pruned ones, where a trace ends.
        Instant traced = Collections.min(times);
        return new FileDeletionSeries(loss, traced, traced)
                .extendedBy(snapshotFiles)
                .began();
    }

    private State stateAt(Instant time) throws IOException {
        State state = states.get(time);
        if (state == null) {
            Optional<Snapshot> base = newestAt(time);
            state = new State(
                    time,
                    base.isEmpty()
                            ? Optional.empty()
                            : Optional.of(changesAfter(base.get()).reachAt(time)));
            states.put(time, state);
        }
        return state;
    }

    private ChangeFileVersions changesAfter(Snapshot snapshot) {
        return new ChangeFileVersions(group, versions, snapshot);
    }

    private boolean isLost(Snapshot snapshot) {
        return descriptions.stream()
                .filter(it -> idOf(it).equals(snapshot.id()))
                .allMatch(it -> it.ended().isPresent());
    }

    private Optional<Snapshot> newestAt(Instant time) throws IOException {
        Set<SnapshotId> withData = snapshotFiles.stream()
                .filter(it -> !SnapshotFileVersions.isDescription(it) && it.existedAt(time))
                .map(this::idOf)
                .collect(Collectors.toSet());
        return newest(it -> it.existedAt(time) && withData.contains(idOf(it)));
    }

    private Optional<Snapshot> newest(Predicate<S3ObjectVersion> counts) throws IOException {
        return firstIn(descriptions, counts);
    }

    /** Skips a description that is damaged. The catalog reports it, unless it was moved away. */
    private Optional<Snapshot> firstIn(List<S3ObjectVersion> files, Predicate<S3ObjectVersion> counts)
            throws IOException {
        for (S3ObjectVersion description : files) {
            Optional<Snapshot> snapshot = counts.test(description) ? read(description) : Optional.empty();
            if (snapshot.isPresent()) {
                return snapshot;
            }
        }
        return Optional.empty();
    }

    private Optional<Snapshot> read(S3ObjectVersion description) throws IOException {
        if (!read.containsKey(description)) {
            byte[] content = versions.read(description, SnapshotRepository.LARGEST_DESCRIPTION_BYTES);
            read.put(description, parse(idOf(description), new String(content, StandardCharsets.UTF_8)));
        }
        return Objects.requireNonNull(read.get(description));
    }

    private static Optional<Snapshot> parse(SnapshotId id, String description) {
        try {
            return Optional.of(Snapshot.parse(id, description));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private SnapshotId idOf(S3ObjectVersion file) {
        return SnapshotFileVersions.idOf(group, file).orElseThrow();
    }
}
