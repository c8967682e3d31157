package io.etcdaws.backup.jobs;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.changes.UploadSpillBuffer;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.RecorderState;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.FakeChangeSource;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.jobs.JobRunner;
import io.etcdaws.startup.wiring.JobBench;
import io.etcdaws.startup.wiring.JobEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs the recorders of three nodes on a manual clock. They share one member and one store, which has a snapshot. Node {@code a} has the first turn. */
final class RecordingCluster implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(100);

    final FakeChangeSource etcd = new FakeChangeSource();
    final HandClock clock = new HandClock();
    final FaultyStore store;
    final SnapshotRepository snapshots;
    final ChangeFileDirectory files;
    Duration interval = Duration.ofSeconds(5);
    Duration snapshotInterval = Duration.ofMinutes(30);
    UploadSpillBuffer.Limits limits;

    private final Path directory;
    private final List<Program> running = new ArrayList<>();

    /** Stands for periodic mode on one node. */
    final class Program {
        private Optional<RecordChangesJob.State> published = Optional.empty();
        Observation seen;
        int roundsWanted;
        final JobBench jobs = new JobBench(clock);
        OwnDataAgreement agreement = OwnDataAgreement.UNKNOWN;
        RecorderState state = new RecorderState(
                new ClusterId(0),
                new ClusterId(0),
                false,
                Optional.empty(),
                Duration.ZERO,
                Duration.ZERO,
                Optional.empty(),
                Optional.empty());
        private MonotonicTime nextStep = clock.now();

        private Program(String node) {
            seen = observationOf(node);
            jobs.store = store;
            Object refused =
                    CompletableFuture.failedFuture(new EtcdException(EtcdException.Kind.UNSUPPORTED, "no hash"));
            Supplier<Object> noHash = () -> refused;
            jobs.client = JobBench.answering(
                    MaintenanceClient.class, Map.of("changesOf", () -> etcd, "preload", noHash, "status", noHash));
            jobs.variables.put("ETCD_AWS_CHANGES_INTERVAL", interval.toSeconds() + "s");
            jobs.variables.put("ETCD_AWS_SNAPSHOT_INTERVAL", snapshotInterval.toSeconds() + "s");
            jobs.start(JobEntry.of(
                            RecordChangesJob.NAME, parts -> new RecordChangesJob(parts, () -> roundsWanted++, limits))
                    .publishing(it -> {
                        published = Optional.of(it);
                        return it.fact();
                    }));
            jobs.start("extra-snapshot");
        }

        private void step() {
            jobs.verdict(agreement);
            jobs.round(seen);
            RecordChangesJob.State after = published.orElseThrow();
            state = after.recorder().orElse(state);
            nextStep = after.nextStep();
        }

        /** It takes no more steps, and saves nothing. */
        void kill() {
            nextStep = MonotonicTime.NEVER;
        }

        void stop() {
            running.remove(this);
            jobs.tell(new JobRunner.Stop(new CompletableFuture<>()));
        }
    }

    RecordingCluster(Path directory) throws IOException {
        this.directory = directory;
        store = new FaultyStore(directory.resolve("store"));
        store.clock = clock::instant;
        snapshots = SnapshotRepository.of(store, observationOf("a").group().name());
        files = snapshots.changesOf(Samples.CLUSTER);
        limits = new UploadSpillBuffer.Limits(16 * 1024 * 1024, directory, 0, 0);
        snapshots.writer().saveFrom(etcd::snapshot, clock.instant(), clock.instant());
        clock.forward(Duration.ofSeconds(1));
    }

    static Observation observationOf(String node) {
        return Scene.running(node, "a voter", "b voter", "c leader").observation();
    }

    Program start(String node) {
        Program program = new Program(node);
        running.add(program);
        return program;
    }

    /** Lets time pass without a write. */
    void idle(long seconds) {
        run(Duration.ofSeconds(seconds), 0);
    }

    /** Lets time pass with ten writes a second, and returns the last revision. */
    long busy(long seconds) {
        run(Duration.ofSeconds(seconds), 1);
        return etcd.write(0);
    }

    void run(Duration time, int writesPerTick) {
        for (long ticks = time.dividedBy(TICK); ticks > 0; ticks--) {
            etcd.write(writesPerTick);
            for (Program program : running) {
                etcd.awaitWatchesRead();
                if (!program.nextStep.isAfter(clock.now())) {
                    program.step();
                }
            }
            etcd.awaitWatchesRead();
            clock.forward(TICK);
        }
    }

    List<ChangeFileName> saved() throws IOException {
        List<ChangeFileName> all = new ArrayList<>();
        files.visitAfter(0, all::add);
        return all;
    }

    /** Returns the revision that a restore reaches from an earlier one. It reads and checks each file. */
    long restorableFrom(long revision) throws IOException {
        Path copies = Files.createTempDirectory(directory, "copies");
        return FetchedChanges.from(files, revision, PointInTime.LATEST, Long.MAX_VALUE, copies)
                .revision();
    }

    /** Returns the revisions of the snapshots, the oldest first. */
    List<Long> snapshotRevisions() throws IOException {
        return snapshots.catalog().readable().stream()
                .map(Snapshot::revision)
                .sorted()
                .toList();
    }

    @Override
    public void close() {
        List.copyOf(running).forEach(Program::stop);
    }
}
