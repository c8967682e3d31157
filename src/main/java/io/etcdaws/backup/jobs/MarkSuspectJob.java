package io.etcdaws.backup.jobs;

import io.etcdaws.backup.rules.Provenance;
import io.etcdaws.backup.snapshot.DifferenceMark;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.membership.compare.CompareJob;
import io.etcdaws.model.Agreement;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.Occasion;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Marks this node's member and its snapshots in the store once its data is proven to differ. */
public record MarkSuspectJob(BackupParts parts) implements Job<MarkSuspectJob.State> {
    private static final Logger log = LoggerFactory.getLogger(MarkSuspectJob.class);

    /**
     * The state.
     *
     * @param unmarked the proof, until the snapshots are marked. The member may have been rebuilt by then
     */
    public record State(boolean hasProof, Optional<Agreement> unmarked, Instant markedAt) {}

    @Override
    public State initial() {
        return new State(false, Optional.empty(), Instant.MIN);
    }

    @Override
    public Duration retryAfter() {
        return parts.round().dividedBy(2);
    }

    @Override
    public boolean follows(Object other) {
        return other instanceof CompareJob.State
                || other instanceof ExtraSnapshotJob.State
                || other instanceof SnapshotJob.State;
    }

    @Override
    public State observed(State state, Occasion occasion) {
        boolean hasProof = hasProof(occasion);
        return new State(
                hasProof,
                hasProof && !state.hasProof() ? Optional.of(occasion.agreement()) : state.unmarked(),
                state.markedAt());
    }

    private static boolean hasProof(Occasion occasion) {
        return occasion.agreement().verdict() == Agreement.Verdict.PROVEN_TO_DIFFER;
    }

    /** Waits for a snapshot that is being saved, because it needs a mark, too. */
    @Override
    public Optional<Work<State>> due(State state, Occasion occasion) {
        return state.unmarked()
                .filter(proof -> parts.settings().snapshots().location().isPresent())
                .filter(proof -> occasion.stateOf(SnapshotJob.State.class)
                        .filter(SnapshotJob.State::missing)
                        .isEmpty())
                .filter(proof -> occasion.stateOf(ExtraSnapshotJob.State.class)
                        .filter(ExtraSnapshotJob.State::saving)
                        .isEmpty())
                .map(proof -> new Work<>(BackupJob.STORE_DEADLINE, () -> mark(proof, occasion.seen())));
    }

    private UnaryOperator<State> mark(Agreement proof, Observation seen) throws IOException {
        Snapshots snapshots = parts.store().snapshots(seen);
        Instant ofStore = snapshots.now();
        Optional<Instant> agreedAt = proof.agreedAt()
                .map(at -> ofStore.minus(Duration.between(at, parts.clock().instant())));
        snapshots
                .markSuspect(proof.of().orElseThrow(), agreedAt)
                .forEach(id -> log.warn("marked snapshot {} as suspect, because {}", id, Provenance.WHY_SUSPECT));
        new DifferenceMark(snapshots.group(), proof.of().orElseThrow()).write();
        Instant now = parts.clock().instant();
        return state -> new State(state.hasProof(), Optional.empty(), now);
    }
}
