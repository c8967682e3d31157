package io.etcdaws.backup.restore.recovery;

import io.etcdaws.backup.jobs.BackupJobDependencies;
import io.etcdaws.backup.restore.rules.recovery.MemberlessLaunchHookRules;
import io.etcdaws.backup.snapshot.SignOfLifeFiles;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.Observation;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes this node's launch hook if an automatic recovery could otherwise wait for ever. {@link MemberlessLaunchHookRules} decides. */
public final class LaunchHookJob implements Job<LaunchHookJob.State, JobContext> {
    private static final Logger log = LoggerFactory.getLogger(LaunchHookJob.class);
    private static final Duration BETWEEN_LOOKS = Duration.ofMinutes(1);
    private static final Duration DEADLINE = Duration.ofMinutes(5);

    /** {@code blockingSince} says since when the hook may have blocked a replacement. It is empty if the hook blocks none. */
    public record State(Optional<MonotonicTime> blockingSince, MonotonicTime nextLook) {}

    private final BackupJobDependencies dependencies;
    private final Supplier<RestorePortsProvider> restores;

    public LaunchHookJob(BackupJobDependencies dependencies, Supplier<RestorePortsProvider> restores) {
        this.dependencies = dependencies;
        this.restores = restores;
    }

    @Override
    public State initial() {
        return new State(Optional.empty(), MonotonicTime.LONG_AGO);
    }

    @Override
    public Duration retryAfter() {
        return BETWEEN_LOOKS;
    }

    @Override
    public State observed(State state, JobContext context) {
        Observation seen = context.seen();
        return dependencies.settings().backup().recoverAfter().isPresent()
                        && new MemberlessLaunchHookRules(seen).isPossible()
                ? new State(Optional.of(state.blockingSince().orElse(seen.now())), state.nextLook())
                : initial();
    }

    @Override
    public Optional<Work<State>> due(State state, JobContext context) {
        MemberlessLaunchHookRules rule = new MemberlessLaunchHookRules(context.seen());
        boolean isDue = context.fresh()
                && context.hasReached(state.nextLook())
                && state.blockingSince().filter(rule::hasLasted).isPresent();
        return Work.when(isDue, DEADLINE, () -> {
            if (!rule.needsSigns() || haveSignsEnded(rule)) {
                complete(rule);
            }
            return latest -> new State(latest.blockingSince(), context.now().plus(BETWEEN_LOOKS));
        });
    }

    private boolean haveSignsEnded(MemberlessLaunchHookRules rule) throws IOException {
        if (dependencies.settings().backup().snapshots().location().isEmpty()) {
            return false;
        }
        SnapshotRepository store = dependencies.store().snapshots(rule.seen());
        Instant now = store.now();
        return rule.haveEnded(
                new SignOfLifeFiles(
                                store.group(), dependencies.settings().backup().maxLoss())
                        .read(now),
                now);
    }

    private void complete(MemberlessLaunchHookRules rule) throws CommandFailedException, IOException {
        try (RestorePortsProvider access = restores.get()) {
            String done = access.completeLaunchHook(rule.seen());
            log.info("{}; {}", rule.describe(), done);
        }
    }
}
