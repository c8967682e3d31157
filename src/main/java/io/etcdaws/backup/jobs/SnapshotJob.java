package io.etcdaws.backup.jobs;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.SnapshotListing;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.rules.SnapshotRetrySchedule;
import io.etcdaws.backup.rules.SnapshotSchedule;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.ExpirationRuleFinder;
import io.etcdaws.backup.snapshot.NewestSnapshot;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves a snapshot in each interval. At this node's turn in the {@link SnapshotSchedule}, it lists the store, and saves one if it is missing. */
public record SnapshotJob(BackupJobDependencies dependencies) implements BackupJob<SnapshotJob.State> {
    private static final Logger log = LoggerFactory.getLogger(SnapshotJob.class);

    /**
     * Holds the state of the job.
     *
     * @param missing is true while this node saves a snapshot that the listing lacks
     * @param urgent follows {@link SnapshotListing#isUrgent}. It is also true for a failed attempt after a pruning has made room
     */
    public record State(
            SnapshotListing listing,
            boolean missing,
            Optional<Snapshot> saved,
            Optional<String> problem,
            Optional<BackupStatus> backups,
            boolean urgent,
            SnapshotRetrySchedule retry) {
        public BackupFacts.Fact<Snapshot> fact() {
            return new BackupFacts.ScheduledSnapshots<>(listing, missing, saved, problem.isPresent());
        }
    }

    @Override
    public State initial() {
        Optional<BackupStatus> backups =
                location().isEmpty() ? Optional.of(BackupStatus.NOT_CONFIGURED) : Optional.empty();
        return new State(
                SnapshotListing.NONE,
                false,
                Optional.empty(),
                Optional.empty(),
                backups,
                false,
                SnapshotRetrySchedule.NONE);
    }

    private Optional<String> location() {
        return dependencies.settings().backup().snapshots().location().map(URI::toString);
    }

    /** Updates the status while attempts fail or hang, because the newest snapshot gets older meanwhile. */
    @Override
    public State observed(State state, BackupJobContext context) {
        SnapshotListing known = ofPresentCluster(state, context);
        Optional<BackupStatus> backups =
                state.problem().isPresent() ? backups(known, state.problem(), context) : state.backups();
        boolean urgent = location().isPresent()
                && (context.facts().withoutDoubts(known).isUrgent(turn(context)) || hasNewRoom(state, context));
        return new State(
                state.listing(), state.missing(), state.saved(), state.problem(), backups, urgent, state.retry());
    }

    private static boolean hasNewRoom(State state, BackupJobContext context) {
        return state.problem().isPresent() && context.facts().hasNewRoomSince(state.listing());
    }

    private static SnapshotListing ofPresentCluster(State state, BackupJobContext context) {
        boolean replaced = ObservedCluster.toBackUp(context.seen()).isPresent()
                && !state.listing().isOf(cluster(context));
        return replaced ? SnapshotListing.NONE : state.listing();
    }

    @Override
    public State failed(State state, String reason) {
        SnapshotRetrySchedule retry = state.missing() ? state.retry() : SnapshotRetrySchedule.NONE;
        return new State(
                state.listing(), false, state.saved(), Optional.of(reason), state.backups(), state.urgent(), retry);
    }

    /** The pause before a retry is also the shortest time between two listings. */
    @Override
    public Duration retryAfter(State state) {
        if (!state.urgent()) {
            return retryAfter();
        }
        return state.problem().isPresent()
                ? state.retry().afterFailure(retryAfter())
                : state.retry().afterUselessSnapshot(retryAfter());
    }

    @Override
    public Optional<MonotonicTime> wakeAt(State state) {
        return state.urgent() ? Optional.of(state.listing().at().plus(retryAfter(state))) : Optional.empty();
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        if (state.missing()) {
            // The member may have gone, or been found to differ, during the listing.
            return Optional.of(new Work<>(
                    BackupJob.copyDeadline(context.seen()),
                    turn(context).eligible()
                            ? () -> save(state, context)
                            : () -> it -> succeeded(it, it.listing(), it.saved(), context)));
        }
        SnapshotListing known = ofPresentCluster(state, context);
        boolean due = location().isPresent()
                && ObservedCluster.toBackUp(context.seen()).isPresent()
                && context.hasReached(known.at().plus(retryAfter(state)))
                && (known.withheld().isPresent() || isDue(context.facts().withoutDoubts(known), context));
        return Work.when(due, STORE_DEADLINE, () -> look(known, state.saved(), context));
    }

    private boolean isDue(SnapshotListing listing, BackupJobContext context) {
        return listing.isDue(turn(context), interval(), context.wallClock(), context.now());
    }

    private static SnapshotSchedule turn(BackupJobContext context) {
        return SnapshotSchedule.of(context.seen(), context.agreement());
    }

    private static ClusterId cluster(BackupJobContext context) {
        return ObservedCluster.toBackUp(context.seen()).orElseThrow().view().id();
    }

    private UnaryOperator<State> look(SnapshotListing known, Optional<Snapshot> saved, BackupJobContext context)
            throws IOException {
        SnapshotRepository snapshots = dependencies.store().snapshots(context.seen());

        // The store is asked first, or the wait for a slow store would count as a difference of the clocks.
        Instant ofStore = snapshots.now();
        Duration ahead = Duration.between(dependencies.clock().wallClock(), ofStore);
        if (known.equals(SnapshotListing.NONE)) {
            dependencies.historyKeeper(snapshots, context.seen()).checkBeforeSnapshot();
        }
        SnapshotListing listing = list(snapshots, known, ahead, saved, context);
        return state -> isDue(listing, context) && turn(context).eligible()
                ? new State(
                        listing,
                        true,
                        state.saved(),
                        state.problem(),
                        state.backups(),
                        state.urgent(),
                        retryWith(listing, state).reading(BackupJob.databaseBytes(context.seen())))
                : succeeded(state, listing, state.saved(), context);
    }

    private SnapshotListing list(
            SnapshotRepository snapshots,
            SnapshotListing known,
            Duration ahead,
            Optional<Snapshot> saved,
            BackupJobContext context)
            throws IOException {
        ClusterId cluster = cluster(context);
        List<SnapshotId> ids = snapshots.listUnmarked().presentOf(cluster);
        NewestSnapshot newest =
                snapshots.newest(ids.stream(), dependencies.clock().wallClock().plus(ahead));
        SnapshotListing listing =
                withExpiration(known.next(cluster, context.now(), ahead, ids, newest.readable()), snapshots);
        return newest.withheld()
                .map(it -> listing.withholding(
                        new SnapshotListing.Withheld(it.id(), it.toString()),
                        saved.map(Snapshot::id).filter(ids::contains).isPresent()))
                .orElse(listing);
    }

    /** If the store does not answer, its last answer stays, and the snapshot is still saved. */
    private static SnapshotListing withExpiration(SnapshotListing listing, SnapshotRepository snapshots) {
        try {
            return listing.newest().isPresent()
                    ? listing.under(new ExpirationRuleFinder(snapshots)
                            .ofBackup(listing.newest().get()))
                    : listing;
        } catch (IOException e) {
            log.warn("cannot tell whether a lifecycle rule deletes the backup: {}", FileErrors.describe(e));
            return listing;
        }
    }

    private UnaryOperator<State> save(State before, BackupJobContext context) throws IOException {
        Observation seen = context.seen();
        SnapshotListing known = before.listing();
        SnapshotRepository snapshots = dependencies.store().snapshots(seen);
        BackupHistories histories = dependencies.historyKeeper(snapshots, seen).checkBeforeSnapshot();
        ClusterId history = histories.presentOf(cluster(context));
        Instant now = snapshots.now();
        // This node's clock may have stepped since the listing.
        MonotonicTime here = dependencies.clock().now();
        Instant lastDue = SnapshotSchedule.lastDue(now, interval());
        // The first snapshot of a history must sort after those of the history before.
        Instant name = histories
                .beginOf(history)
                .filter(it -> it.isAfter(lastDue) && !it.isAfter(now))
                .orElse(lastDue);
        SnapshotId due = new SnapshotId(history, name);
        if (known.isUpToDate(interval(), now.minus(known.ahead()))) {
            log.warn(
                    "the store's clock has stepped back, so the names of snapshots are out of order. Saving one,"
                            + " because there was none for {}",
                    ObservationText.duration(known.sinceNew(context.now())));
            name = now;
        } else if (before.problem().isPresent() && snapshots.dataFiles().contains(due)) {
            // The failed attempt has left data under the due name. The writer would only notice after a whole upload.
            name = now;
        } else if (known.ids().contains(due) && snapshots.readable(due).isEmpty()) {
            name = now; // An unreadable snapshot already has the due name.
        }
        Optional<Instant> agreedAt = context.agreement().of().equals(seen.identity())
                ? context.agreement().agreedAt().map(at -> now.minus(at.until(here)))
                : Optional.empty();

        Optional<Snapshot> saved = snapshots
                .writer()
                .from(SnapshotProvenance.agreed(agreedAt), dependencies.confirmer(seen))
                .saveFrom(dependencies.client().changesOf(dependencies.own(seen))::snapshot, name, now);
        String took = ObservationText.duration(
                context.now().until(dependencies.clock().now()));
        saved.ifPresentOrElse(
                it -> log.info(
                        "saved snapshot {} (revision {} at least) in {}{}",
                        it.id(),
                        it.revision(),
                        took,
                        it.provenance().remark()),
                () -> log.info("another node has just saved this snapshot"));
        Optional<Snapshot> good = saved.filter(it -> !it.isSuspect()).or(before::saved);
        SnapshotListing listing = list(snapshots, known, known.ahead(), good, context);
        if (before.saved().isEmpty()) {
            new BackupInventoryBuilder(new BackupReader(snapshots))
                    .orphaned(Optional.of(cluster(context)), seen.tag(), now)
                    .ifPresent(it -> log.warn("{}", it.problem()));
        }
        return state -> succeeded(state, listing, good, context);
    }

    private static SnapshotRetrySchedule retryWith(SnapshotListing listing, State before) {
        return listing.newest().isPresent() ? SnapshotRetrySchedule.NONE : before.retry();
    }

    private State succeeded(State before, SnapshotListing listing, Optional<Snapshot> saved, BackupJobContext context) {
        return new State(
                listing,
                false,
                saved,
                Optional.empty(),
                backups(listing, Optional.empty(), context),
                before.urgent(),
                retryWith(listing, before));
    }

    private Optional<BackupStatus> backups(
            SnapshotListing listing, Optional<String> problem, BackupJobContext context) {
        Instant now = listing.storeTime(context.wallClock(), context.now());
        Optional<String> withheld =
                listing.withheld().map(SnapshotListing.Withheld::why).filter(_ -> problem.isEmpty());
        return location()
                .map(it -> BackupStatus.after(
                        now, interval(), it, listing.newest(), problem.or(() -> withheld), Optional.empty()))
                .map(status -> withheld.map(status::withholding).orElse(status))
                .map(status -> status.under(listing.expiration()));
    }

    @Override
    public List<Finding> conditions(State state) {
        return state.backups().flatMap(BackupStatus::condition).stream().toList();
    }

    @Override
    public void report(State state) {
        state.backups().ifPresent(dependencies.reports()::backups);
    }
}
