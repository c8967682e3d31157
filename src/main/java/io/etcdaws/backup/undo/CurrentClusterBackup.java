package io.etcdaws.backup.undo;

import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.changes.RevisionAtTimeFinder;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.TimeProof;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.RevisionTimeEvidence;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of a backup that {@code history} and {@code undo} read: the present history of a cluster. */
public final class CurrentClusterBackup {
    public static final String NO_LOCATION = "etcd-aws.snapshot.location is not set (ETCD_AWS_SNAPSHOT_LOCATION)";

    private final BackupReader all;
    private final ClusterId cluster;
    private @Nullable BackupHistories histories;

    /** Reads nothing yet, because an undo from etcd's own history must work while the store fails. */
    public CurrentClusterBackup(BackupReader all, ClusterId cluster) {
        this.all = all;
        this.cluster = cluster;
    }

    public BackupReader all() {
        return all;
    }

    private BackupHistories histories() throws IOException {
        if (histories == null) {
            histories = all.files().historiesOf(cluster);
        }
        return histories;
    }

    public ClusterId history() throws IOException {
        return histories().presentOf(cluster);
    }

    public ChangeFileDirectory changes() throws IOException {
        return all.changesOf(history());
    }

    /** Names what has ended an earlier history. */
    String endOf(ClusterId earlier) throws IOException {
        return histories().isAbandoned(earlier) ? "rollback of the cluster's data" : "restore";
    }

    /** The revision at a time, for an undo. A quorum has confirmed the present one since {@code now}. */
    public TimeProof revisionAt(Instant time, Instant now, long present, Duration patience, Consumer<String> progress)
            throws IOException, CommandFailedException {
        Optional<ChangeFileName> lost = changes()
                .firstAfter(present)
                .filter(it -> RevisionTimeEvidence.reached(it.last(), it.at())
                        .contradicts(RevisionTimeEvidence.notPassed(present, now)));
        if (lost.isPresent()) {
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    "etcd is only at revision " + present + ", but the backup has revision "
                            + lost.get().last() + " of " + lost.get().at()
                            + ". So a clock is wrong, or the cluster has lost writes, and its revisions are not those of the backup",
                    toGoBack(PointInTime.at(time)));
        }
        try {
            return all.finder(history(), now, Optional.of(present))
                    .prove(time, patience, progress)
                    .proof()
                    .orElseThrow();
        } catch (RevisionAtTimeFinder.Unproven e) {
            Optional<ClusterId> earlier = e.before() == 0 ? replacedSince(time) : Optional.empty();
            if (earlier.isPresent()) {
                throw new CommandFailedException(
                        ExitCode.REFUSED,
                        "undo cannot go back behind a " + endOf(earlier.get()) + ". Cluster " + history()
                                + " has replaced cluster " + earlier.get() + ", and the backup knows it only after "
                                + time,
                        toGoBack(PointInTime.at(time)));
            }
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    e.before() == 0
                            ? whyNothingEarlier(PointInTime.at(time)).after(e.getMessage() + ". Note that ")
                            : Problem.of(e.getMessage() + ". The command history shows the revisions of a key"));
        }
    }

    /** Returns the cluster before this one, unless a snapshot shows that this one existed at that time already. */
    Optional<ClusterId> replacedSince(Instant time) throws IOException {
        ClusterId history = history();
        List<SnapshotId> ids = all.files().list();
        return ids.stream()
                .map(SnapshotId::cluster)
                .filter(it -> !it.equals(history))
                .findFirst()
                .filter(_ -> ids.stream()
                        .filter(id -> id.cluster().equals(history) && !id.at().isAfter(time))
                        .flatMap(id -> all.files().readable(id).stream())
                        .allMatch(it -> it.takenAt().isAfter(time)));
    }

    /** Explains that a moment is before all that the backup has. */
    Problem whyNothingEarlier(PointInTime point) throws IOException {
        ClusterId history = history();
        List<Snapshot> own = all.trusted(history);
        String begins = own.isEmpty()
                ? all + " has no snapshot of cluster " + history
                : "the oldest snapshot of cluster " + history + " has revision "
                        + own.getLast().revision() + " at least, of "
                        + own.getLast().takenAt();
        Optional<ClusterId> earlier = all.files().list().stream()
                .map(SnapshotId::cluster)
                .filter(it -> !it.equals(history))
                .findFirst();
        return earlier.isEmpty()
                ? Problem.of(begins)
                : new Problem(
                        begins + ". Before it, the group had cluster " + earlier.get()
                                + ", and undo cannot go back behind a " + endOf(earlier.get()),
                        toGoBack(point));
    }

    private static Fix toGoBack(PointInTime point) {
        RestoreRequest then = RestoreRequest.LATEST.at(point);
        return Fix.of(
                        "to read the old keys without a change of the cluster, write that moment into a file",
                        then.exportingToExampleFile().commandLine())
                .then(
                        "or take the whole cluster back. That loses all later writes, to all keys",
                        then.with(RestoreOption.REPLACE).commandLine());
    }
}
