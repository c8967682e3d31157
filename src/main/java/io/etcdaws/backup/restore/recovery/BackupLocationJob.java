package io.etcdaws.backup.restore.recovery;

import io.etcdaws.backup.jobs.BackupJobContext;
import io.etcdaws.backup.jobs.BackupJobDependencies;
import io.etcdaws.backup.rules.BackupLocationRules;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.jobs.Job;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notes this node's {@code snapshot.location} in the group's tag. {@link BackupLocationRules} decides. */
public record BackupLocationJob(BackupJobDependencies dependencies, Supplier<RestorePortsProvider> restores)
        implements Job<BackupLocationJob.State, BackupJobContext> {
    private static final Logger log = LoggerFactory.getLogger(BackupLocationJob.class);

    /** AWS can take some seconds to show a new tag. */
    private static final Duration BETWEEN_WRITES = Duration.ofSeconds(10);

    private static final Duration DEADLINE = Duration.ofMinutes(5);

    public record State(MonotonicTime nextWrite) {}

    @Override
    public State initial() {
        return new State(MonotonicTime.LONG_AGO);
    }

    @Override
    public Duration retryAfter() {
        return Duration.ofMinutes(1);
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        return dependencies
                .settings()
                .backup()
                .snapshots()
                .location()
                .filter(_ -> context.fresh() && context.hasReached(state.nextWrite()))
                .flatMap(location -> BackupLocationRules.due(
                        context.seen(), location.toString(), context.facts().backupWorks()))
                .map(tag -> new Work<>(DEADLINE, () -> {
                    try (RestorePortsProvider access = restores.get()) {
                        log.info("{}", access.write(RecordChange.of(tag), context.seen()));
                    }
                    return _ -> new State(context.now().plus(BETWEEN_WRITES));
                }));
    }
}
