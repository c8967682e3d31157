package io.etcdaws.backup.record;

import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.changes.UploadSpillBuffer;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ExtraSnapshotRules;
import io.etcdaws.backup.rules.RecorderElection;
import io.etcdaws.backup.rules.RecorderState;
import io.etcdaws.backup.rules.WatchStallDetector;
import io.etcdaws.backup.snapshot.HistoryKeeper;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.datadir.RunningDatabase;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the changes of one history of a cluster when it is this node's turn, step by step. All methods block, and only one thread may call them. */
public final class ChangeRecorder {
    private static final Logger log = LoggerFactory.getLogger(ChangeRecorder.class);

    /** The first save comes early, because the store is already behind when this node takes over the recording. */
    private static final Duration UNTIL_FIRST_SAVE = Duration.ofMillis(500);

    private static final Duration FOR_LAST_CHANGES = Duration.ofMillis(500);
    /** With a shorter interval, the users are checked as often as the keys are saved. */
    private static final Duration BETWEEN_USER_CHECKS = Duration.ofSeconds(10);

    private static final Duration BETWEEN_LOSS_CHECKS = Duration.ofSeconds(30);

    /** {@code interval} is the time between two saves of the changes. */
    public record Parts(
            Duration interval, MonotonicClock clock, UploadSpillBuffer.Limits limits, RunningDatabase database) {}

    /** Holds a finished batch until the store has taken it. */
    private record Sealed(ChangeFileName file, ChangeBatch batch) {}

    private final SnapshotRepository snapshots;
    private final ClusterId cluster;
    private final ClusterId history;
    private final Parts parts;
    private final RevisionFirstSeenTimes revisionFirstSeenTimes;
    private final ChangeTimestamper times;
    private final KeyHashSampler keyHashSampler;
    private final ExtraSnapshotRequester requests;
    private final UsersRecorder users;
    private final SavedChangesPosition saved;
    private final RevisionsSavedByProcess own;

    private Optional<WatchReader> recording = Optional.empty();
    private Optional<Sealed> sealed = Optional.empty();
    private boolean recordsHere;
    private boolean lacksSnapshot;

    /** The last read through a quorum has given a lower revision than the store had before it. */
    private boolean isBehindStore;

    private ClusterId presentHistory;
    private Duration behind = Duration.ZERO;

    private MonotonicTime revisionToldAt;
    private MonotonicTime beganAt = MonotonicTime.LONG_AGO;
    private MonotonicTime nextSave = MonotonicTime.LONG_AGO;
    private MonotonicTime nextUserCheck = MonotonicTime.LONG_AGO;
    private MonotonicTime nextLossCheck = MonotonicTime.LONG_AGO;
    private WatchStallDetector progress = new WatchStallDetector(0, MonotonicTime.LONG_AGO);

    /** Begins with the cluster's first history, and finds a later one when it first looks into the store. */
    public ChangeRecorder(SnapshotRepository snapshots, ClusterId cluster, Parts parts) {
        this(snapshots, cluster, cluster, parts);
    }

    private ChangeRecorder(SnapshotRepository snapshots, ClusterId cluster, ClusterId history, Parts parts) {
        this.snapshots = snapshots;
        this.cluster = cluster;
        this.history = history;
        this.presentHistory = history;
        this.parts = parts;
        this.revisionToldAt = parts.clock().now();
        this.revisionFirstSeenTimes = new RevisionFirstSeenTimes(parts.clock());
        this.times = new ChangeTimestamper(snapshots, revisionFirstSeenTimes, parts.clock());
        this.keyHashSampler = new KeyHashSampler(parts.clock());
        this.requests = new ExtraSnapshotRequester(parts.clock());
        this.users = new UsersRecorder(snapshots, cluster, parts, requests);
        this.saved = new SavedChangesPosition(snapshots, history, requests);
        this.own = new RevisionsSavedByProcess(snapshots.changesOf(history));
    }

    public ExtraSnapshotRequester requests() {
        return requests;
    }

    public ClusterId cluster() {
        return cluster;
    }

    /** Notes that another job has seen a snapshot of this history. */
    public void sawSnapshotOf(ClusterId other) {
        if (other.equals(BackupHistories.successorOf(presentHistory))) {
            presentHistory = other;
        }
    }

    /** Returns this recorder. If its history has been abandoned, it ends, and the result is a recorder for the new history. */
    public ChangeRecorder inPresentHistory() throws IOException {
        if (presentHistory.equals(history)) {
            return this;
        }
        close();
        return new ChangeRecorder(snapshots, cluster, presentHistory, parts);
    }

    private boolean isAbandonedIn(BackupHistories histories) {
        presentHistory = histories.presentOf(cluster);
        return !presentHistory.equals(history);
    }

    public RecorderState state(Optional<RecorderState.Failure> failure) {
        boolean isCurrent = recording.isPresent() || failure.isPresent();
        return new RecorderState(
                cluster,
                history,
                recording.isPresent(),
                saved.newest(),
                isCurrent ? unsavedFor() : behind,
                revisionToldAt.until(parts.clock().now()),
                failure,
                saved.lost());
    }

    /** Returns whether the store has refused a file, and has not taken it since. */
    public boolean waitsForStore() {
        return sealed.isPresent();
    }

    /** Returns whether the recording cannot begin, because the store had no snapshot of the cluster at the last step. */
    public boolean lacksSnapshot() {
        return lacksSnapshot;
    }

    /** Returns when the changes must be saved next, if this node records. */
    public Optional<MonotonicTime> nextSave() {
        return recording.map(_ -> nextSave);
    }

    /** Saves the changes if that is due. This does not need the member, which may have ended. */
    public void saveIfDue(ChangeSource member, RecorderElection turn) throws IOException {
        MonotonicTime now = parts.clock().now();
        if (turn.differs()) {
            withdraw(turn);
        } else if (recording.isEmpty()
                || (now.isBefore(nextSave)
                        && (sealed.isPresent() || !recording.get().isFillingUp()))) {
            users.save();
        } else {
            nextSave = now.plus(parts.interval());
            // If every save fails, no step gets as far as asking the member. Without this line, the backup would not
            // seem to be behind.
            revisionFirstSeenTimes.saw(recording.get().received());
            boolean written = save(recording.get(), member, turn);
            if (written && !turn.isFirst() && saved.hasRival(turn)) {
                log.info("another node records the changes again");
                recordsHere = false;
                close();
            } else if (written) {
                saved.limitBacklog();
            }
        }
    }

    /** Stops the recording of a member whose data differs, because no other node takes over as long as this one saves in time. */
    private void withdraw(RecorderElection turn) throws IOException {
        if (recording.isPresent()) {
            log.warn("leaving the recording to another node, because this member's data differs from the majority's");
            recordsHere = false;
            close();
        }
        own.markSuspect(turn.agreedAt().map(times::timeOf));
    }

    /** Reads the revision through a quorum, which proves the times of the changes. Returns empty if the member is isolated, slow or down. */
    public Optional<ChangeSource.Confirmed> confirm(ChangeSource member) {
        MonotonicTime asked = parts.clock().now();
        Optional<ChangeSource.Confirmed> position;
        try {
            position = Optional.of(member.confirmed()).filter(it -> it.cluster().equals(cluster));
        } catch (EtcdException | CancellationException _) {
            // Changes that were taken from the watch must be kept, also by work that is cancelled.
            position = Optional.empty();
        }
        position.ifPresentOrElse(it -> times.confirmed(it.revision(), asked), times::unconfirmed);
        isBehindStore =
                position.filter(it -> it.revision() < saved.highestRevision()).isPresent();
        return position;
    }

    /** Notes that the member has just told its revision, and that no other member can be far ahead. */
    public void sawPresentRevision() {
        revisionToldAt = parts.clock().now();
    }

    public void proceed(ChangeSource member, long ofMember, RecorderElection turn, HistoryKeeper keeper)
            throws IOException {
        revisionFirstSeenTimes.saw(ofMember);
        if (recording.isPresent()) {
            supervise(recording.get(), member, ofMember, turn, keeper);
        }
        if (isBehindStore && !turn.differs() && !isAbandonedIn(keeper.beginIfBehind()) && recording.isEmpty()) {
            saved.forget();
        }
        if (!presentHistory.equals(history)) {
            return;
        }
        if (recording.isEmpty()) {
            standBy(member, ofMember, turn, keeper);
        }

        // These checks come last, so that the changes are recorded even if a check fails.
        if (recording.isPresent() && !parts.clock().now().isBefore(nextUserCheck)) {
            users.askUnlessSeen(ofMember, member);
            nextUserCheck = parts.clock().now().plus(Collections.min(List.of(BETWEEN_USER_CHECKS, parts.interval())));
        }
        if (recording.isPresent() && !parts.clock().now().isBefore(nextLossCheck)) {
            saved.lookForLosses(parts.clock().wallClock(), turn.rank());
            nextLossCheck = parts.clock().now().plus(BETWEEN_LOSS_CHECKS);
        }
    }

    /** Returns whether there was anything to write. */
    private boolean save(WatchReader from, ChangeSource member, RecorderElection turn) throws IOException {
        boolean repeated = sealed.isPresent();
        writeSealed();
        if (from.received() > saved.revision()) {
            times.compareClocks();
        }
        Optional<ChangeBatch> taken = from.take();
        if (taken.isEmpty()) {
            return repeated;
        }
        ChangeBatch batch = taken.get();
        if (times.awaitsRead(batch.last())) {
            confirm(member);
        }
        Optional<RecordedKeyHash> hash = keyHashSampler.upTo(batch.last(), member);
        sealed = Optional.of(new Sealed(batch.seal(hash, times.upTo(batch.last()), turn.rank()), batch));
        writeSealed();
        return true;
    }

    private void writeSealed() throws IOException {
        if (sealed.isPresent()) {
            users.saveBefore(sealed.get().file().last());
            saved.write(sealed.get().file(), sealed.get().batch());
            own.add(sealed.get().file());
            sealed.get().batch().close();
            sealed = Optional.empty();
            times.saved(saved.revision());
        }
    }

    private void supervise(
            WatchReader current, ChangeSource member, long ofMember, RecorderElection turn, HistoryKeeper keeper)
            throws IOException {
        Optional<Exception> end = current.end();
        MonotonicTime now = parts.clock().now();
        progress = progress.reaching(current.changes(), now);
        Duration unread = revisionFirstSeenTimes.since(current.received());
        if (end.isEmpty() && !progress.hasStalled(unread, now)) {
            if (ExtraSnapshotRules.hasFallenBehind(unread, beganAt.until(now))) {
                closeDistance(current, member, turn);
            }
            return;
        }
        save(current, member, turn);
        close();
        if (end.orElse(null) instanceof WatchReader.OtherChanges
                && keeper.beginIfMostDiffer(history, saved.revision())) {
            presentHistory = BackupHistories.successorOf(history);
        } else if (end.orElse(null) instanceof WatchReader.Gap gap) {
            long before = saved.revision();
            saved.refresh();
            if (saved.revision() == before) {
                saved.writeGap(
                        String.valueOf(gap.getMessage()),
                        ofMember,
                        parts.clock().wallClock(),
                        turn.rank());
            }
        } else {
            log.debug("the watch has ended: {}", end.map(Exception::toString).orElse("it sends no changes"));
        }
    }

    /** Asks for a snapshot. If the distance is too long to read, the next watch begins after that snapshot. */
    private void closeDistance(WatchReader slow, ChangeSource member, RecorderElection turn) throws IOException {
        if (!requests.isPending()) {
            requests.add("the recording has fallen behind");
        }
        if (saved.isTooFarBehind(member.position())) {
            save(slow, member, turn);
            close();
        }
    }

    private void standBy(ChangeSource member, long ofMember, RecorderElection turn, HistoryKeeper keeper)
            throws IOException {
        lacksSnapshot = false;
        if (!isNeeded(turn)) {
            return;
        }
        if (saved.revision() == 0 && isAbandonedIn(snapshots.historiesOf(cluster))) {
            return;
        }
        saved.refreshRecent();
        if (isNeeded(turn)) {
            saved.refresh();
        }
        times.saved(saved.revision());
        behind = unsavedFor();
        boolean goesOn = recordsHere && turn.eligible();
        recordsHere = goesOn;
        lacksSnapshot = saved.revision() == 0;
        boolean begins = !lacksSnapshot && (goesOn || turn.hasCome(behind, parts.interval()));
        if (begins
                && !isAbandonedIn(
                        saved.highestRevision() > ofMember ? keeper.beginIfBehind() : snapshots.historiesOf(cluster))) {
            begin(member, ofMember, turn);
        }
    }

    private boolean isNeeded(RecorderElection turn) {
        return recordsHere || turn.hasCome(unsavedFor(), parts.interval());
    }

    private void begin(ChangeSource member, long ofMember, RecorderElection turn) throws IOException {
        ChangeSource.Position position = member.position();
        saved.takeOver(position);
        while (saved.revision() < ofMember && saved.isTooFarBehind(position)) {
            saved.writeGap(
                    ExtraSnapshotRules.WHY_NOT_READ, ofMember, parts.clock().wallClock(), turn.rank());
        }
        times.compareClocks();
        recording = Optional.of(
                WatchReader.start(member, cluster, history, saved.revision(), ofMember, saved.overlap(), times, parts));
        times.watchBegins();
        confirm(member);
        progress = new WatchStallDetector(0, parts.clock().now());
        beganAt = progress.at();
        nextSave = beganAt.plus(UNTIL_FIRST_SAVE);
        if (!recordsHere) {
            log.info(
                    "recording the changes after revision {}{}",
                    saved.revision(),
                    turn.isFirst()
                            ? ""
                            : ", because no other node has saved them for " + ObservationText.duration(behind));
        }
        recordsHere = true;
    }

    private Duration unsavedFor() {
        return revisionFirstSeenTimes.since(saved.revision());
    }

    /** Saves all that the watch sends in time, before the process or its configuration ends. */
    public void finish(ChangeSource member, RecorderElection turn) throws IOException {
        try {
            if (recording.isPresent() && !turn.differs()) {
                // The member may hang, so it is asked only after a first save.
                save(recording.get(), member, turn);
                awaitWatch(recording.get(), member);
                save(recording.get(), member, turn);
            }
            if (!turn.differs()) {
                users.save();
            }
        } finally {
            close();
        }
    }

    /** Waits for the last changes, because a client gets its answer before the watch has sent the change. */
    private static void awaitWatch(WatchReader watch, ChangeSource member) {
        long last = member.position().revision();
        Retry retry = Retry.within(FOR_LAST_CHANGES, Duration.ofMillis(10));
        while (watch.received() < last) {
            if (!retry.pause()) {
                log.warn(
                        "the recording ends at revision {} of {}. The next recorder saves the rest from etcd's history",
                        watch.received(),
                        last);
                return;
            }
        }
    }

    /** Ends the recording. The unsaved changes are still in etcd's history. */
    public void close() throws IOException {
        if (sealed.isPresent()) {
            sealed.get().batch().close();
            sealed = Optional.empty();
        }
        if (recording.isPresent()) {
            WatchReader ended = recording.get();
            recording = Optional.empty();
            ended.close();
        }
    }
}
