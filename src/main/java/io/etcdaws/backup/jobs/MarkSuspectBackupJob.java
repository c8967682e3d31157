package io.etcdaws.backup.jobs;

import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.DataDifferenceMarkerFile;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.snapshot.SuspectSnapshotMarkers;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.jobs.Job;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Marks this node's member in the store while its data differs, and its snapshots once that is proven. */
public record MarkSuspectBackupJob(BackupJobDependencies dependencies)
        implements Job<MarkSuspectBackupJob.State, BackupJobContext> {
    private static final Logger log = LoggerFactory.getLogger(MarkSuspectBackupJob.class);

    /**
     * {@code unmarked} keeps the proof until the snapshots are marked, because the member may be rebuilt before then. {@code member} is the member
     * that has a {@link DataDifferenceMarkerFile}.
     */
    public record State(
            boolean hasProof,
            Optional<OwnDataAgreement> unmarked,
            Optional<MonotonicTime> markedAt,
            Optional<DataDirectory.Identity> member) {
        public BackupFacts.Fact<Snapshot> fact() {
            return new BackupFacts.SuspectMarks<>(markedAt);
        }
    }

    @Override
    public State initial() {
        return new State(false, Optional.empty(), Optional.empty(), Optional.empty());
    }

    @Override
    public Duration retryAfter() {
        return dependencies.round().dividedBy(2);
    }

    @Override
    public State observed(State state, BackupJobContext context) {
        boolean hasProof = hasProof(context);
        return new State(
                hasProof,
                hasProof && !state.hasProof() ? Optional.of(context.agreement()) : state.unmarked(),
                state.markedAt(),
                state.member());
    }

    private static boolean hasProof(BackupJobContext context) {
        return context.agreement().verdict() == OwnDataAgreement.Verdict.PROVEN_TO_DIFFER;
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        return dependencies.settings().backup().snapshots().location().isEmpty()
                ? Optional.empty()
                : dueForSnapshots(state, context).or(() -> dueForMember(state, context));
    }

    private Optional<Work<State>> dueForMember(State state, BackupJobContext context) {
        OwnDataAgreement verdict = context.agreement();
        Optional<DataDirectory.Identity> differing = verdict.of().filter(verdict::differs);
        boolean isMarked = state.member().equals(verdict.of());
        return Work.when(
                isMarked ? verdict.verdict() == OwnDataAgreement.Verdict.AGREES : differing.isPresent(),
                BackupJob.STORE_DEADLINE,
                () -> {
                    DataDifferenceMarkerFile mark = new DataDifferenceMarkerFile(
                            dependencies.store().snapshots(context.seen()).group(),
                            verdict.of().orElseThrow());
                    if (differing.isPresent()) {
                        mark.write();
                    } else {
                        mark.delete();
                    }
                    return it -> new State(it.hasProof(), it.unmarked(), it.markedAt(), differing);
                });
    }

    private Optional<Work<State>> dueForSnapshots(State state, BackupJobContext context) {
        return state.unmarked()
                .filter(_ -> context.facts().mayMarkSnapshots())
                .map(proof -> new Work<>(BackupJob.STORE_DEADLINE, () -> mark(proof, context.seen())));
    }

    private UnaryOperator<State> mark(OwnDataAgreement proof, Observation seen) throws IOException {
        SnapshotRepository snapshots = dependencies.store().snapshots(seen);
        Instant ofStore = snapshots.now();
        Optional<Instant> agreedAt = proof.agreedAt()
                .map(at -> ofStore.minus(at.until(dependencies.clock().now())));
        SuspectSnapshotMarkers.markSuspect(snapshots, proof.of().orElseThrow(), agreedAt)
                .forEach(id ->
                        log.warn("marked snapshot {} as suspect, because {}", id, SnapshotProvenance.WHY_SUSPECT));

        MonotonicTime now = dependencies.clock().now();
        return state -> new State(state.hasProof(), Optional.empty(), Optional.of(now), state.member());
    }
}
