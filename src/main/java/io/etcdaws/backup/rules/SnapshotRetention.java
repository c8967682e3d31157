package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the snapshots that docs/backup/backups.md does not keep. Time is counted back from the newest one, so nothing expires while no new ones are saved. */
public final class SnapshotRetention {
    private static final int ALWAYS_KEPT = 3;
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration WEEK = Duration.ofDays(7);

    /** Until a later cluster has saved snapshots for this long, it may be an accident. Below four weeks, so that one of them is that old. */
    private static final Duration UNTIL_REPLACED = WEEK.multipliedBy(3);

    /** 1970 began on a Thursday; weeks begin on Monday. */
    private static final Duration MONDAY_TO_EPOCH = Duration.ofDays(3);

    private SnapshotRetention() {}

    /**
     * The snapshots to delete. Only readable ones count as backups. One from the future, of a node whose clock was ahead, does not make
     * all others old.
     *
     * @param readable with their revisions
     * @param withData those that have a file with data, with or without a description
     * @param alwaysKept those that have a name, or a file that this version cannot read. They are never deleted
     */
    public static Set<SnapshotId> unneeded(
            Map<SnapshotId, Long> readable, List<SnapshotId> withData, List<SnapshotId> alwaysKept, Instant now) {
        List<SnapshotId> past =
                readable.keySet().stream().filter(id -> !id.at().isAfter(now)).toList();
        List<SnapshotId> incomplete =
                withData.stream().filter(id -> !readable.containsKey(id)).toList();
        Set<SnapshotId> unneeded = new HashSet<>(expired(past));
        unneeded.addAll(abandoned(incomplete, past));
        alwaysKept.forEach(unneeded::remove);
        unneeded.removeAll(highestRevisions(readable));
        return unneeded;
    }

    /** Of each cluster. A member that was cut off may save later snapshots of older data. */
    private static Collection<SnapshotId> highestRevisions(Map<SnapshotId, Long> revisions) {
        return revisions.entrySet().stream()
                .sorted(Map.Entry.<SnapshotId, Long>comparingByValue()
                        .thenComparing(it -> it.getKey().at()))
                .collect(Collectors.toMap(it -> it.getKey().cluster(), Map.Entry::getKey, (_, higher) -> higher))
                .values();
    }

    /** The expired snapshots, of all that a group has. */
    static Set<SnapshotId> expired(Collection<SnapshotId> all) {
        Set<SnapshotId> expired = new HashSet<>(all);
        Map<ClusterId, List<SnapshotId>> byCluster = all.stream().collect(Collectors.groupingBy(SnapshotId::cluster));
        byCluster.values().forEach(ofCluster -> expired.removeAll(kept(ofCluster, countedFrom(ofCluster, all))));
        return expired;
    }

    /** A cluster's own newest snapshot, or the group's once the cluster is replaced for good. */
    static Instant countedFrom(List<SnapshotId> ofCluster, Collection<SnapshotId> all) {
        Instant own = newest(ofCluster);
        Instant ofGroup = newest(all);
        boolean replaced = all.stream()
                .map(SnapshotId::at)
                .anyMatch(later ->
                        later.isAfter(own) && !later.plus(UNTIL_REPLACED).isAfter(ofGroup));
        return replaced ? ofGroup : own;
    }

    private static Instant newest(Collection<SnapshotId> snapshots) {
        return snapshots.stream().map(SnapshotId::at).max(Instant::compareTo).orElseThrow();
    }

    /**
     * The abandoned snapshots: their node stopped before it wrote the description, and cannot still be working on them.
     *
     * @param complete the snapshots that have a description
     */
    static List<SnapshotId> abandoned(Collection<SnapshotId> incomplete, Collection<SnapshotId> complete) {
        return incomplete.stream()
                .filter(data -> complete.stream()
                        .anyMatch(later -> later.at().isAfter(data.at().plus(DAY))))
                .toList();
    }

    private static Set<SnapshotId> kept(List<SnapshotId> ofCluster, Instant newest) {
        List<SnapshotId> newestFirst = ofCluster.stream()
                .sorted(Comparator.comparing(SnapshotId::at).reversed())
                .toList();
        Set<SnapshotId> kept = new HashSet<>();
        Set<Long> days = new HashSet<>();
        Set<Long> weeks = new HashSet<>();
        for (SnapshotId snapshot : newestFirst) {
            Duration age = Duration.between(snapshot.at(), newest);
            Duration time = Duration.ofSeconds(snapshot.at().getEpochSecond());
            boolean lastOfDay = days.add(time.dividedBy(DAY));
            boolean lastOfWeek = weeks.add(time.plus(MONDAY_TO_EPOCH).dividedBy(WEEK));
            if (kept.size() < ALWAYS_KEPT
                    || age.compareTo(DAY) <= 0
                    || (lastOfDay && age.compareTo(WEEK) <= 0)
                    || (lastOfWeek && age.compareTo(WEEK.multipliedBy(4)) <= 0)) {
                kept.add(snapshot);
            }
        }
        return kept;
    }
}
