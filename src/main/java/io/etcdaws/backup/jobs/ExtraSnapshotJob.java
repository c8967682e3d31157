package io.etcdaws.backup.jobs;

import io.etcdaws.backup.record.SnapshotRequests;
import io.etcdaws.backup.rules.Provenance;
import io.etcdaws.backup.rules.RecorderTurn;
import io.etcdaws.backup.rules.SnapshotTurn;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.platform.jobs.Occasion;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves the snapshots outside the schedule. {@link RecordJob} and {@link DrillJob} ask for one with a request in their state. */
public record ExtraSnapshotJob(BackupParts parts) implements BackupJob<ExtraSnapshotJob.State> {
    private static final Logger log = LoggerFactory.getLogger(ExtraSnapshotJob.class);

    /** Each is kept for a day, so clients that create users all the time must not cause too many. */
    private static final int MOST_PER_INTERVAL = 30;

    /**
     * The state.
     *
     * @param fulfilled the requests that were open when {@code saved} began
     * @param saving holds from when a snapshot is due until its work has ended
     */
    public record State(
            List<SnapshotRequests.Request> fulfilled, Optional<Snapshot> saved, Instant next, boolean saving) {
        Optional<Snapshot> savedFor(SnapshotRequests.Request request) {
            return saved.filter(any -> fulfilled.contains(request));
        }
    }

    @Override
    public State initial() {
        return new State(List.of(), Optional.empty(), Instant.MIN, false);
    }

    @Override
    public Duration retryAfter() {
        return Collections.min(List.of(interval().dividedBy(MOST_PER_INTERVAL), Duration.ofMinutes(1)));
    }

    @Override
    public boolean follows(Object other) {
        return other instanceof RecordJob.State recording && recording.request().isPresent();
    }

    @Override
    public State observed(State state, Occasion occasion) {
        return new State(
                state.fulfilled(),
                state.saved(),
                state.next(),
                state.saving() || wanted(state, occasion).isPresent());
    }

    @Override
    public Optional<Work<State>> due(State state, Occasion occasion) {
        return Work.when(state.saving(), BackupJob.copyDeadline(occasion.seen()), () -> {
            Optional<SnapshotRequests.Request> request = wanted(state, occasion);
            return request.isPresent()
                    ? save(request.get(), occasion)
                    : it -> new State(it.fulfilled(), it.saved(), it.next(), false);
        });
    }

    private static Optional<SnapshotRequests.Request> wanted(State state, Occasion occasion) {
        return requests(occasion).stream()
                .filter(it -> !state.fulfilled().contains(it) && occasion.hasReached(state.next()))
                .findFirst();
    }

    private static List<SnapshotRequests.Request> requests(Occasion occasion) {
        Optional<SnapshotRequests.Request> ofRecorder = occasion.stateOf(RecordJob.State.class)
                .flatMap(RecordJob.State::request)
                .filter(any ->
                        !RecorderTurn.of(occasion.seen(), occasion.agreement()).differs());
        Optional<SnapshotRequests.Request> ofDrill = occasion.stateOf(DrillJob.State.class)
                .flatMap(DrillJob.State::request)
                .filter(any ->
                        SnapshotTurn.of(occasion.seen(), occasion.agreement()).eligible());
        return Stream.concat(ofRecorder.stream(), ofDrill.stream()).toList();
    }

    /** If another snapshot has the same name, it may have begun before the request. */
    private UnaryOperator<State> save(SnapshotRequests.Request request, Occasion occasion) throws IOException {
        List<SnapshotRequests.Request> open = requests(occasion);
        Snapshots snapshots = parts.store().snapshots(occasion.seen());
        Instant now = snapshots.now();
        Optional<Snapshot> saved = snapshots
                .from(Provenance.UNKNOWN, parts.confirmer(occasion.seen()))
                .saveFrom(parts.client().changesOf(parts.own(occasion.seen()))::snapshot, now, now);
        saved.ifPresent(it -> log.info(
                "saved snapshot {} (revision {}), because {}{}",
                it.id(),
                it.revision(),
                request.because(),
                it.provenance().remark()));
        return state -> saved.filter(it -> !it.isSuspect()).isPresent()
                ? new State(open, saved, occasion.now().plus(interval().dividedBy(MOST_PER_INTERVAL)), false)
                : new State(state.fulfilled(), state.saved(), occasion.now().plus(retryAfter()), false);
    }
}
