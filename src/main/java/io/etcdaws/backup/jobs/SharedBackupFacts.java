package io.etcdaws.backup.jobs;

import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.rules.jobs.BackupFacts.Fact;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.Observation;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.jobs.JobLink;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Holds the latest {@link BackupFacts}, and wakes the jobs that wait for a fact. It is thread-safe. */
public final class SharedBackupFacts {
    private final List<Consumer<Fact<Snapshot>>> followers = new ArrayList<>();
    private volatile BackupFacts<Snapshot> latest = BackupFacts.none();

    public BackupFacts<Snapshot> latest() {
        return latest;
    }

    /** Also wakes jobs if the fact is unchanged, because their work may have become due with time. */
    public synchronized void publish(Fact<Snapshot> fact) {
        latest = latest.with(fact);
        followers.forEach(follower -> follower.accept(fact));
    }

    private synchronized void addFollower(Consumer<Fact<Snapshot>> follower) {
        followers.add(follower);
    }

    public <S> JobLink<S, BackupJobContext> link(
            Function<S, Optional<Fact<Snapshot>>> factOf, Predicate<Fact<?>> wakes) {
        return new JobLink<>() {
            @Override
            public BackupJobContext context(Observation seen, boolean fresh, MonotonicTime now, Instant wallClock) {
                return new BackupJobContext(seen, fresh, now, wallClock, latest);
            }

            @Override
            public void publish(S state) {
                factOf.apply(state).ifPresent(SharedBackupFacts.this::publish);
            }

            @Override
            public void follow(Runnable wake) {
                addFollower(fact -> {
                    if (wakes.test(fact)) {
                        wake.run();
                    }
                });
            }
        };
    }
}
