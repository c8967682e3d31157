package io.etcdaws.backup.rules;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says which histories the clusters of a backup have had. A cluster that has lost writes, for example because its volumes were rolled back, uses
 * their revisions again. It then abandons its history, and the backup goes on in a new one.
 *
 * <p>The backup treats each history like a cluster of its own, so the ids in the store and in each {@link DataStateVersion} are those of
 * histories. A cluster's first history has the cluster's id. Members and the group's tag only know that id.
 *
 * @param abandoned says when each history was abandoned, by the store's clock
 */
public record BackupHistories(Map<ClusterId, Instant> abandoned) {
    public static final BackupHistories NONE = new BackupHistories(Map.of());

    /** Part of the stored format. With it, the ids repeat only after 2^64 histories, and do not look alike. */
    private static final long ID_FACTOR = 6_364_136_223_846_793_005L;

    public BackupHistories {
        abandoned = Map.copyOf(abandoned);
    }

    /** Each mark has the id and the time of an abandoned history. If several nodes have written one, the first counts. */
    public static BackupHistories of(Stream<SnapshotId> marks) {
        Map<ClusterId, Instant> times = new HashMap<>();
        marks.forEach(
                mark -> times.merge(mark.cluster(), mark.at(), (one, other) -> one.isBefore(other) ? one : other));
        return new BackupHistories(times);
    }

    /** The id is computed, so that two nodes begin the same history without a lock. */
    public static ClusterId successorOf(ClusterId history) {
        return new ClusterId(history.value() * ID_FACTOR + 1);
    }

    /**
     * Returns whether a cluster is behind its backup. A member that lags cannot show that, because it answers a read through a quorum only after
     * it has caught up. A damaged member can, so a majority must agree.
     *
     * @param confirmed holds the answers of the voters to such reads, which began after {@code saved} was found in the store
     */
    public static boolean isBehind(long saved, List<Long> confirmed, int voters) {
        return confirmed.stream().filter(it -> it < saved).count() >= ClusterView.quorumOf(voters);
    }

    public boolean isAbandoned(ClusterId history) {
        return abandoned.containsKey(history);
    }

    /** Returns the history that a cluster's backup goes to now. */
    public ClusterId presentOf(ClusterId cluster) {
        return at(cluster, Instant.MAX);
    }

    /** Returns the history that the cluster of this history had at a time. */
    public ClusterId at(ClusterId history, Instant time) {
        ClusterId found = clusterOf(history);
        while (abandoned.containsKey(found) && !time.isBefore(abandoned.get(found))) {
            found = successorOf(found);
        }
        return found;
    }

    /** Returns the id that etcd reports for the cluster of this history. */
    public ClusterId clusterOf(ClusterId history) {
        return predecessorOf(history).map(this::clusterOf).orElse(history);
    }

    public Optional<ClusterId> predecessorOf(ClusterId history) {
        return abandoned.keySet().stream()
                .filter(it -> successorOf(it).equals(history))
                .findAny();
    }

    /** Returns when a history began, or empty for the first one of its cluster. */
    public Optional<Instant> beginOf(ClusterId history) {
        return predecessorOf(history).map(abandoned::get);
    }

    /** Returns how many histories of its cluster came before this one. */
    public int earlierThan(ClusterId history) {
        return predecessorOf(history).map(it -> earlierThan(it) + 1).orElse(0);
    }

    /** Returns the same state in the history of its time. This is how the data of a node, or a sign of life, is compared with the backup. */
    public DataStateVersion placed(DataStateVersion state) {
        return new DataStateVersion(state.cluster().map(it -> at(it, state.at())), state.revision(), state.at());
    }

    /** Returns the same state with the id that etcd reports. */
    public DataStateVersion ofCluster(DataStateVersion state) {
        return new DataStateVersion(state.cluster().map(this::clusterOf), state.revision(), state.at());
    }

    /** Returns whether a file was saved in a history that had been abandoned by then, as releases up to 0.9.0 do. */
    public boolean isMisplaced(DataStateVersion file) {
        return file.cluster()
                .map(abandoned::get)
                .filter(end -> !file.at().isBefore(end))
                .isPresent();
    }

    /** Returns the group's tag as if each new history had replaced its predecessor by a restore. The result only serves to order the data. */
    public ClusterTag inTag(ClusterTag tag) {
        if (abandoned.isEmpty()) {
            return tag;
        }
        List<String> latestFirst = Stream.concat(Stream.of(tag.cluster()), tag.replaced().stream())
                .flatMap(this::latestFirst)
                .toList();
        return new ClusterTag(
                latestFirst.getFirst(),
                latestFirst.subList(1, latestFirst.size()),
                tag.forming(),
                tag.restore(),
                tag.recovery());
    }

    private Stream<String> latestFirst(String cluster) {
        List<String> ids = new ArrayList<>(List.of(cluster));
        Optional<ClusterId> history = abandoned.keySet().stream()
                .filter(it -> it.toString().equals(cluster))
                .findAny();
        while (history.filter(this::isAbandoned).isPresent()) {
            history = history.map(BackupHistories::successorOf);
            ids.add(0, history.orElseThrow().toString());
        }
        return ids.stream();
    }

    /** Says what became of a history, as a sentence that begins in lower case. The result is empty unless it was abandoned. */
    public Optional<String> describeEnd(ClusterId history) {
        return Optional.ofNullable(abandoned.get(history))
                .map(end -> "history " + history + " was abandoned at " + end
                        + ", because its cluster had lost writes. The backup goes on as " + successorOf(history));
    }
}
