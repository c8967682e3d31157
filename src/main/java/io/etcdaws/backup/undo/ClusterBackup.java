package io.etcdaws.backup.undo;

import io.etcdaws.backup.changes.RevisionFinder;
import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.snapshot.ChangeFiles;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Evidence;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.client.ChangeSource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The snapshots and the recorded changes of one cluster. */
public record ClusterBackup(Snapshots all, ClusterId cluster) {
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

    /** The revision at a time, for an undo. A quorum has confirmed the present one since {@code now}. */
    public long revisionAt(Instant time, Instant now, long present, Duration patience, Consumer<String> progress)
            throws IOException, CommandFailed {
        Optional<ChangeFile> lost = changes()
                .firstAfter(present)
                .filter(it -> Evidence.reached(it.last(), it.at()).contradicts(Evidence.notPassed(present, now)));
        if (lost.isPresent()) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    "etcd is only at revision " + present + ", but the backup has revision "
                            + lost.get().last() + " of " + lost.get().at()
                            + ". So a clock is wrong, or the cluster has lost writes, and its revisions are not those of the backup. To take the whole cluster back, give the same --at to: etcd-aws snapshot restore latest --replace");
        }
        try {
            return finder(now, Optional.of(present))
                    .prove(time, patience, progress)
                    .revision()
                    .orElseThrow();
        } catch (RevisionFinder.Unproven e) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    e.getMessage()
                            + (e.before() == 0
                                    ? ". Note that " + whyNothingEarlier()
                                    : ". To choose another revision, see etcd-aws history"));
        }
    }

    RevisionFinder finder(Instant now, Optional<Long> present) throws IOException {
        return new RevisionFinder(all, snapshots(), now, present.map(it -> new ChangeSource.Confirmed(cluster, it)));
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
