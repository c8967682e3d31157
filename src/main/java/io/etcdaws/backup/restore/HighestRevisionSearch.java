package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.RevisionBumpRules;
import io.etcdaws.backup.snapshot.SignOfLifeFiles;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds revisions that the choice of data has not seen, but that a restored cluster must begin above. It reads the present backup, because
 * {@code --as-of} can hide a whole cluster.
 */
final class HighestRevisionSearch {
    private final Instant now;
    private final Set<ClusterId> clusters = new HashSet<>();
    private long highest;

    HighestRevisionSearch(long known, Instant now) {
        this.highest = known;
        this.now = now;
    }

    /** After a failure, it has what was found until then. */
    long highest() {
        return highest;
    }

    /** Returns the clusters whose revisions are not above {@link #highest}, or above the usual first revision. */
    Stream<ClusterId> clusters() {
        return clusters.stream();
    }

    void read(SnapshotRepository backup) throws IOException {
        List<SnapshotId> newestFirst = backup.list();
        for (ClusterId cluster :
                newestFirst.stream().map(SnapshotId::cluster).distinct().toList()) {
            backup.newest(newestFirst.stream().filter(id -> id.cluster().equals(cluster)), Instant.MAX)
                    .readable()
                    .ifPresent(snapshot -> note(cluster, snapshot.revision()));
        }
        for (ClusterId cluster : backup.recordedClusters()) {
            // Lower revisions change nothing, so this listing is usually empty.
            backup.changesOf(cluster)
                    .lastAfter(RevisionBumpRules.of(now, highest) - 1, _ -> true)
                    .ifPresent(file -> note(cluster, file.last()));
            if (!clusters.contains(cluster)) {
                backup.changesOf(cluster).first().ifPresent(file -> note(cluster, file.last()));
            }
        }
        // A cluster can be lost before its first snapshot.
        Instant lastSaved =
                newestFirst.isEmpty() ? Instant.EPOCH : newestFirst.getFirst().at();
        new SignOfLifeFiles(backup.group(), Duration.ZERO)
                .listSince(lastSaved)
                .forEach(sign -> note(sign.cluster(), sign.revision()));
    }

    private void note(ClusterId cluster, long revision) {
        clusters.add(cluster);
        highest = Math.max(highest, revision);
    }
}
