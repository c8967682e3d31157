package io.etcdaws.changes;

import io.etcdaws.etcd.ChangeSource;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.model.ClusterId;
import io.etcdaws.model.Observation;
import io.etcdaws.rules.backup.RecorderState;
import io.etcdaws.rules.backup.RecorderTurn;
import io.etcdaws.snapshot.SnapshotStore;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the recorder of whichever cluster this node's member belongs to, and keeps track of its failures. Blocks. For one thread. */
final class RecorderSteps {
    private static final Logger log = LoggerFactory.getLogger(RecorderSteps.class);

    /** How often the member is asked for its revision. */
    private static final Duration BETWEEN_STEPS = Duration.ofSeconds(2);

    private final ChangeRecorder.Parts outer;
    private final Recorder.Parts parts;
    private Optional<SnapshotStore> store = Optional.empty();
    private Optional<Recorder> recorder = Optional.empty();
    private Optional<String> problem = Optional.empty();
    private Instant failingSince = Instant.MIN;

    RecorderSteps(ChangeRecorder.Parts outer, Executor background, Overflow.Limits limits) {
        this.outer = outer;
        this.parts = new Recorder.Parts(
                outer.interval(), outer.snapshotInterval(), outer.clock(), outer.monotonic(), background, limits);
    }

    /** Does what is due, and returns the pause until the next step. */
    Duration step(Observation seen) {
        ChangeSource member = outer.member().apply(seen);
        RecorderTurn turn = RecorderTurn.of(seen, outer.agreement().get());
        try {
            work(seen, member, turn);
        } catch (IOException | RuntimeException e) {
            failed(e);
        }
        Instant now = parts.monotonic().instant();
        Optional<RecorderState.Failure> failure =
                problem.map(reason -> new RecorderState.Failure(reason, Duration.between(failingSince, now)));
        recorder.ifPresent(it -> outer.state().accept(it.state(failure)));
        Duration untilSave = recorder.flatMap(Recorder::nextSave)
                .map(next -> Duration.between(now, next))
                .orElse(BETWEEN_STEPS);
        return untilSave.isNegative() ? Duration.ZERO : Collections.min(List.of(untilSave, BETWEEN_STEPS));
    }

    private void work(Observation seen, ChangeSource member, RecorderTurn turn) throws IOException {
        if (recorder.isPresent()) {
            recorder.get().saveIfDue(member, turn);
        }
        Optional<ChangeSource.Position> position = positionOf(member);
        if (position.isEmpty()) {
            return;
        }
        Recorder current = recorderOf(position.get().cluster(), seen);
        current.proceed(member, position.get().revision(), turn);
        if (problem.isPresent() && !current.waitsForStore()) {
            log.info("the changes can be recorded again");
            problem = Optional.empty();
        }
    }

    /** A member that does not answer is the rounds' concern. Other nodes record meanwhile. */
    private static Optional<ChangeSource.Position> positionOf(ChangeSource member) {
        try {
            return Optional.of(member.position());
        } catch (EtcdException e) {
            return Optional.empty();
        }
    }

    private Recorder recorderOf(ClusterId cluster, Observation seen) throws IOException {
        if (recorder.filter(it -> it.cluster().equals(cluster)).isEmpty()) {
            if (recorder.isPresent()) {
                recorder.get().close();
            }
            store = Optional.of(store.orElseGet(() -> outer.store().apply(seen)));
            recorder = Optional.of(
                    new Recorder(Snapshots.of(store.get(), seen.group().name()), cluster, parts));
        }
        return recorder.orElseThrow();
    }

    /** Logs only the first failure in a row, because the reasons may differ in every attempt. */
    private void failed(Exception failure) {
        String reason = failure instanceof IOException || failure instanceof EtcdException
                ? String.valueOf(failure.getMessage())
                : failure.toString();
        if (problem.isEmpty()) {
            log.warn("cannot record the changes: {}; trying again", reason);
            failingSince = parts.monotonic().instant();
        }
        problem = Optional.of(reason);
    }

    /** Saves the last changes, and closes the store. */
    void finish(Observation seen) {
        try {
            if (recorder.isPresent()) {
                recorder.get()
                        .finish(
                                outer.member().apply(seen),
                                RecorderTurn.of(seen, outer.agreement().get()));
            }
        } catch (IOException | RuntimeException e) {
            log.info("the last changes are left to the next recorder: {}", e.getMessage());
        } finally {
            store.ifPresent(SnapshotStore::close);
        }
    }
}
