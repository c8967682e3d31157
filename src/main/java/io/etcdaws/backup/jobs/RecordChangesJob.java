package io.etcdaws.backup.jobs;

import io.etcdaws.backup.changes.UploadSpillBuffer;
import io.etcdaws.backup.record.ChangeRecorder;
import io.etcdaws.backup.rules.ExtraSnapshotRequest;
import io.etcdaws.backup.rules.RecorderElection;
import io.etcdaws.backup.rules.RecorderState;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.jobs.JobFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the changes of whichever cluster this node's member belongs to. Its watch stays open between two pieces of work. */
public final class RecordChangesJob implements BackupJob<RecordChangesJob.State> {
    public static final String NAME = "record";

    private static final Logger log = LoggerFactory.getLogger(RecordChangesJob.class);

    /** The member is asked for its revision this often. */
    private static final Duration BETWEEN_STEPS = Duration.ofSeconds(2);

    private static final Duration BETWEEN_WANTED_ROUNDS = Duration.ofSeconds(10);

    /** {@code at} is when the last step ended. */
    public record State(
            MonotonicTime at,
            MonotonicTime nextStep,
            Optional<RecorderState> recorder,
            Optional<ExtraSnapshotRequest> request,
            boolean lacksSnapshot) {
        Optional<RecorderState.Failure> failure() {
            return recorder.flatMap(RecorderState::failure);
        }

        public BackupFacts.Fact<Snapshot> fact() {
            return new BackupFacts.Recording<>(at, recorder, request, lacksSnapshot);
        }
    }

    private final BackupJobDependencies dependencies;
    private final Runnable roundWanted;
    private final UploadSpillBuffer.Limits limits;

    /** Only the thread of the work uses the recorder. */
    private Optional<ChangeRecorder> recorder = Optional.empty();

    private MonotonicTime nextWantedRound = MonotonicTime.LONG_AGO;

    /** {@code roundWanted} starts a round, and must not block. */
    public RecordChangesJob(BackupJobDependencies dependencies, Runnable roundWanted) {
        this(dependencies, roundWanted, UploadSpillBuffer.Limits.USUAL);
    }

    RecordChangesJob(BackupJobDependencies dependencies, Runnable roundWanted, UploadSpillBuffer.Limits limits) {
        this.dependencies = dependencies;
        this.roundWanted = roundWanted;
        this.limits = limits;
    }

    @Override
    public BackupJobDependencies dependencies() {
        return dependencies;
    }

    @Override
    public State initial() {
        return new State(MonotonicTime.LONG_AGO, MonotonicTime.LONG_AGO, Optional.empty(), Optional.empty(), false);
    }

    @Override
    public Duration retryAfter() {
        return BETWEEN_STEPS;
    }

    @Override
    public Optional<MonotonicTime> wakeAt(State state) {
        return Optional.of(state.nextStep());
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        return Work.when(
                changesInterval().isPresent() && context.hasReached(state.nextStep()),
                BackupJob.copyDeadline(context.seen()),
                () -> step(state, context));
    }

    /** A failure goes into the state and is not thrown, because the state must still say how far the backup is behind. */
    private UnaryOperator<State> step(State before, BackupJobContext context) {
        Optional<String> problem;
        boolean works = false;
        try {
            works = record(context);
            problem = works ? Optional.empty() : before.failure().map(RecorderState.Failure::reason);
        } catch (IOException | EtcdException e) {
            problem = Optional.of(JobFailure.reason(e));
        }
        MonotonicTime now = dependencies.clock().now();
        Duration lasting = before.failure()
                .map(it -> it.lasting().plus(before.at().until(now)))
                .orElse(Duration.ZERO);
        Optional<RecorderState.Failure> failure = problem.map(reason -> new RecorderState.Failure(reason, lasting));
        MonotonicTime latest = now.plus(BETWEEN_STEPS);
        State after = new State(
                now,
                recorder.flatMap(ChangeRecorder::nextSave)
                        .filter(latest::isAfter)
                        .orElse(latest),
                recorder.map(it -> it.state(failure)),
                recorder.flatMap(it -> it.requests().latest()),
                works && recorder.filter(ChangeRecorder::lacksSnapshot).isPresent());
        return _ -> after;
    }

    /** Returns whether the recording is known to work. */
    private boolean record(BackupJobContext context) throws IOException {
        ChangeSource member = member(context);
        RecorderElection turn = RecorderElection.of(context.seen(), context.agreement());

        if (recorder.filter(it -> ObservedCluster.isSecond(it.cluster(), context.seen()))
                .isPresent()) {
            // The recorder keeps its state, so that it can continue if the operator keeps its cluster.
            recorder.get().close();
            return false;
        }
        if (recorder.isPresent()) {
            context.facts().newestListed().ifPresent(it -> recorder.get().sawSnapshotOf(it.cluster()));
            recorder = Optional.of(recorder.get().inPresentHistory());
            context.facts().fulfilledRequests().forEach(recorder.get().requests()::fulfilled);
            Optional<ChangeSource.Confirmed> confirmed;
            try {
                recorder.get().saveIfDue(member, turn);
            } finally {
                // The revision is also confirmed while the store fails, because the changes of that time are saved
                // later.
                confirmed = recorder.get().confirm(member);
            }
            if (confirmed.isPresent()) {
                renewObservation(context, confirmed.get().cluster());
                return proceed(recorder.get(), member, confirmed.get().revision(), turn, context.seen());
            }
        }
        ChangeSource.Position position;
        try {
            position = member.position();
        } catch (EtcdException _) {
            return false; // The rounds report a member that does not answer. Other nodes record meanwhile.
        }
        return proceed(
                recorderOf(position.cluster(), context.seen()), member, position.revision(), turn, context.seen());
    }

    /** Asks for an early round, because after a start or a restore no job saves anything until a round has seen the member serve. */
    private void renewObservation(BackupJobContext context, ClusterId serving) {
        if (context.hasReached(nextWantedRound) && RecorderElection.isOutdated(context.seen(), serving)) {
            nextWantedRound = context.now().plus(BETWEEN_WANTED_ROUNDS);
            roundWanted.run();
        }
    }

    private boolean proceed(
            ChangeRecorder current, ChangeSource member, long revision, RecorderElection turn, Observation seen)
            throws IOException {
        if (!NodeFaultAdvice.mayBeIsolated(seen)) {
            current.sawPresentRevision();
        }
        current.proceed(
                member,
                revision,
                turn,
                dependencies.historyKeeper(dependencies.store().snapshots(seen), seen));
        return !current.waitsForStore();
    }

    private ChangeSource member(BackupJobContext context) {
        return dependencies.client().changesOf(dependencies.own(context.seen()));
    }

    private ChangeRecorder recorderOf(ClusterId cluster, Observation seen) throws IOException {
        if (recorder.filter(it -> it.cluster().equals(cluster)).isEmpty()) {
            if (recorder.isPresent()) {
                recorder.get().close();
            }
            recorder = Optional.of(new ChangeRecorder(
                    dependencies.store().snapshots(seen),
                    cluster,
                    new ChangeRecorder.Parts(
                            changesInterval().orElseThrow(), dependencies.clock(), limits, dependencies.database())));
        }
        return recorder.orElseThrow();
    }

    @Override
    public List<Finding> conditions(State state) {
        return state.failure().map(it -> JobFailure.failed(NAME, it.reason())).stream()
                .toList();
    }

    @Override
    public void finish(BackupJobContext last) {
        try {
            if (recorder.isPresent()) {
                recorder.get().finish(member(last), RecorderElection.of(last.seen(), last.agreement()));
            }
        } catch (IOException | EtcdException e) {
            log.info("the last changes are left to the next recorder: {}", FileErrors.describe(e));
        }
    }
}
