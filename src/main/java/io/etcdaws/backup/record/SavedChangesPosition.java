package io.etcdaws.backup.record;

import io.etcdaws.backup.changes.ChangeFileListener;
import io.etcdaws.backup.changes.ChangeFileReader;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ExtraSnapshotRules;
import io.etcdaws.backup.rules.RecorderElection;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.ChangeSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How far the store has the changes of one cluster, as far as this node knows. It writes the next files, and asks for a snapshot if they need one. */
final class SavedChangesPosition {
    private static final Logger log = LoggerFactory.getLogger(SavedChangesPosition.class);

    private final SnapshotRepository snapshots;
    private final ChangeFileDirectory files;
    private final ExtraSnapshotRequester requests;
    private final LostBackupFileDetector losses;

    /** The last two files of the present recording: a rival may always save just after this node has looked. */
    private final Deque<ChangeFileName> own = new ArrayDeque<>();

    private Optional<ChangeFileName> newest = Optional.empty();

    /** The revision of the newest snapshot when this node last looked; 0 if there was none. */
    private long snapshotRevision;

    private long snapshotBytes;
    private OptionalLong snapshotUsers = OptionalLong.empty();
    private long bytesSinceSnapshot;
    private Optional<ChangeFileName> lost = Optional.empty();
    private WatchOverlapCheck overlap = new WatchOverlapCheck();

    SavedChangesPosition(SnapshotRepository snapshots, ClusterId cluster, ExtraSnapshotRequester requests) {
        this.snapshots = snapshots;
        this.files = snapshots.changesOf(cluster);
        this.requests = requests;
        this.losses = new LostBackupFileDetector(snapshots, files);
    }

    Optional<ChangeFileName> newest() {
        return newest;
    }

    /** The revisions that the store was last found to have lost, as a gap. */
    Optional<ChangeFileName> lost() {
        return lost;
    }

    /** The revision after which the recording goes on; 0 while there is nothing that changes could be added to. */
    long revision() {
        return newest.map(ChangeFileName::last).orElse(snapshotRevision);
    }

    /** The highest revision that this node has seen in the store. */
    long highestRevision() {
        return Math.max(revision(), snapshotRevision);
    }

    /** Makes the next {@link #refresh} begin anew, in case the files that this node remembers are gone. */
    void forget() {
        newest = Optional.empty();
        snapshotRevision = 0;
    }

    /** For the watch that begins after {@link #takeOver}. */
    WatchOverlapCheck overlap() {
        return overlap;
    }

    /** Looks for the files of other nodes. */
    void refresh() throws IOException {
        if (newest.isPresent()) {
            newest = Optional.of(files.lastAfter(revision(), _ -> true).orElse(newest.get()));
            return;
        }
        readSnapshotRevision();
        newest = files.lastNear(snapshotRevision);
    }

    /** The same if the store has a cheaper way, which may miss files. */
    void refreshRecent() throws IOException {
        if (newest.isPresent() && files.hasRecentNames()) {
            newest = files.lastRecentAfter(revision(), _ -> true).or(() -> newest);
        }
    }

    private void readSnapshotRevision() throws IOException {
        Optional<SnapshotId> id = snapshots.newest(files.cluster(), Instant.MAX);
        Optional<Snapshot> found = id.isEmpty() ? Optional.empty() : snapshots.find(id.get());
        long revision = found.map(Snapshot::revision).orElse(0L);
        snapshotBytes = found.map(Snapshot::size).orElse(0L);
        snapshotUsers = found.map(Snapshot::usersVersion).orElse(OptionalLong.empty());
        if (revision != snapshotRevision) {
            bytesSinceSnapshot =
                    ExtraSnapshotRules.bytesAfter(bytesSinceSnapshot, snapshotRevision, revision, revision());
            snapshotRevision = revision;
        }
    }

    /** Takes over what the last recorder may have left undone. */
    void takeOver(ChangeSource.Position member) throws IOException {
        long ofMember = member.revision();
        own.clear();
        overlap = new WatchOverlapCheck();
        if (revision() > ofMember) {
            throw new IOException("the store has revision " + revision() + " of cluster " + files.cluster()
                    + ", but this member has only " + ofMember);
        }
        readSnapshotRevision();
        if (!requests.isPending()) {
            snapshotUsers.ifPresent(requests::usersWereSaved);
        }
        bytesSinceSnapshot = Math.max(
                bytesSinceSnapshot,
                ExtraSnapshotRules.bytesOf(
                        revision() - snapshotRevision,
                        ofMember - snapshotRevision,
                        member.bytesInUse() - snapshotBytes));
        if (!requests.isUrgent()
                && files.lastAfter(snapshotRevision, ChangeFileName::gap).isPresent()) {
            requests.addUrgent("the recorded changes have a gap");
        }
        if (!requests.isUrgent()
                && !files.suspectBetween(snapshotRevision, Long.MAX_VALUE).isEmpty()) {
            requests.addUrgent("some recorded changes are suspect");
        }
        if (!requests.isUrgent() && newest.filter(file -> !file.gap()).isPresent()) {
            readLastFile(newest.get());
        }
    }

    /** Whether the member has too many changes that are not saved. They cannot be larger than its database. */
    boolean isTooFarBehind(ChangeSource.Position member) throws IOException {
        long revisions = member.revision() - revision();
        return ExtraSnapshotRules.isTooLongToCatchUp(revisions, member.bytesInUse())
                && ExtraSnapshotRules.isTooLongToCatchUp(revisions, unsavedBytes(member));
    }

    private long unsavedBytes(ChangeSource.Position member) throws IOException {
        return snapshots
                .unmarked()
                .filter(id -> id.cluster().equals(files.cluster()))
                .flatMap(id -> snapshots.readable(id).stream())
                .filter(it -> it.revision() <= revision())
                .findFirst()
                .map(it -> ExtraSnapshotRules.bytesOf(
                        member.revision() - revision(),
                        member.revision() - it.revision(),
                        member.bytesInUse() - it.size()))
                .orElse(0L);
    }

    private void readLastFile(ChangeFileName file) throws IOException {
        try (InputStream content = files.open(file)) {
            ChangeFileReader.read(content, files.cluster(), file, new ChangeFileListener() {
                @Override
                public void changed(KeyChange change) {
                    overlap.saved(change);
                }
            });
        } catch (ChangeFileReader.Unreadable | NoSuchFileException _) {
            overlap = new WatchOverlapCheck();
            requests.addUrgent("the last file of changes cannot be read");
        }
    }

    void write(ChangeFileName file, ChangeBatch batch) throws IOException {
        files.write(file, batch::copyTo);
        newest = Optional.of(file);
        bytesSinceSnapshot += batch.bytes();
        if (batch.lacksAnswer()) {
            // A snapshot has all leases, and needs no leader.
            requests.add("etcd did not tell the time to live of a lease");
        }
        own.add(file);
        if (own.size() > 2) {
            own.remove();
        }
    }

    /** Asks for a snapshot if there are too many changes since the last one. */
    void limitBacklog() throws IOException {
        if (isBacklogTooLong() && !requests.isPending()) {
            readSnapshotRevision();
            if (isBacklogTooLong()) {
                requests.add("a restore would have to replay too many changes");
            }
        }
    }

    /** Asks for a snapshot if files have vanished from the store. */
    void lookForLosses(Instant now, int rank) throws IOException {
        OptionalLong first = losses.firstLost(revision());
        if (first.isEmpty()
                || (requests.isUrgent()
                        && lost.filter(it -> it.first() == first.getAsLong()).isPresent())) {
            return;
        }
        lost = Optional.of(new ChangeFileName(first.getAsLong(), revision(), now, rank, true));
        // A snapshot that is on its way ends this gap, too.
        if (!requests.isUrgent()) {
            log.warn(
                    "files have vanished from {}, so {} can be restored. Saving a new snapshot. Check that the location stays mounted,"
                            + " and that nothing else deletes files there",
                    snapshots,
                    first.getAsLong() == 1 ? "nothing" : "nothing after revision " + (first.getAsLong() - 1));
            requests.addUrgent("files have vanished from the store");
        }
    }

    private boolean isBacklogTooLong() {
        return ExtraSnapshotRules.isTooLongToReplay(revision() - snapshotRevision, bytesSinceSnapshot);
    }

    /** Gives up the revisions that follow, up to a snapshot. */
    void writeGap(String because, long ofMember, Instant now, int rank) throws IOException {
        readSnapshotRevision();
        long last = ExtraSnapshotRules.endOfGap(revision(), snapshotRevision, ofMember);
        if (last <= revision()) {
            return;
        }
        ChangeFileName gap = new ChangeFileName(revision() + 1, last, now, rank, true);
        files.writeGap(gap, because);
        log.warn(
                "revisions {} to {} are not recorded, because {}. No moment between them can be restored",
                gap.first(),
                last,
                because);
        newest = Optional.of(gap);
        if (last > snapshotRevision) {
            requests.addUrgent("the recorded changes have a gap");
        }
    }

    /** Whether a node to which this one yields has saved some of the changes that this one wrote last, or later ones. */
    boolean hasRival(RecorderElection turn) throws IOException {
        return files.lastRecentAfter(own.element().first() - 1, file -> !own.contains(file) && turn.yieldsTo(file))
                .isPresent();
    }
}
