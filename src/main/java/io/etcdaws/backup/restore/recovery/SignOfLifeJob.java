package io.etcdaws.backup.restore.recovery;

import io.etcdaws.backup.jobs.BackupJobContext;
import io.etcdaws.backup.jobs.BackupJobDependencies;
import io.etcdaws.backup.restore.rules.recovery.LastSignsOfLife;
import io.etcdaws.backup.restore.rules.recovery.MemberPlacement;
import io.etcdaws.backup.restore.rules.recovery.SignOfLife;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.SignOfLifeFiles;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.time.MonotonicTime;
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
     * Holds the state of the job. The signs of life have the store's time.
     *
     * @param storeOffset is the least {@linkplain MonotonicTime#offsetOf offset} that the store's clock can have
     * @param failure says why the store does not take the signs. This node still remembers them
     */
    public record State(
            LastSignsOfLife life,
            MonotonicTime nextSign,
            MonotonicTime nextCleanup,
            Optional<Duration> storeOffset,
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
        return new State(
                LastSignsOfLife.NONE,
                MonotonicTime.LONG_AGO,
                MonotonicTime.LONG_AGO,
                Optional.empty(),
                Optional.empty());
    }

    @Override
    public State reloaded(State state, Settings before) {
        return isOn()
                ? new State(
                        state.life(),
                        MonotonicTime.LONG_AGO,
                        MonotonicTime.LONG_AGO,
                        Optional.empty(),
                        Optional.empty())
                : initial();
    }

    @Override
    public Duration retryAfter() {
        return BETWEEN_SIGNS;
    }

    @Override
    public Optional<MonotonicTime> wakeAt(State state) {
        return Optional.of(state.nextSign());
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        boolean isDue = isOn()
                && context.hasReached(state.nextSign())
                && SignOfLife.mayBeGiven(context.seen(), context.agreement());
        return Work.when(isDue, DEADLINE, () -> {
            State after = step(state, context.seen());
            return _ -> after;
        });
    }

    private boolean isOn() {
        return dependencies.settings().backup().recoverAfter().isPresent();
    }

    private boolean hasStore() {
        return dependencies.settings().backup().snapshots().location().isPresent();
    }

    private State step(State before, Observation seen) {
        MonotonicTime asked = dependencies.clock().now();
        MonotonicTime nextSign = asked.plus(BETWEEN_SIGNS);
        ChangeSource.Confirmed read;
        List<MemberPlacement> members;
        try {
            read = dependencies.client().changesOf(dependencies.own(seen)).confirmed();
            members =
                    EtcdException.await(dependencies.client().members(dependencies.own(seen), true)).members().stream()
                            .map(member -> MemberPlacement.of(member, seen))
                            .toList();
        } catch (EtcdException _) {
            // The rounds report a member without quorum.
            return new State(before.life(), nextSign, before.nextCleanup(), before.storeOffset(), before.failure());
        }
        Optional<Duration> offset = before.storeOffset();
        MonotonicTime nextCleanup = before.nextCleanup();
        Optional<String> failure = Optional.empty();
        try {
            if (hasStore()) {
                SnapshotRepository snapshots = dependencies.store().snapshots(seen);
                boolean cleansUp = !asked.isBefore(nextCleanup);
                if (cleansUp) {
                    Instant told = snapshots.now();
                    offset = Optional.of(dependencies.clock().now().offsetOf(told));
                }
                SignOfLifeFiles files = new SignOfLifeFiles(
                        snapshots.group(), dependencies.settings().backup().maxLoss());
                SignOfLife sign = signOf(read, asked, offset).orElseThrow();
                files.write(sign, members);
                if (cleansUp) {
                    files.prune(sign);
                    nextCleanup = asked.plus(BETWEEN_CLEANUPS);
                }
            }
        } catch (IOException e) {
            failure = Optional.of(JobFailure.reason(e));
        }
        LastSignsOfLife life = signOf(read, asked, offset)
                .map(sign -> before.life()
                        .and(new LastSignsOfLife(List.of(sign), members))
                        .pruned(dependencies.settings().backup().maxLoss()))
                .orElse(before.life());
        return new State(life, nextSign, nextCleanup, offset, failure);
    }

    private Optional<SignOfLife> signOf(
            ChangeSource.Confirmed read, MonotonicTime asked, Optional<Duration> storeOffset) {
        return SignOfLife.timeOf(asked, dependencies.clock().toWallClock(asked), hasStore(), storeOffset)
                .map(at -> new SignOfLife(at, read.cluster(), read.revision()));
    }

    @Override
    public List<Finding> conditions(State state) {
        return state.failure().map(reason -> JobFailure.failed(NAME, reason)).stream()
                .toList();
    }
}
