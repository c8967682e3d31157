package io.etcdaws.backup.jobs;

import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.DrillSchedule;
import io.etcdaws.backup.rules.ExtraSnapshotRequest;
import io.etcdaws.backup.rules.SnapshotListing;
import io.etcdaws.backup.rules.SnapshotSchedule;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.rules.jobs.BackupFacts.ScheduledSnapshots;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.time.Backoff;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.jobs.JobFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries a restore once a week, on whichever node saves a snapshot at that time, so that the cluster still has the history to compare with. After each
 * listing of the snapshots, it reads how the last drill of any node has ended.
 *
 * <p>The first drill is easily lost, because the cluster still forms or its node is replaced. So until one has passed, the node that is first in the
 * {@link SnapshotSchedule} repeats it with the newest snapshot, and asks for a new one if that cannot be compared any more. A later drill that could
 * not run is repeated in the same way, by its own node.
 */
public record RestoreDrillJob(BackupJobDependencies dependencies) implements BackupJob<RestoreDrillJob.State> {
    private static final Logger log = LoggerFactory.getLogger(RestoreDrillJob.class);

    private static final Duration BETWEEN_ATTEMPTS = Duration.ofDays(1);
    private static final Backoff BEFORE_A_REPEAT = Backoff.doubling(Duration.ofMinutes(1), BETWEEN_ATTEMPTS);
    private static final Duration FOR_THE_REPLAY = Duration.ofMinutes(30);

    /**
     * {@code handled} is the last snapshot of this node that was drilled, or needed no drill. {@code repeat} is present while the store has no good
     * drill, or while this node cannot run the drill that is due.
     */
    public record State(
            SnapshotListing listing,
            Optional<Snapshot> handled,
            MonotonicTime nextAttempt,
            Optional<String> failure,
            Optional<Skip> skip,
            Optional<Repeat> repeat) {
        Optional<ExtraSnapshotRequest> request() {
            return repeat.flatMap(Repeat::request);
        }

        public BackupFacts.Fact<Snapshot> fact() {
            return new BackupFacts.Drill<>(handled, request());
        }
    }

    /** Says when a drill is tried again. The pause doubles each time. */
    record Repeat(MonotonicTime since, Duration pause, Optional<ExtraSnapshotRequest> request) {
        Repeat next(MonotonicTime now, boolean asksForSnapshot) {
            return new Repeat(
                    now,
                    BEFORE_A_REPEAT.next(pause),
                    asksForSnapshot
                            ? Optional.of(new ExtraSnapshotRequest(now, "a restore drill needs one", false))
                            : Optional.empty());
        }
    }

    /**
     * Says why the last drill of this node was skipped. The condition ends when any node passes a later drill than {@code drilled}. {@code lasts} is
     * true if the cause is unlikely to end by itself.
     */
    record Skip(Problem why, Optional<SnapshotId> drilled, boolean lasts) {}

    private record Outcome(Optional<String> failure, Optional<RestoreDrill.Skipped> skipped) {
        static final Outcome NO_PROBLEM = new Outcome(Optional.empty(), Optional.empty());

        boolean wasNotCompared() {
            return skipped.filter(RestoreDrill.NotCompared.class::isInstance).isPresent();
        }

        Optional<Skip> skipAfter(Optional<Skip> earlier, Optional<SnapshotId> drilled) {
            return skipped.map(e -> new Skip(e.problem(), drilled, earlier.isPresent() || !wasNotCompared()));
        }
    }

    @Override
    public State initial() {
        return new State(
                SnapshotListing.NONE,
                Optional.empty(),
                MonotonicTime.LONG_AGO,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        return context.facts()
                .dueForDrill(state.listing(), state.request(), isRepeatDue(state, context))
                .map(it -> new Work<>(
                        BackupJob.copyDeadline(context.seen()).plus(FOR_THE_REPLAY), () -> check(state, it, context)));
    }

    /** A node that is not first in the schedule only takes part while it has a condition, to see whether that has ended. */
    private boolean isRepeatDue(State state, BackupJobContext context) {
        return context.fresh()
                && context.facts().mayRepeatDrill()
                && state.repeat()
                        .filter(it -> context.hasReached(it.since().plus(it.pause())))
                        .isPresent()
                && (isFirst(context) || !conditions(state).isEmpty());
    }

    private static boolean isFirst(BackupJobContext context) {
        SnapshotSchedule turn = SnapshotSchedule.of(context.seen(), context.agreement());
        return turn.eligible() && turn.rank() == 0;
    }

    private UnaryOperator<State> check(State before, ScheduledSnapshots<Snapshot> latest, BackupJobContext context)
            throws IOException {
        SnapshotRepository snapshots = dependencies.store().snapshots(context.seen());
        Optional<SnapshotId> drilled = snapshots.drillNotes().lastDrilled();
        Optional<Snapshot> chosen =
                justSaved(before, latest, context).filter(it -> DrillSchedule.isDue(drilled, it.takenAt()));
        MonotonicTime next = chosen.isPresent() ? context.now().plus(BETWEEN_ATTEMPTS) : before.nextAttempt();
        boolean repeats = chosen.isEmpty() && isRepeatDue(before, context);
        Optional<Skip> skip = before.skip().filter(it -> it.drilled().equals(drilled));
        if (repeats && (drilled.isEmpty() ? isFirst(context) : skip.isPresent())) {
            chosen = newest(snapshots, latest.listing(), context);
        }
        Outcome outcome = chosen.map(it -> drill(snapshots, it, context.seen())).orElse(Outcome.NO_PROBLEM);
        boolean asks = repeats && outcome.wasNotCompared();
        Optional<Skip> stillSkipped = chosen.isEmpty() || asks ? skip : outcome.skipAfter(skip, drilled);
        Optional<Repeat> repeat =
                (drilled.isEmpty() && snapshots.drillNotes().lastDrilled().isEmpty())
                                || stillSkipped.filter(Skip::lasts).isPresent()
                        ? Optional.of(nextRepeat(before, repeats, asks))
                        : Optional.empty();
        State after = new State(
                latest.listing(),
                latest.saved(),
                asks ? MonotonicTime.LONG_AGO : next,
                snapshots.drillNotes().failedDrill().or(outcome::failure),
                stillSkipped,
                repeat);
        return _ -> after;
    }

    private static Optional<Snapshot> justSaved(
            State before, ScheduledSnapshots<Snapshot> latest, BackupJobContext context) {
        boolean isNew = latest.saved().isPresent() && !latest.saved().equals(before.handled());
        return isNew && context.hasReached(before.nextAttempt())
                ? latest.saved()
                : before.request().flatMap(context.facts()::savedFor);
    }

    private static Optional<Snapshot> newest(
            SnapshotRepository snapshots, SnapshotListing listing, BackupJobContext context) throws IOException {
        ClusterId cluster =
                ObservedCluster.toBackUp(context.seen()).orElseThrow().view().id();
        return snapshots
                .newest(
                        snapshots.histories().presentOf(cluster),
                        context.wallClock().plus(listing.ahead()))
                .flatMap(snapshots::readable);
    }

    private Repeat nextRepeat(State before, boolean repeated, boolean asksForSnapshot) {
        MonotonicTime now = dependencies.clock().now();
        Repeat planned = before.repeat().orElse(new Repeat(now, BEFORE_A_REPEAT.first(), Optional.empty()));
        return repeated
                ? planned.next(now, asksForSnapshot)
                : new Repeat(planned.since(), planned.pause(), Optional.empty());
    }

    private Outcome drill(SnapshotRepository snapshots, Snapshot snapshot, Observation seen) {
        try {
            log.info("{}", snapshots.drillNotes().drill(snapshot, dependencies.drill(), seen));
            return Outcome.NO_PROBLEM;
        } catch (RestoreDrill.Skipped e) {
            log.info("the drill has not proven snapshot {}: {}", snapshot.id(), e.getMessage());
            return new Outcome(Optional.empty(), Optional.of(e));
        } catch (IOException | RuntimeException e) {
            log.debug("the restore of snapshot {} in a drill has failed", snapshot.point(), e);
            if (RestoreDrill.blamesBackup(e)) {
                return new Outcome(Optional.of(snapshot.point() + ": " + JobFailure.reason(e)), Optional.empty());
            }
            Problem why = e instanceof Problem.Source known ? known.problem() : Problem.of(JobFailure.reason(e));
            return new Outcome(Optional.empty(), Optional.of(new RestoreDrill.Skipped(why)));
        }
    }

    @Override
    public List<Finding> conditions(State state) {
        return state
                .failure()
                .map(BackupStatus::drillFailed)
                .or(() -> state.skip().filter(Skip::lasts).map(it -> BackupStatus.drillSkipped(it.why())))
                .stream()
                .toList();
    }
}
