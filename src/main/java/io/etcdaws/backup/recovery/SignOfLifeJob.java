package io.etcdaws.backup.recovery;

import io.etcdaws.backup.jobs.BackupJobContext;
import io.etcdaws.backup.jobs.BackupJobDependencies;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.rules.recovery.LastSignsOfLife;
import io.etcdaws.backup.rules.recovery.MemberPlacement;
import io.etcdaws.backup.rules.recovery.SignOfLife;
import io.etcdaws.backup.snapshot.SignOfLifeFiles;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.Condition;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobFailure;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Notes the cluster's revision and members while it serves, and saves them in the store. Without these signs, the backup of an idle
 * cluster would look like a backup that has failed.
 */
public final class SignOfLifeJob implements Job<SignOfLifeJob.State, BackupJobContext> {
    public static final String NAME = "sign-of-life";

    private static final Duration BETWEEN_SIGNS = Duration.ofSeconds(10);
    private static final Duration BETWEEN_CLEANUPS = Duration.ofMinutes(5);
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    /**
     * Holds the state of the job. Its times are on the monotonic clock, but the signs of life have the store's time.
     *
     * @param storeAhead how far the store's clock is ahead of the monotonic one, at least
     * @param failure why the store does not take the signs. This node still remembers them
     */
    public record State(
            LastSignsOfLife life,
            Instant nextSign,
            Instant nextCleanup,
            Optional<Duration> storeAhead,
            Optional<String> failure) {
        public BackupFacts.Fact<Snapshot> fact() {
            return new BackupFacts.SignsOfLife<>(life);
        }
    }

    private final BackupJobDependencies dependencies;

    public SignOfLifeJob(BackupJobDependencies dependencies) {
        this.dependencies = dependencies;
    }

    @Override
    public State initial() {
        return new State(LastSignsOfLife.NONE, Instant.MIN, Instant.MIN, Optional.empty(), Optional.empty());
    }

    @Override
    public State reloaded(State state, Settings before) {
        return isOn()
                ? new State(state.life(), Instant.MIN, Instant.MIN, Optional.empty(), Optional.empty())
                : initial();
    }

    @Override
    public Duration retryAfter() {
        return BETWEEN_SIGNS;
    }

    @Override
    public Optional<Instant> wakeAt(State state) {
        return Optional.of(state.nextSign());
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        boolean isDue = isOn()
                && context.hasReached(state.nextSign())
                && SignOfLife.mayBeGiven(context.seen(), context.agreement());
        return Work.when(isDue, DEADLINE, () -> {
            State after = step(state, context.seen());
            return any -> after;
        });
    }

    private boolean isOn() {
        return dependencies.settings().backup().recoverAfter().isPresent();
    }

    private boolean hasStore() {
        return dependencies.settings().backup().snapshots().location().isPresent();
    }

    private State step(State before, Observation seen) {
        Instant asked = dependencies.clock().instant();
        Instant nextSign = asked.plus(BETWEEN_SIGNS);
        ChangeSource.Confirmed read;
        List<MemberPlacement> members;
        try {
            read = dependencies.client().changesOf(dependencies.own(seen)).confirmed();
            members =
                    EtcdException.await(dependencies.client().members(dependencies.own(seen), true)).members().stream()
                            .map(member -> MemberPlacement.of(member, seen))
                            .toList();
        } catch (EtcdException e) {
            // A member without quorum is the rounds' concern.
            return new State(before.life(), nextSign, before.nextCleanup(), before.storeAhead(), before.failure());
        }
        Optional<Duration> ahead = before.storeAhead();
        Instant nextCleanup = before.nextCleanup();
        Optional<String> failure = Optional.empty();
        try {
            if (hasStore()) {
                SnapshotRepository snapshots = dependencies.store().snapshots(seen);
                boolean cleansUp = !asked.isBefore(nextCleanup);
                if (cleansUp) {
                    Instant told = snapshots.now();
                    ahead = Optional.of(Duration.between(dependencies.clock().instant(), told));
                }
                SignOfLifeFiles files = new SignOfLifeFiles(
                        snapshots.group(), dependencies.settings().backup().maxLoss());
                SignOfLife sign = signOf(read, asked, ahead).orElseThrow();
                files.write(sign, members);
                if (cleansUp) {
                    files.prune(sign);
                    nextCleanup = asked.plus(BETWEEN_CLEANUPS);
                }
            }
        } catch (IOException e) {
            failure = Optional.of(JobFailure.reason(e));
        }
        LastSignsOfLife life = signOf(read, asked, ahead)
                .map(sign -> before.life()
                        .and(new LastSignsOfLife(List.of(sign), members))
                        .pruned(dependencies.settings().backup().maxLoss()))
                .orElse(before.life());
        return new State(life, nextSign, nextCleanup, ahead, failure);
    }

    private Optional<SignOfLife> signOf(ChangeSource.Confirmed read, Instant asked, Optional<Duration> storeAhead) {
        return SignOfLife.timeOf(asked, dependencies.clock().toWallClock(asked), hasStore(), storeAhead)
                .map(at -> new SignOfLife(at, read.cluster(), read.revision()));
    }

    @Override
    public List<Condition> conditions(State state) {
        return state.failure().map(reason -> JobFailure.failed(NAME, reason)).stream()
                .toList();
    }
}
