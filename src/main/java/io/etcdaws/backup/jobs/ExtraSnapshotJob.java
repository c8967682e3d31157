package io.etcdaws.backup.jobs;

import io.etcdaws.backup.rules.ExtraSnapshotRequest;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.rules.SnapshotRetrySchedule;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.Observation;
import io.etcdaws.model.time.MonotonicTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves the snapshots outside the schedule. Other jobs ask for one through the {@link BackupFacts}. */
public record ExtraSnapshotJob(BackupJobDependencies dependencies) implements BackupJob<ExtraSnapshotJob.State> {
    private static final Logger log = LoggerFactory.getLogger(ExtraSnapshotJob.class);

    /** Each extra snapshot is kept for a day, so clients that create users all the time must not cause too many. */
    private static final int MOST_PER_INTERVAL = 30;

    /** Clients can also cause one gap after another, for example with very large values. */
    private static final Duration BETWEEN_URGENT_ONES = Duration.ofSeconds(15);

    record Earliest(MonotonicTime usual, MonotonicTime urgent) {
        MonotonicTime of(ExtraSnapshotRequest request) {
            return request.urgent() ? urgent : usual;
        }
    }

    /**
     * Holds the state of the job.
     *
     * @param fulfilled holds the requests that were open when {@code saved} began
     * @param saving is true from when a snapshot is due until its work has ended
     * @param failed says whether the last work has failed, so that the next one only tests the store and the member
     */
    public record State(
            List<ExtraSnapshotRequest> fulfilled,
            Optional<Snapshot> saved,
            Earliest next,
            boolean saving,
            boolean failed,
            SnapshotRetrySchedule retry) {
        State trying(boolean hasFailed, SnapshotRetrySchedule nextRetry) {
            return new State(fulfilled, saved, next, saving, hasFailed, nextRetry);
        }

        State restingUntil(Earliest earliest) {
            return new State(fulfilled, saved, earliest, false, false, SnapshotRetrySchedule.NONE);
        }

        public BackupFacts.Fact<Snapshot> fact() {
            return new BackupFacts.ExtraSnapshots<>(fulfilled, saving, saved, failed);
        }
    }

    @Override
    public State initial() {
        return new State(
                List.of(),
                Optional.empty(),
                new Earliest(MonotonicTime.LONG_AGO, MonotonicTime.LONG_AGO),
                false,
                false,
                SnapshotRetrySchedule.NONE);
    }

    @Override
    public Duration retryAfter() {
        return Collections.min(List.of(share(), Duration.ofMinutes(1)));
    }

    @Override
    public Duration retryAfter(State state) {
        return state.retry().afterFailure(retryAfter());
    }

    @Override
    public State failed(State state, String reason) {
        return state.trying(true, state.failed() ? SnapshotRetrySchedule.NONE : state.retry());
    }

    @Override
    public State observed(State state, BackupJobContext context) {
        return new State(
                state.fulfilled(),
                state.saved(),
                state.next(),
                state.saving() || wanted(state, context).isPresent(),
                state.failed(),
                state.retry());
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        return Work.when(state.saving(), BackupJob.copyDeadline(context.seen()), () -> {
            Optional<ExtraSnapshotRequest> request = wanted(state, context);
            if (request.isEmpty()) {
                return it -> it.restingUntil(it.next());
            }
            return state.failed() ? testStoreAndMember(context.seen()) : save(request.get(), context);
        });
    }

    private UnaryOperator<State> testStoreAndMember(Observation seen) throws IOException {
        dependencies.store().snapshots(seen).now();
        dependencies.client().changesOf(dependencies.own(seen)).position();
        return state -> state.trying(false, state.retry().reading(BackupJob.databaseBytes(seen)));
    }

    private static Optional<ExtraSnapshotRequest> wanted(State state, BackupJobContext context) {
        return context.facts().snapshotRequests(context.seen()).stream()
                .filter(it -> !state.fulfilled().contains(it)
                        && context.hasReached(state.next().of(it)))
                .findFirst();
    }

    /** Saves a snapshot. Another node's snapshot of the same name fulfills no request, because it may have begun before the request. */
    private UnaryOperator<State> save(ExtraSnapshotRequest request, BackupJobContext context) throws IOException {
        List<ExtraSnapshotRequest> open = context.facts().snapshotRequests(context.seen());
        SnapshotRepository snapshots = dependencies.store().snapshots(context.seen());
        dependencies.historyKeeper(snapshots, context.seen()).checkBeforeSnapshot();
        Instant now = snapshots.now();
        Optional<Snapshot> saved = snapshots
                .writer()
                .from(SnapshotProvenance.UNKNOWN, dependencies.confirmer(context.seen()))
                .saveFrom(dependencies.client().changesOf(dependencies.own(context.seen()))::snapshot, now, now);
        saved.ifPresent(it -> log.info(
                "saved snapshot {} (revision {} at least), because {}{}",
                it.id(),
                it.revision(),
                request.because(),
                it.provenance().remark()));
        if (saved.isEmpty() || saved.get().isSuspect()) {
            MonotonicTime again = context.now()
                    .plus(saved.isEmpty() ? SnapshotRetrySchedule.NONE.afterFailure(retryAfter()) : retryAfter());
            return state -> state.restingUntil(new Earliest(again, again));
        }
        MonotonicTime urgent = context.now()
                .plus(request.urgent() ? Collections.min(List.of(BETWEEN_URGENT_ONES, share())) : Duration.ZERO);
        return state -> new State(
                open,
                saved,
                new Earliest(afterOneMore(state.next().usual(), context.now()), urgent),
                false,
                false,
                SnapshotRetrySchedule.NONE);
    }

    /** Each snapshot uses up a share of the interval. The unused shares of one interval are kept, so a change of users rarely waits. */
    private MonotonicTime afterOneMore(MonotonicTime earliest, MonotonicTime now) {
        MonotonicTime usedUntil = Collections.max(List.of(earliest, now.minus(interval())));
        return Collections.min(List.of(usedUntil, now)).plus(share());
    }

    private Duration share() {
        return interval().dividedBy(MOST_PER_INTERVAL);
    }
}
