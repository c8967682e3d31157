package io.etcdaws.startup.wiring;

import io.etcdaws.backup.jobs.LazySnapshotStore;
import io.etcdaws.backup.jobs.SharedBackupFacts;
import io.etcdaws.backup.restore.recovery.RestorePortsProvider;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.store.MemoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.maintenance.LocalDatabaseDirectory;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.peersfile.HighestLogIndexStore;
import io.etcdaws.membership.peersfile.LastAgreementStore;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.check.Finding;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.RunningDatabase;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.jobs.JobRunner;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.platform.os.Threads;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;

/** Runs jobs in their real runners, on the test's clock and thread. Each call returns when all work has ended. */
public final class JobBench implements JobRegistry.Reports {
    public final OpenConditions conditions = new OpenConditions();
    public final SharedBackupFacts facts = new SharedBackupFacts();
    public final Map<String, String> variables = new HashMap<>(Map.of("ETCD_AWS_SNAPSHOT_LOCATION", "file:///backup"));
    public SnapshotStore store = new MemoryStore();
    public MaintenanceClient client = answering(MaintenanceClient.class, Map.of());
    LocalDatabaseDirectory disk = answering(LocalDatabaseDirectory.class, Map.of());
    LastAgreementStore agreement = answering(LastAgreementStore.class, Map.of());
    public HighestLogIndexStore entries = answering(HighestLogIndexStore.class, Map.of());
    public RunningDatabase database = RunningDatabase.HIDDEN;
    public RestoreDrill drill = (_, _, _) -> "it is good";
    public RestorePortsProvider restores = answering(RestorePortsProvider.class, Map.of());
    public Optional<BackupStatus> backups = Optional.empty();
    public Optional<RecordingHealth> recording = Optional.empty();

    /** Without it, the test itself waits for the work. */
    public boolean awaitsWork = true;

    private final MonotonicClock clock;
    private final List<BehaviorTestKit<JobRunner.Command>> runners = new ArrayList<>();

    public JobBench(MonotonicClock clock) {
        this.clock = clock;
    }

    /** A collaborator that has only these methods. */
    public static <T> T answering(Class<T> type, Map<String, Supplier<Object>> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (_, method, _) -> Objects.requireNonNull(methods.get(method.getName()), method.getName())
                        .get()));
    }

    JobRegistry.Parts parts() {
        return new JobRegistry.Parts(
                Settings.load(Defaults.PERIODIC_MODE, variables),
                client,
                new LazySnapshotStore(_ -> store),
                drill,
                () -> restores,
                new JobRegistry.LocalStores(disk, agreement, _ -> {}, entries, database),
                clock,
                conditions,
                this);
    }

    public Actuators.SnapshotSaver lastSnapshots() {
        return jobsOfMember().lastSnapshots(parts()).orElseThrow();
    }

    public static JobRegistry jobsOfMember() {
        return new JobRegistry(JobRegistry.ALL);
    }

    public void start(String... names) {
        JobRegistry.ALL.stream()
                .filter(entry -> List.of(names).contains(entry.name()))
                .forEach(this::start);
    }

    public void start(JobEntry<?> entry) {
        runners.add(BehaviorTestKit.create(entry.runner(facts, this::parts), entry.name()));
    }

    /** Stands in for the job that compares. */
    public void verdict(OwnDataAgreement agreement) {
        facts.publish(new BackupFacts.Comparison<>(agreement));
    }

    public void round(Observation seen) {
        tell(new JobRunner.RoundEnded(seen, true));
    }

    public void reload() {
        tell(new JobRunner.Configure(new CompletableFuture<>()));
    }

    public void tell(JobRunner.Command message) {
        runners.forEach(runner -> runner.getRef().tell(message));
        settle();
    }

    /** Lets the timer expire that each runner has started last. */
    public void expireTimers() {
        runners.forEach(runner -> runner.getAllEffects().stream()
                .filter(Effect.TimerScheduled.class::isInstance)
                .reduce((_, second) -> second)
                .ifPresent(timer ->
                        runner.getRef().tell((JobRunner.Command) ((Effect.TimerScheduled<?>) timer).msg())));
        settle();
    }

    /** Handles all messages that have arrived. */
    public void settle() {
        Runnable restore = awaitsWork ? Threads.use(new Joining()) : () -> {};
        try {
            while (runners.stream().anyMatch(JobBench::hasMessages)) {
                runners.stream().filter(JobBench::hasMessages).forEach(BehaviorTestKit::runOne);
            }
        } finally {
            restore.run();
        }
    }

    private static boolean hasMessages(BehaviorTestKit<?> runner) {
        return runner.isAlive() && runner.selfInbox().hasMessages();
    }

    public List<Finding.Kind> kinds() {
        return conditions.all().stream().map(Finding::kind).toList();
    }

    @Override
    public void backups(BackupStatus known) {
        backups = Optional.of(known);
    }

    @Override
    public void recording(Optional<RecordingHealth> health) {
        recording = health;
    }

    @Override
    public void tried(Observation seen, Intervention intervention, ChangeOutcome outcome) {}

    private static final class Joining implements Threads.Scheduler {
        @Override
        public Runnable start(String name, Runnable work) {
            CompletableFuture.runAsync(work, task -> new Thread(task, name).start())
                    .join();
            return () -> {};
        }

        @Override
        public void await(CompletableFuture<?> future, Duration limit) {
            throw new AssertionError("a runner must not wait");
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    }
}
