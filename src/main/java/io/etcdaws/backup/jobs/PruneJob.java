package io.etcdaws.backup.jobs;

import io.etcdaws.backup.snapshot.BackupPruning;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.config.Settings.ChangesPart;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes what is no longer needed after this node has saved a snapshot. It waits for the drill, which reads older files. */
public record PruneJob(BackupJobDependencies parts) implements BackupJob<PruneJob.State> {
    private static final Logger log = LoggerFactory.getLogger(PruneJob.class);

    private static final Duration DEADLINE = Duration.ofHours(1);

    public record State(Optional<Snapshot> prunedAfter, Optional<String> refusal) {}

    @Override
    public State initial() {
        return new State(Optional.empty(), Optional.empty());
    }

    @Override
    public boolean follows(Object other) {
        return other instanceof RestoreDrillJob.State;
    }

    @Override
    public Optional<Work<State>> due(State state, JobContext context) {
        return context.stateOf(RestoreDrillJob.State.class)
                .flatMap(RestoreDrillJob.State::handled)
                .filter(saved -> !state.prunedAfter().equals(Optional.of(saved)))
                .map(saved -> new Work<>(DEADLINE, () -> prune(saved, state, context.seen())));
    }

    /** A store that must retain its files refuses to delete them. That is no failure. */
    private UnaryOperator<State> prune(Snapshot saved, State before, Observation seen) throws IOException {
        Duration retention =
                parts.settings().changes().retention().orElseThrow(() -> new IOException(ChangesPart.NO_PRUNING));
        BackupPruning pruning = new BackupPruning(parts.store().snapshots(seen), retention, saved.takenAt());
        try {
            pruning.delete(
                    id -> log.info("deleted snapshot {}, which is no longer needed", pruning.describe(id)),
                    changes -> log.info("deleted {}, which are no longer needed", changes));
            return state -> new State(Optional.of(saved), Optional.empty());
        } catch (IOException e) {
            Optional<String> refusal = Optional.of(JobFailure.reason(e));
            if (!refusal.equals(before.refusal())) {
                log.warn(refusal.get());
            }
            return state -> new State(Optional.of(saved), refusal);
        }
    }
}
