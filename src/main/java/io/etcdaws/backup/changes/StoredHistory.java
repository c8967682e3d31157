package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.RecordedRevisions;
import io.etcdaws.backup.rules.Restorable;
import io.etcdaws.backup.rules.SnapshotPoint;
import io.etcdaws.backup.snapshot.ChangeFiles;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the store had of one cluster when it was last read. It does not change once it is built. */
public final class StoredHistory {
    public static final StoredHistory NONE = new StoredHistory(Map.of(), new RecordedRevisions());

    private final Map<SnapshotId, SnapshotPoint> points;
    private final RecordedRevisions recorded;

    private StoredHistory(Map<SnapshotId, SnapshotPoint> points, RecordedRevisions recorded) {
        this.points = points;
        this.recorded = recorded;
    }

    /** Reads only what follows a snapshot, so the number of requests does not grow with the retention. Blocks. */
    public static StoredHistory since(SnapshotPoint snapshot, Snapshots snapshots) throws IOException {
        RecordedRevisions later = new RecordedRevisions();
        snapshots.changesOf(snapshot.id().cluster()).visitAfter(snapshot.revision(), file -> {
            later.add(file);
            return true;
        });
        return new StoredHistory(Map.of(snapshot.id(), snapshot), later);
    }

    /** Reads only the descriptions and the names of files that are new. Blocks. */
    public StoredHistory update(Snapshots snapshots, ClusterId cluster) throws IOException {
        Map<SnapshotId, SnapshotPoint> listed = new HashMap<>();
        List<SnapshotId> unknown = new ArrayList<>();
        snapshots
                .unmarked()
                .filter(id -> id.cluster().equals(cluster))
                .forEach(id -> Optional.ofNullable(points.get(id))
                        .ifPresentOrElse(point -> listed.put(id, point), () -> unknown.add(id)));
        snapshots.visitReadable(unknown, snapshot -> {
            if (!snapshot.isSuspect()) {
                listed.put(snapshot.id(), snapshot.point());
            }
        });
        RecordedRevisions more = recorded.copy();
        ChangeFiles files = snapshots.changesOf(cluster);
        ChangeFiles.Listing listing = recorded.isEmpty() ? files::visitAfter : files::visitRecentAfter;
        listing.visitAfter(recorded.last(), file -> {
            more.add(file);
            return true;
        });
        return new StoredHistory(listed, more);
    }

    /** How many files of changes it has read. */
    public long files() {
        return recorded.files();
    }

    /** Makes the next update read all names, and so notice files that were deleted. */
    public StoredHistory withoutFiles() {
        return new StoredHistory(points, new RecordedRevisions());
    }

    /** With the files that a recorder has reported since, the oldest first. */
    public Restorable restorable(List<ChangeFile> reported) {
        long ofSnapshot = points.values().stream()
                .mapToLong(SnapshotPoint::revision)
                .max()
                .orElse(0);
        RecordedRevisions all = recorded.copy();
        reported.forEach(file -> all.addReported(file, ofSnapshot));
        return Restorable.of(List.copyOf(points.values()), all);
    }
}
