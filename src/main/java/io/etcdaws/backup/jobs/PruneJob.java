package io.etcdaws.backup.jobs;

import io.etcdaws.backup.rules.PrunedRevisions;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.BackupPruning;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.config.Settings.ChangesPart;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.jobs.JobFailure;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes what is no longer needed after this node has saved a snapshot, and when its backup fails, because the store may be full. It waits
 * for the drill, which reads older files.
 */
public record PruneJob(BackupJobDependencies dependencies) implements BackupJob<PruneJob.State> {
    private static final Logger log = LoggerFactory.getLogger(PruneJob.class);

    private static final Duration DEADLINE = Duration.ofHours(1);

    /** While the backup fails, the next pruning is due at {@code nextForRoom}. {@code madeRoomAt} is when such a pruning last deleted something. */
    public record State(
            Optional<Snapshot> prunedAfter,
            Optional<String> refusal,
            MonotonicTime nextForRoom,
            Optional<MonotonicTime> madeRoomAt,
            PrunedRevisions pruned) {
        public BackupFacts.Fact<Snapshot> fact() {
            return new BackupFacts.Pruning<>(madeRoomAt);
        }
    }

    private record Outcome(boolean deleted, Optional<String> refusal, PrunedRevisions pruned) {}

    @Override
    public State initial() {
        return new State(
                Optional.empty(), Optional.empty(), MonotonicTime.LONG_AGO, Optional.empty(), PrunedRevisions.UNKNOWN);
    }

    @Override
    public State observed(State state, BackupJobContext context) {
        return context.facts().backupFails()
                ? state
                : new State(
                        state.prunedAfter(),
                        state.refusal(),
                        MonotonicTime.LONG_AGO,
                        state.madeRoomAt(),
                        state.pruned());
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        Optional<Snapshot> saved = context.facts().dueForPruning(state.prunedAfter());
        if (saved.isPresent()) {
            return Optional.of(new Work<>(DEADLINE, () -> pruneAfter(saved.get(), state, context.seen())));
        }
        boolean needsRoom =
                context.hasReached(state.nextForRoom()) && context.facts().needsRoom(context.seen());
        return Work.when(needsRoom, DEADLINE, () -> makeRoom(state, context));
    }

    private UnaryOperator<State> pruneAfter(Snapshot saved, State before, Observation seen) throws IOException {
        Outcome outcome = prune(saved.takenAt(), before, seen);
        return state -> new State(
                Optional.of(saved), outcome.refusal(), state.nextForRoom(), state.madeRoomAt(), outcome.pruned());
    }

    /** Prunes as if the newest good snapshot had just been saved, so nothing expires during an outage. */
    private UnaryOperator<State> makeRoom(State before, BackupJobContext context) {
        try {
            Optional<SnapshotId> newest =
                    dependencies.store().snapshots(context.seen()).newest(context.wallClock());
            Outcome outcome = newest.isPresent()
                    ? prune(newest.get().at(), before, context.seen())
                    : new Outcome(false, before.refusal(), before.pruned());
            MonotonicTime now = dependencies.clock().now();
            return state -> new State(
                    state.prunedAfter(),
                    outcome.refusal(),
                    now.plus(interval()),
                    outcome.deleted() ? Optional.of(now) : state.madeRoomAt(),
                    outcome.pruned());
        } catch (IOException e) {
            // The job whose backup has failed already reports the failure of the store.
            log.debug("cannot prune while the backup fails: {}", FileErrors.describe(e));
            MonotonicTime next = dependencies.clock().now().plus(retryAfter());
            return state -> new State(state.prunedAfter(), state.refusal(), next, state.madeRoomAt(), state.pruned());
        }
    }

    /** A store that must retain its files refuses to delete them. That refusal does not fail the job. */
    private Outcome prune(Instant asOf, State before, Observation seen) throws IOException {
        Duration retention = dependencies
                .settings()
                .backup()
                .changes()
                .retention()
                .orElseThrow(() -> new IOException(ChangesPart.NO_PRUNING));
        BackupPruning pruning =
                new BackupPruning(dependencies.store().snapshots(seen), retention, asOf, before.pruned());
        AtomicBoolean deleted = new AtomicBoolean();
        try {
            pruning.delete(
                    id -> {
                        deleted.set(true);
                        log.info("deleted snapshot {}, which is no longer needed", pruning.describe(id));
                    },
                    changes -> {
                        deleted.set(true);
                        log.info("deleted {}, which are no longer needed", changes);
                    });
            return new Outcome(deleted.get(), Optional.empty(), pruning.pruned());
        } catch (IOException e) {
            Optional<String> refusal = Optional.of(JobFailure.reason(e));
            if (!refusal.equals(before.refusal())) {
                log.warn(refusal.get());
            }
            return new Outcome(deleted.get(), refusal, pruning.pruned());
        }
    }
}
