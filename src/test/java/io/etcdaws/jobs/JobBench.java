package io.etcdaws.jobs;

import io.etcdaws.config.Defaults;
import io.etcdaws.config.Settings;
import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.etcd.MaintenanceClient;
import io.etcdaws.maintenance.OwnDisk;
import io.etcdaws.model.Agreement;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Observation;
import io.etcdaws.os.Threads;
import io.etcdaws.peersfile.WitnessStore;
import io.etcdaws.reconcile.MonotonicClock;
import io.etcdaws.reconcile.OpenConditions;
import io.etcdaws.rules.backup.Backups;
import io.etcdaws.rules.backup.RecordingHealth;
import io.etcdaws.rules.comparison.ComparisonSchedule;
import io.etcdaws.rules.comparison.CorruptAlarm;
import io.etcdaws.rules.comparison.Findings;
import io.etcdaws.rules.maintenance.Intervention;
import io.etcdaws.snapshot.Drill;
import io.etcdaws.snapshot.MemoryStore;
import io.etcdaws.snapshot.SnapshotStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;

/** Runs jobs in their real runners, on the test's clock and thread. Each call returns when all work has ended. */
final class JobBench implements Jobs.Reports {
    final OpenConditions conditions = new OpenConditions();
    final SharedStates states = new SharedStates();
    final Map<String, String> variables = new HashMap<>(Map.of("ETCD_AWS_SNAPSHOT_LOCATION", "file:///backup"));
    SnapshotStore store = new MemoryStore();
    MaintenanceClient client = answering(MaintenanceClient.class, Map.of());
    OwnDisk disk = answering(OwnDisk.class, Map.of());
    WitnessStore witnesses = answering(WitnessStore.class, Map.of());
    Drill drill = (snapshots, snapshot, seen) -> "it is good";
    Optional<Backups> backups = Optional.empty();
    Optional<RecordingHealth> recording = Optional.empty();

    /** Without it, the test itself waits for the work. */
    boolean awaitsWork = true;

    private final MonotonicClock clock;
    private final List<BehaviorTestKit<JobRunner.Command>> runners = new ArrayList<>();

    JobBench(MonotonicClock clock) {
        this.clock = clock;
    }

    /** A collaborator that has only these methods. */
    static <T> T answering(Class<T> type, Map<String, Supplier<Object>> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> Objects.requireNonNull(methods.get(method.getName()), method.getName())
                        .get()));
    }

    Jobs.Parts parts() {
        return new Jobs.Parts(
                Settings.load(Defaults.PERIODIC_MODE, variables),
                client,
                new BackupStore(seen -> store),
                drill,
                disk,
                witnesses,
                clock,
                conditions,
                this);
    }

    void start(String... names) {
        Jobs.ALL.stream().filter(entry -> List.of(names).contains(entry.name())).forEach(this::start);
    }

    void start(JobRunner.Entry<Jobs.Parts, ?> entry) {
        runners.add(BehaviorTestKit.create(JobRunner.create(entry, states, this::parts), entry.name()));
    }

    /** Stands in for the job that compares. */
    void verdict(Agreement agreement) {
        states.publish(new CompareJob.State(
                new Findings(agreement, Set.of(), 0, 0, Optional.empty()),
                ComparisonSchedule.of(Duration.ZERO, Duration.ZERO),
                CorruptAlarm.NONE,
                Instant.MIN,
                false,
                true));
    }

    void round(Observation seen) {
        tell(new JobRunner.RoundEnded(seen, true));
    }

    void reload() {
        tell(new JobRunner.Configure(new CompletableFuture<>()));
    }

    void tell(JobRunner.Command message) {
        runners.forEach(runner -> runner.getRef().tell(message));
        settle();
    }

    /** Lets the timer expire that each runner has started last. */
    void expireTimers() {
        runners.forEach(runner -> runner.getAllEffects().stream()
                .filter(Effect.TimerScheduled.class::isInstance)
                .reduce((first, second) -> second)
                .ifPresent(timer ->
                        runner.getRef().tell((JobRunner.Command) ((Effect.TimerScheduled<?>) timer).msg())));
        settle();
    }

    /** Handles all messages that have arrived. */
    void settle() {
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

    <T> T state(Class<T> type) {
        return Objects.requireNonNull(type.cast(states.all().get(type)));
    }

    List<Condition.Kind> kinds() {
        return conditions.all().stream().map(Condition::kind).toList();
    }

    @Override
    public void backups(Backups known) {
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
