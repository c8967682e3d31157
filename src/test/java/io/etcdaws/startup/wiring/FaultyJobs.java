package io.etcdaws.startup.wiring;

import io.etcdaws.backup.jobs.BackupJobContext;
import io.etcdaws.backup.jobs.LazySnapshotStore;
import io.etcdaws.backup.restore.recovery.RestorePortsProvider;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.maintenance.LocalDatabaseDirectory;
import io.etcdaws.membership.compare.ComparisonVerdictStore;
import io.etcdaws.membership.peersfile.HighestLogIndexStore;
import io.etcdaws.membership.peersfile.LastAgreementStore;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.RunningDatabase;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The program's jobs, with a store, an etcd and a disk that hang or throw. What hangs ignores interrupts, as a lost NFS mount does. */
public final class FaultyJobs implements AutoCloseable {
    public final OpenConditions conditions = new OpenConditions();
    public final JobRegistry jobs;

    /** The names of the threads that have met the fault. */
    public final Set<String> caught = ConcurrentHashMap.newKeySet();

    private final boolean hangs;
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    public FaultyJobs(List<String> names, boolean hangs) {
        this.hangs = hangs;
        this.jobs = new JobRegistry(JobRegistry.ALL.stream()
                .filter(entry -> names.contains(entry.name()))
                .<JobEntry<?>>map(this::alwaysDue)
                .toList());
    }

    public static List<String> names() {
        return JobRegistry.ALL.stream().map(JobEntry::name).toList();
    }

    public JobRegistry.Parts parts(Settings settings, MonotonicClock clock) {
        return new JobRegistry.Parts(
                settings,
                faulty(MaintenanceClient.class),
                new LazySnapshotStore(_ -> faulty(SnapshotStore.class)),
                faulty(RestoreDrill.class),
                () -> faulty(RestorePortsProvider.class),
                new JobRegistry.LocalStores(
                        faulty(LocalDatabaseDirectory.class),
                        faulty(LastAgreementStore.class),
                        faulty(ComparisonVerdictStore.class),
                        faulty(HighestLogIndexStore.class),
                        faulty(RunningDatabase.class)),
                clock,
                conditions,
                (_, _, _) -> {});
    }

    private <T> T faulty(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            if (method.getName().equals("close")) {
                return null;
            }
            throw fault();
        }));
    }

    private RuntimeException fault() {
        caught.add(Thread.currentThread().getName());
        if (hangs) {
            released.join();
        }
        return new IllegalStateException("broken");
    }

    /** A job that waits for another one's result gets work that meets the fault directly. */
    private <S> JobEntry<S> alwaysDue(JobEntry<S> entry) {
        Function<JobRegistry.Parts, Job<S, ? super BackupJobContext>> create = parts -> new Job<S, BackupJobContext>() {
            private final Job<S, ? super BackupJobContext> real = entry.create().apply(parts);

            @Override
            public S initial() {
                return real.initial();
            }

            @Override
            public Duration retryAfter() {
                return real.retryAfter();
            }

            @Override
            public S observed(S state, BackupJobContext context) {
                return real.observed(state, context);
            }

            @Override
            public Optional<Work<S>> due(S state, BackupJobContext context) {
                return real.due(state, context)
                        .or(() -> Work.when(true, Duration.ofMinutes(10), () -> {
                            throw fault();
                        }));
            }
        };
        return new JobEntry<>(entry.name(), create, entry.factOf(), _ -> false);
    }

    @Override
    public void close() {
        released.complete(null);
    }
}
