package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.FailedDrill;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads and writes the files {@code GROUP/CLUSTER/suspect-TIME.txt}, each of which marks a snapshot as suspect. A description
 * cannot be changed later, and earlier versions would take a file {@code TIME.suspect} for a snapshot in an unknown format.
 */
public record SuspectSnapshotMarkers(SnapshotStore store, String prefix) {
    private static final Pattern NAME = Pattern.compile("([^/]+/)suspect-([^/]+)\\.txt");

    static String nameOf(SnapshotId id) {
        return id.toString().replace("/", "/suspect-") + ".txt";
    }

    Set<SnapshotId> in(List<String> names) {
        return names.stream()
                .map(name -> NAME.matcher(name.substring(prefix.length())))
                .filter(Matcher::matches)
                .flatMap(name -> SnapshotId.parse(name.group(1) + name.group(2)).stream())
                .collect(Collectors.toSet());
    }

    boolean has(SnapshotId id) throws IOException {
        return !store.list(prefix + nameOf(id)).isEmpty();
    }

    /** Returns why the snapshot with this file in a cluster's directory is suspect, or empty if it is not suspect or the file is no snapshot. */
    public static Optional<String> whySuspect(SnapshotStore cluster, String file) throws IOException {
        String time = file.replace(SnapshotRepository.DATA, "");
        if (SnapshotId.parse("1/" + time).isEmpty()) {
            return Optional.empty();
        }
        return DrillNotes.failureIn(cluster, time)
                .filter(FailedDrill::refutes)
                .map(FailedDrill::toString)
                .or(
                        cluster.has("suspect-" + time + ".txt")
                                ? () -> Optional.of(SnapshotProvenance.WHY_SUSPECT)
                                : Optional::empty);
    }

    /** Marks and returns the snapshots that a member has saved since it last agreed with the others. {@code agreedAt} is a time of the store's clock. */
    public static List<SnapshotId> markSuspect(
            SnapshotRepository snapshots, Identity differing, Optional<Instant> agreedAt) throws IOException {
        SnapshotCatalog catalog = snapshots.catalog();
        ClusterId history = catalog.histories().presentOf(differing.cluster());
        List<Snapshot> own = catalog.readable().stream()
                .filter(it -> it.id().cluster().equals(history))
                .filter(it -> it.provenance().member().equals(Optional.of(differing.member())))
                .toList();
        List<SnapshotProvenance> all = own.stream().map(Snapshot::provenance).toList();
        List<SnapshotId> suspect = own.stream()
                .filter(it -> !it.isSuspect()
                        && !it.takenAt().isBefore(it.provenance().suspectFrom(agreedAt, all)))
                .map(Snapshot::id)
                .toList();
        for (SnapshotId id : suspect) {
            snapshots
                    .group()
                    .store()
                    .writeText(
                            snapshots.group().directory() + nameOf(id),
                            id + " is suspect, because " + SnapshotProvenance.WHY_SUSPECT + "\n");
        }
        return suspect;
    }
}
