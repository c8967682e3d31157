package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.S3ObjectVersion;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists the versions of the descriptions and the data of one cluster's snapshots, without reading all that were ever pruned. */
record SnapshotFileVersions(GroupBackupLocation group, S3Versions versions, ClusterId cluster) {
    /** The usual settings leave 1,350 in two weeks. The heaviest writes need 17 hours for this many. */
    private static final int ENOUGH = 2000;

    private static final int MOST_IN_A_STEP = 900;
    private static final long FIRST_STEP_SECONDS = Duration.ofHours(4).toSeconds();

    /** Sorts after each time. */
    private static final String END = ":";

    /**
     * All of them, or else enough of the newest. A store lists only forward, so this steps back from the present, and repeats a step that was
     * too long. A wrong clock only costs requests.
     */
    List<S3ObjectVersion> newest() throws IOException {
        List<S3ObjectVersion> oldest = between("", END, ENOUGH);
        if (oldest.size() < ENOUGH) {
            return versions.originals(oldest);
        }
        long beginning = idOf(group, oldest.getFirst()).orElseThrow().at().getEpochSecond();
        List<S3ObjectVersion> found = new ArrayList<>();
        long position = Threads.wallClock().getEpochSecond();
        String until = END;
        long step = FIRST_STEP_SECONDS;
        boolean mayGrow = true;
        while (found.size() < ENOUGH && position >= beginning) {
            String from = nameAt(position - step);
            List<S3ObjectVersion> files = between(from, until, step > 1 ? MOST_IN_A_STEP : Integer.MAX_VALUE);
            if (files.size() >= MOST_IN_A_STEP && step > 1) {
                step /= 2;
                mayGrow = false;
            } else {
                found.addAll(0, files);
                position -= step;
                until = from;
                step = mayGrow && files.size() < MOST_IN_A_STEP / 2 ? 2 * step : step;
                mayGrow = true;
            }
        }
        return versions.originals(found);
    }

    private List<S3ObjectVersion> between(String from, String until, int most) throws IOException {
        List<S3ObjectVersion> files = new ArrayList<>();
        String end = directory() + until;
        versions.visit(directory(), from, it -> {
            boolean isInside = it.name().compareTo(end) < 0;
            if (isInside && isOfSnapshot(it)) {
                files.add(it);
            }
            return isInside && files.size() < most;
        });
        return files;
    }

    /** When the series of deletions began that has hit a snapshot and those before it. */
    Optional<Instant> deletionsBegan(Instant loss, SnapshotId snapshot) throws IOException {
        return new DeletionSeriesTracer(versions, directory(), this::nameAt, this::isOfSnapshot)
                .began(loss, snapshot.at().getEpochSecond(), FIRST_STEP_SECONDS);
    }

    private String directory() {
        return group.directory() + cluster + "/";
    }

    private String nameAt(long second) {
        String id = new SnapshotId(cluster, Instant.ofEpochSecond(second)).toString();
        return id.substring(id.indexOf('/') + 1);
    }

    private boolean isOfSnapshot(S3ObjectVersion file) {
        return idOf(group, file).isPresent()
                && (isDescription(file) || file.name().endsWith(SnapshotRepository.DATA));
    }

    static boolean isDescription(S3ObjectVersion file) {
        return file.name().endsWith(SnapshotRepository.DESCRIPTION);
    }

    static Optional<SnapshotId> idOf(GroupBackupLocation group, S3ObjectVersion file) {
        return SnapshotId.parse(
                file.name().substring(group.directory().length()).split("\\.", 2)[0]);
    }
}
