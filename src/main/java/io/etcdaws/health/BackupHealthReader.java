package io.etcdaws.health;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.restore.rules.LostBackupFiles;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.snapshot.DataDifferenceMarkerFile;
import io.etcdaws.backup.snapshot.ExpirationRuleFinder;
import io.etcdaws.backup.snapshot.LostFileSearch;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.health.rules.HealthChecks.Stored;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * Reads the store for a checkup, with a time limit.
 *
 * @param triesToWrite whether the checkup also tests the permissions to write, in the store and in the group
 */
public record BackupHealthReader(
        Settings settings, Function<URI, SnapshotStore> stores, RecordingSource recording, boolean triesToWrite) {

    /** Tells how the changes of a snapshot's cluster are recorded; empty if they are not. */
    public interface RecordingSource {
        Optional<RecordingHealth> of(SnapshotRepository snapshots, SnapshotPosition newest)
                throws IOException, CredentialsException;
    }

    Stored of(Observation seen) {
        if (settings.backup().snapshots().location().isEmpty()) {
            return Stored.unread(BackupStatus.NOT_CONFIGURED, Optional.empty());
        }
        URI location = settings.backup().snapshots().location().get();
        SnapshotStore store = stores.apply(location);
        SnapshotRepository snapshots = SnapshotRepository.of(store, seen);
        try {
            // A long history takes long to list, so one request first shows whether the store answers.
            Optional<SnapshotId> drilled =
                    within(settings.aws().calls().timeout(), location, snapshots.drillNotes()::lastDrilled);
            return within(settings.reconcile().timeout(), location, () -> read(seen, location, store, drilled));
        } catch (IOException e) {
            return Stored.unread(
                    new BackupStatus(Optional.of(location.toString()), Optional.empty(), Optional.empty()),
                    Optional.of(FileErrors.describe(e)));
        }
    }

    private static <T> T within(Duration limit, URI location, Callable<T> work) throws IOException {
        return Threads.within(
                "read-backup", limit, location + " did not answer within " + ObservationText.duration(limit), work);
    }

    private Stored read(Observation seen, URI location, SnapshotStore store, Optional<SnapshotId> drilled)
            throws IOException, CredentialsException {
        SnapshotRepository snapshots = SnapshotRepository.of(store, seen);
        Instant now = triesToWrite ? snapshots.now() : Threads.wallClock();
        Optional<ClusterId> serving =
                ObservedCluster.toBackUp(seen).map(it -> it.view().id());
        SnapshotRepository.Listing listing = snapshots.listUnmarked();
        Optional<SnapshotPosition> newest = snapshots
                .newest(serving.map(listing::presentOf).orElseGet(listing::ids).stream(), now)
                .exact();
        return new Stored(
                BackupStatus.after(
                                Threads.wallClock(),
                                settings.backup().snapshots().interval(),
                                location.toString(),
                                newest,
                                Optional.empty(),
                                snapshots.drillNotes().failedDrill())
                        .under(
                                newest.isPresent()
                                        ? new ExpirationRuleFinder(snapshots).ofBackup(newest.get())
                                        : Optional.empty()),
                drilled.map(snapshots.drillNotes()::drilledAt),
                drilled,
                // A group that waits for this backup has no new cluster yet.
                seen.earlierBackup().ifKnown().isPresent()
                        ? Optional.empty()
                        : new BackupInventoryBuilder(new BackupReader(snapshots))
                                .orphaned(serving.or(seen.dataDirectory()::cluster), seen.tag(), now),
                snapshots.group().filter().orElseThrow().findUnsafeNeighbor(),
                newest.isEmpty() ? findLoss(snapshots) : Optional.empty(),
                newest.isPresent() && settings.backup().changes().interval().isPresent()
                        ? recording.of(snapshots, newest.get())
                        : Optional.empty(),
                checkVersioning(location, store),
                findDiffering(seen, snapshots),
                Optional.empty());
    }

    /** The check of the snapshots has failed already, so the loss only adds advice. */
    private static Optional<LostBackupFiles> findLoss(SnapshotRepository snapshots) {
        return LostFileSearch.in(snapshots.group()).run().flatMap(LostBackupFiles::foundBy);
    }

    /** Empty for a directory, and for a bucket that keeps versions. */
    public static Optional<Finding> checkVersioning(URI location, SnapshotStore store) {
        String bucket = String.valueOf(location.getAuthority());
        try {
            return store.versions().isEmpty() || store.versions().get().areKept()
                    ? Optional.empty()
                    : Optional.of(new Finding(
                            Kind.NO_VERSIONING,
                            "the bucket " + bucket
                                    + " keeps no versions, so one node or one mistake can destroy all backups",
                            Fix.of(
                                    "if a stack has created it, update the stack. Otherwise give it a rule that lets noncurrent versions expire, and run",
                                    ExternalCommand.enableVersioning(bucket))));
        } catch (IOException e) {
            return Optional.of(new Finding(
                    Kind.CHECK_SKIPPED,
                    "cannot tell whether the bucket " + bucket + " keeps versions: " + e.getMessage(),
                    Fix.of(
                            "if a stack has created the role, update the stack. Otherwise allow what this command prints",
                            EtcdAwsCommand.iamPolicyForSnapshots(bucket))));
        }
    }

    private static Set<MemberId> findDiffering(Observation seen, SnapshotRepository snapshots) throws IOException {
        ClusterView view = seen.clusters().view().orElse(null);
        return view == null
                ? Set.of()
                : DataDifferenceMarkerFile.marked(
                        snapshots.group(),
                        view.id(),
                        view.members().stream().map(Member::id).toList());
    }
}
