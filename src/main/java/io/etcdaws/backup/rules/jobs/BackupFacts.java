package io.etcdaws.backup.rules.jobs;

import io.etcdaws.backup.restore.rules.recovery.LastSignsOfLife;
import io.etcdaws.backup.rules.ExtraSnapshotRequest;
import io.etcdaws.backup.rules.RecorderElection;
import io.etcdaws.backup.rules.RecorderState;
import io.etcdaws.backup.rules.SnapshotListing;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.rules.SnapshotSchedule;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.time.MonotonicTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Defines the protocol between the jobs of the backup: the facts that they publish, and the rules that say from these facts what is due. Each
 * {@link Fact} has one publisher, and is empty until that job has started.
 *
 * <p>A job is asked what is due after each round. The rules whose names begin with {@code wakes} say which facts cannot wait for a round.
 *
 * @param <S> is the description of a snapshot. The rules only compare it and pass it on, because its class depends on a JSON library
 */
public record BackupFacts<S>(
        Optional<ScheduledSnapshots<S>> scheduled,
        Optional<ExtraSnapshots<S>> extra,
        Optional<Recording<S>> recording,
        Optional<Drill<S>> drill,
        Optional<Pruning<S>> pruning,
        Optional<SuspectMarks<S>> marks,
        Optional<Comparison<S>> comparison,
        Optional<SignsOfLife<S>> signs) {

    /** Holds what one job tells the others. The job publishes it again with each change of its state. */
    @SuppressWarnings("UnusedTypeParameter") // The type parameter lets with() accept every fact without a cast.
    public sealed interface Fact<S> {}

    /** The job {@code snapshot} publishes this fact. {@code saving} is true while this node saves a snapshot that the listing lacks. */
    public record ScheduledSnapshots<S>(SnapshotListing listing, boolean saving, Optional<S> saved, boolean failed)
            implements Fact<S> {}

    /**
     * The job {@code extra-snapshot} publishes this fact. {@code fulfilled} holds the requests that were open when {@code saved} began.
     * {@code saving} is true from when a snapshot is due until its work has ended.
     */
    public record ExtraSnapshots<S>(
            List<ExtraSnapshotRequest> fulfilled, boolean saving, Optional<S> saved, boolean failed)
            implements Fact<S> {}

    /**
     * The job {@code record} publishes this fact after each step. {@code lacksSnapshot} is true if that step found no snapshot that the changes could
     * follow.
     */
    public record Recording<S>(
            MonotonicTime at,
            Optional<RecorderState> recorder,
            Optional<ExtraSnapshotRequest> request,
            boolean lacksSnapshot)
            implements Fact<S> {}

    /** The job {@code drill} publishes this fact. {@code handled} is the last scheduled snapshot of this node that was drilled, or needed no drill. */
    public record Drill<S>(Optional<S> handled, Optional<ExtraSnapshotRequest> request) implements Fact<S> {}

    /** The job {@code prune} publishes when it last deleted something because the backup failed. */
    public record Pruning<S>(Optional<MonotonicTime> madeRoomAt) implements Fact<S> {}

    /** The job {@code mark-suspect} publishes when it last marked the snapshots of this node's member. */
    public record SuspectMarks<S>(Optional<MonotonicTime> markedAt) implements Fact<S> {}

    /** The job {@code compare} publishes this fact. */
    public record Comparison<S>(OwnDataAgreement agreement) implements Fact<S> {}

    /** The job {@code sign-of-life} publishes this fact. */
    public record SignsOfLife<S>(LastSignsOfLife life) implements Fact<S> {}

    public static <S> BackupFacts<S> none() {
        return new BackupFacts<>(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Replaces the earlier fact of the same job. */
    public BackupFacts<S> with(Fact<S> fact) {
        return switch (fact) {
            case ScheduledSnapshots<S> it ->
                new BackupFacts<>(Optional.of(it), extra, recording, drill, pruning, marks, comparison, signs);
            case ExtraSnapshots<S> it ->
                new BackupFacts<>(scheduled, Optional.of(it), recording, drill, pruning, marks, comparison, signs);
            case Recording<S> it ->
                new BackupFacts<>(scheduled, extra, Optional.of(it), drill, pruning, marks, comparison, signs);
            case Drill<S> it ->
                new BackupFacts<>(scheduled, extra, recording, Optional.of(it), pruning, marks, comparison, signs);
            case Pruning<S> it ->
                new BackupFacts<>(scheduled, extra, recording, drill, Optional.of(it), marks, comparison, signs);
            case SuspectMarks<S> it ->
                new BackupFacts<>(scheduled, extra, recording, drill, pruning, Optional.of(it), comparison, signs);
            case Comparison<S> it ->
                new BackupFacts<>(scheduled, extra, recording, drill, pruning, marks, Optional.of(it), signs);
            case SignsOfLife<S> it ->
                new BackupFacts<>(scheduled, extra, recording, drill, pruning, marks, comparison, Optional.of(it));
        };
    }

    // All jobs and the rounds use these rules.

    public OwnDataAgreement comparedAgreement() {
        return comparison.map(Comparison::agreement).orElse(OwnDataAgreement.UNKNOWN);
    }

    /** Returns the verdict about this node's member. Until this process has one, the note in the member's data counts. */
    public OwnDataAgreement agreement(Observation seen) {
        return comparedAgreement().orNotedIn(seen);
    }

    private boolean maySaveSnapshots(Observation seen) {
        return SnapshotSchedule.of(seen, agreement(seen)).eligible();
    }

    // The job "snapshot" uses these rules.

    public static boolean wakesScheduledSnapshots(Fact<?> fact) {
        return switch (fact) {
            case Recording<?> step -> step.lacksSnapshot();
            case Pruning<?> pruned -> pruned.madeRoomAt().isPresent();
            case ScheduledSnapshots<?> _,
                    ExtraSnapshots<?> _,
                    Drill<?> _,
                    SuspectMarks<?> _,
                    Comparison<?> _,
                    SignsOfLife<?> _ -> false;
        };
    }

    /** Drops the newest snapshot from a listing if it may have been marked as suspect since, or if the recorder has missed it. */
    public SnapshotListing withoutDoubts(SnapshotListing listing) {
        boolean marked = marks.flatMap(SuspectMarks::markedAt)
                .filter(at -> !at.isBefore(listing.at()))
                .isPresent();
        boolean missed = recording
                .filter(it -> it.lacksSnapshot() && it.at().isAfter(listing.at()))
                .isPresent();
        return marked || missed ? listing.withoutNewest() : listing;
    }

    /** A failed snapshot is repeated early if a pruning has made room since its listing. */
    public boolean hasNewRoomSince(SnapshotListing listing) {
        return pruning.flatMap(Pruning::madeRoomAt)
                .filter(at -> !at.isBefore(listing.at()))
                .isPresent();
    }

    // The job "extra-snapshot" uses these rules.

    public static boolean wakesExtraSnapshots(Fact<?> fact) {
        return fact instanceof Recording<?> step && step.request().isPresent();
    }

    /** Returns the requests that this node's member may fulfill. The recorder's request comes first. */
    public List<ExtraSnapshotRequest> snapshotRequests(Observation seen) {
        Optional<ExtraSnapshotRequest> ofRecorder = recording
                .flatMap(Recording::request)
                .filter(_ -> !RecorderElection.of(seen, agreement(seen)).differs());
        Optional<ExtraSnapshotRequest> ofDrill = drill.flatMap(Drill::request).filter(_ -> maySaveSnapshots(seen));
        return Stream.concat(ofRecorder.stream(), ofDrill.stream()).toList();
    }

    // The job "record" uses these rules.

    /** Returns the newest snapshot of the last listing. It shows the recorder a new history that another node or a command has begun. */
    public Optional<SnapshotId> newestListed() {
        return scheduled.flatMap(it -> it.listing().newest()).map(SnapshotPosition::id);
    }

    public List<ExtraSnapshotRequest> fulfilledRequests() {
        return extra.map(ExtraSnapshots::fulfilled).orElse(List.of());
    }

    // The job "drill" uses these rules.

    public static boolean wakesDrill(Fact<?> fact) {
        return switch (fact) {
            case ScheduledSnapshots<?> _, ExtraSnapshots<?> _ -> true;
            case Recording<?> _, Drill<?> _, Pruning<?> _, SuspectMarks<?> _, Comparison<?> _, SignsOfLife<?> _ ->
                false;
        };
    }

    /**
     * Returns the scheduled snapshots if the drill must look at them: after a new listing, when the snapshot for its request is saved, or for a
     * repeat. The drill waits while a scheduled snapshot is being saved. A repeat also waits while scheduled snapshots fail. {@code checked} is the
     * listing that the drill saw last.
     */
    public Optional<ScheduledSnapshots<S>> dueForDrill(
            SnapshotListing checked, Optional<ExtraSnapshotRequest> request, boolean isRepeatDue) {
        return scheduled.filter(it -> !it.saving()
                && (!it.listing().equals(checked)
                        || request.flatMap(this::savedFor).isPresent()
                        || (!it.failed() && isRepeatDue)));
    }

    public Optional<S> savedFor(ExtraSnapshotRequest request) {
        return extra.filter(it -> it.fulfilled().contains(request)).flatMap(ExtraSnapshots::saved);
    }

    /** A repeated drill takes the newest snapshot, so it waits for an extra snapshot that is being saved. */
    public boolean mayRepeatDrill() {
        return extra.filter(ExtraSnapshots::saving).isEmpty();
    }

    // The job "prune" uses these rules.

    public static boolean wakesPruning(Fact<?> fact) {
        return fact instanceof Drill<?>;
    }

    /** Returns the new snapshot after which a pruning is due. The pruning waits for the drill, which reads older files. */
    public Optional<S> dueForPruning(Optional<S> prunedAfter) {
        return drill.flatMap(Drill::handled).filter(it -> !prunedAfter.equals(Optional.of(it)));
    }

    public boolean backupFails() {
        return scheduled.filter(ScheduledSnapshots::failed).isPresent()
                || extra.filter(ExtraSnapshots::failed).isPresent()
                || recording
                        .flatMap(Recording::recorder)
                        .flatMap(RecorderState::failure)
                        .isPresent();
    }

    /** Returns whether to prune because the backup fails, and the store may be full. This pruning waits for the drill, too. */
    public boolean needsRoom(Observation seen) {
        return backupFails()
                && drill.flatMap(Drill::handled).equals(scheduled.flatMap(ScheduledSnapshots::saved))
                && maySaveSnapshots(seen);
    }

    // The job "mark-suspect" uses these rules.

    public static boolean wakesSuspectMarks(Fact<?> fact) {
        return switch (fact) {
            case Comparison<?> _, ScheduledSnapshots<?> _, ExtraSnapshots<?> _ -> true;
            case Recording<?> _, Drill<?> _, Pruning<?> _, SuspectMarks<?> _, SignsOfLife<?> _ -> false;
        };
    }

    /** Marking waits for a snapshot that is being saved, because that snapshot needs a mark, too. */
    public boolean mayMarkSnapshots() {
        return scheduled.filter(ScheduledSnapshots::saving).isEmpty()
                && extra.filter(ExtraSnapshots::saving).isEmpty();
    }

    // The job "restorable" uses these rules.

    public static boolean wakesRestorableRanges(Fact<?> fact) {
        return fact instanceof Recording<?>;
    }

    public Optional<Recording<S>> recordingSince(MonotonicTime time) {
        return recording.filter(step -> !step.at().isBefore(time));
    }

    // The job "backup-location" uses this rule.

    /** Returns whether this node has seen a snapshot of its cluster in the store, and has nothing to save that is overdue or fails. */
    public boolean backupWorks() {
        return !backupFails()
                && scheduled
                        .filter(it -> it.listing().newest().isPresent() && !it.saving())
                        .isPresent()
                && recording.flatMap(Recording::request).isEmpty();
    }

    // The job "recovery" uses this rule.

    /** Returns the signs of life that this process remembers. The store may have failed to take them. */
    public LastSignsOfLife rememberedSigns() {
        return signs.map(SignsOfLife::life).orElse(LastSignsOfLife.NONE);
    }
}
