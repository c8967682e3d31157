package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ChangeRetention;
import io.etcdaws.backup.rules.RecordedRevisions;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the store had of one cluster when it was last read. It does not change once it is built. */
public final class StoredChangeListing {
    public static final StoredChangeListing NONE = new StoredChangeListing(Map.of(), new RecordedRevisions(), 0);

    private final Map<SnapshotId, SnapshotPosition> points;
    private final RecordedRevisions recorded;

    /** The files up to this revision were pruned. S3 is slow to pass their delete markers, so no listing begins before it. */
    private final long prunedUpTo;

    private StoredChangeListing(Map<SnapshotId, SnapshotPosition> points, RecordedRevisions recorded, long prunedUpTo) {
        this.prunedUpTo = prunedUpTo;
        this.points = points;
        this.recorded = recorded;
    }

    /** Reads only what follows a snapshot, so the number of requests does not grow with the retention. Blocks. */
    public static StoredChangeListing since(SnapshotPosition snapshot, SnapshotRepository snapshots)
            throws IOException {
        RecordedRevisions later = new RecordedRevisions();
        snapshots.changesOf(snapshot.id().cluster()).visitAfter(snapshot.revision(), file -> {
            later.add(file);
            return true;
        });
        return new StoredChangeListing(Map.of(snapshot.id(), snapshot), later, 0);
    }

    /** Reads only the descriptions and the names of files that are new. Blocks. */
    public StoredChangeListing update(SnapshotRepository snapshots, ClusterId cluster) throws IOException {
        return update(snapshots, cluster, snapshots.listUnmarked());
    }

    /** The same for a caller that has just listed the unmarked snapshots. */
    public StoredChangeListing update(
            SnapshotRepository snapshots, ClusterId cluster, SnapshotRepository.Listing unmarked) throws IOException {
        Map<SnapshotId, SnapshotPosition> listed = new HashMap<>();
        List<SnapshotId> unknown = new ArrayList<>();
        unmarked.of(cluster)
                .forEach(id -> Optional.ofNullable(points.get(id))
                        .ifPresentOrElse(point -> listed.put(id, point), () -> unknown.add(id)));
        snapshots.visitReadable(unknown, snapshot -> {
            if (!snapshot.isSuspect()) {
                listed.put(snapshot.id(), snapshot.point());
            }
        });
        RecordedRevisions more = recorded.copy();
        ChangeFileDirectory files = snapshots.changesOf(cluster);
        ChangeFileDirectory.Listing listing = recorded.isEmpty() ? files::visitAfter : files::visitRecentAfter;
        listing.visitAfter(Math.max(prunedUpTo, recorded.last()), file -> {
            more.add(file);
            return true;
        });
        return new StoredChangeListing(listed, more, prunedUpTo);
    }

    /** How many files of changes it has read. */
    public long files() {
        return recorded.files();
    }

    /** Makes the next update read all names, and so notice files that were deleted, or put back within the retention. */
    public StoredChangeListing withoutFiles(ClusterId cluster, Optional<Duration> retention, Instant now) {
        long expired = retention
                .map(it -> ChangeRetention.of(cluster, List.copyOf(points.values()), it, now)
                        .neededAfter())
                .orElse(0L);
        return new StoredChangeListing(points, new RecordedRevisions(), Math.min(expired, recorded.first() - 1));
    }

    /** With the files that a recorder has reported since, the oldest first. */
    public RestorableRanges restorable(List<ChangeFileName> reported) {
        long ofSnapshot = points.values().stream()
                .mapToLong(SnapshotPosition::revision)
                .max()
                .orElse(0);
        RecordedRevisions all = recorded.copy();
        reported.forEach(file -> all.addReported(file, ofSnapshot));
        return RestorableRanges.of(List.copyOf(points.values()), all);
    }
}
