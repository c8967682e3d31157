package io.etcdaws.undo;

import io.etcdaws.model.ClusterId;
import io.etcdaws.snapshot.ChangeFiles;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.util.List;

/** The snapshots and the recorded changes of one cluster. */
public record Backup(Snapshots all, ClusterId cluster) {
    public static final String NO_LOCATION = "etcd-aws.snapshot.location is not set (ETCD_AWS_SNAPSHOT_LOCATION)";

    ChangeFiles changes() {
        return all.changesOf(cluster);
    }

    /** Those that can be read and are not suspect, the newest first. */
    List<Snapshot> snapshots() throws IOException {
        return all.catalog().readable().stream()
                .filter(it -> it.id().cluster().equals(cluster) && !it.isSuspect())
                .toList();
    }

    /** Explains that a moment is before all that the backup has. */
    String whyNothingEarlier() throws IOException {
        List<Snapshot> own = snapshots();
        String begins = own.isEmpty()
                ? all + " has no snapshot of cluster " + cluster
                : "the oldest snapshot of cluster " + cluster + " has revision "
                        + own.get(own.size() - 1).revision() + ", of "
                        + own.get(own.size() - 1).takenAt();
        return begins
                + all.list().stream()
                        .filter(id -> !id.cluster().equals(cluster))
                        .findFirst()
                        .map(
                                id -> ". Before it, the group had cluster " + id.cluster()
                                        + ", and undo cannot go back behind a restore. To take the whole"
                                        + " cluster back, give the same --at or --revision to: etcd-aws snapshot restore latest --replace")
                        .orElse("");
    }
}
