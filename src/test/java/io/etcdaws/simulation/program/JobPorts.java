package io.etcdaws.simulation.program;

import io.etcdaws.backup.jobs.LazySnapshotStore;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.maintenance.LocalDatabaseDirectory;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.peersfile.HighestLogIndexStore;
import io.etcdaws.membership.peersfile.LastAgreementStore;
import io.etcdaws.membership.round.Reconciler;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.RunningDatabase;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.checker.Violation;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.startup.wiring.JobBench;
import io.etcdaws.startup.wiring.JobRegistry;
import io.etcdaws.startup.wiring.PeriodicMode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The real periodic mode and jobs of one copy of the program, connected to the models. */
public final class JobPorts
        implements LocalDatabaseDirectory, LastAgreementStore, HighestLogIndexStore, JobRegistry.Reports {
    public static final Duration SNAPSHOT_INTERVAL = Duration.ofSeconds(40);
    public static final Duration RETENTION = Duration.ofSeconds(60);
    public static final Duration RECOVER_AFTER = Duration.ofSeconds(20);

    private static final Settings DEFAULTS = Settings.load(Defaults.PERIODIC_MODE, Map.of());
    private static final Defaults<Settings> SETTINGS =
            Defaults.of(DEFAULTS).with("reconcile", Program.settings(ReconcileSettings.Mode.PERIODIC));

    final JobRegistry jobs = JobBench.jobsOfMember();
    final OpenConditions conditions = new OpenConditions();

    private final Simulation world;
    private final Program program;
    private final MonotonicClock clock;
    private Optional<Actuators.SnapshotSaver> saver = Optional.empty();
    private int loads;

    JobPorts(Simulation world, Program program, MonotonicClock clock) {
        this.world = world;
        this.program = program;
        this.clock = clock;
        conditions.listen((begun, _) -> conditionsChanged(begun));
    }

    @Override
    public void roundWanted() {
        program.wantRound();
    }

    Behavior<PeriodicMode.Command> periodicMode(
            BiFunction<Optional<ClusterId>, CompletableFuture<RunResult>, Behavior<Reconciler.Command>> reconciler,
            CompletableFuture<RunResult> result) {
        return Behaviors.setup(context -> PeriodicMode.create(
                new PeriodicMode.Parts(
                        Optional.empty(),
                        this::load,
                        (settings, seenEarlier, outcome) -> {
                            JobRegistry.Parts parts = parts(settings);
                            jobs.configure(context, parts);
                            saver = jobs.lastSnapshots(parts);
                            return reconciler.apply(seenEarlier, outcome);
                        },
                        jobs::stop,
                        problem -> problem.ifPresent(this::broke),
                        Runnable::run),
                load(),
                result));
    }

    /** Each time, a setting has changed. On some nodes it is one of the backup, whose jobs then begin anew. */
    private Settings load() {
        loads++;
        Optional<URI> location = Optional.of(URI.create("s3://bucket")).filter(_ -> world.plan.has(Option.SNAPSHOTS));
        Optional<Duration> recording =
                DEFAULTS.backup().changes().interval().filter(_ -> world.plan.has(Option.RECORDING));
        Duration interval = world.plan.has(Option.RARE_SNAPSHOTS)
                ? DEFAULTS.backup().snapshots().interval()
                : SNAPSHOT_INTERVAL;
        // Another endpoint makes the jobs forget what they know about the store.
        URI endpoint = URI.create("https://store-" + loads * (program.startedAt % 2));
        return SETTINGS.with("compareIntervalPerGigabyte", Duration.ofHours(loads))
                .with(
                        "backup.snapshots",
                        new Settings.SnapshotPart(
                                location, interval, Optional.of(endpoint), Optional.empty(), Optional.empty()))
                .with("backup.changes", new Settings.ChangesPart(recording, Optional.of(RETENTION)))
                .with("backup.recoverAfter", Optional.of(RECOVER_AFTER).filter(_ -> program.machine.recovers))
                .with("backup.maxLoss", world.plan.maxLoss())
                .build();
    }

    private JobRegistry.Parts parts(Settings settings) {
        return new JobRegistry.Parts(
                settings,
                new MaintenancePort(world, program),
                new LazySnapshotStore(_ -> world.store.portOf(program)),
                this::drill,
                () -> new RecoveryRun(world, program),
                new JobRegistry.LocalStores(this, this, this::keepVerdict, this, RunningDatabase.HIDDEN),
                clock,
                conditions,
                this);
    }

    Optional<Actuators.SnapshotSaver> lastSnapshots() {
        return saver.map(real -> (seen, stopped) -> real.save(seen, stopped).whenComplete((saved, failure) -> {
            if (failure == null) {
                world.note(program.machine.id.value(), saved);

            } else if (program.alive() && !(failure instanceof IOException || failure instanceof EtcdException)) {
                broke("the last snapshot: " + failure);
            }
        }));
    }

    public boolean reports(Finding.Kind kind) {
        return conditions.all().stream().anyMatch(it -> it.kind() == kind);
    }

    public boolean knowsThatItDiffers() {
        return Optional.ofNullable(program.last)
                .flatMap(RoundResult::observation)
                .flatMap(Observation::identity)
                .filter(jobs.agreement()::differs)
                .isPresent();
    }

    private void conditionsChanged(List<Finding> begun) {
        if (program.alive()) {
            begun.forEach(it -> world.note(program.machine.id.value(), "reports: " + it.message()));
            conditions.all().stream()
                    .map(Finding::message)
                    .filter(it -> it.contains("unexpected error"))
                    .forEach(this::broke);
        }
    }

    private void broke(String how) {
        world.fail(new Violation("NoJobBreaks", program + ": " + how));
    }

    /** Stands in for etcdutl and a scratch etcd. */
    private String drill(SnapshotRepository snapshots, Snapshot snapshot, Observation seen) throws IOException {
        try (InputStream data = snapshots.open(snapshot)) {
            return seen.self().id() + " restored revision "
                    + DatabaseImage.of(data.readAllBytes()).keys().revision();
        }
    }

    @Override
    public void tried(Observation seen, Intervention intervention, ChangeOutcome outcome) {
        world.note(program.machine.id.value(), "tried to " + intervention.text());
        world.coverage.acted("intervened by the rule " + intervention.reason().rule());
    }

    @Override
    public OptionalLong freeBytes() {
        return OptionalLong.of(program.machine.shortOfRoom ? 0 : MaintenancePort.QUOTA);
    }

    @Override
    public List<Path> unfinishedCopies() {
        return List.of();
    }

    @Override
    public ReadResult<LastAgreement> read() {
        return ReadResult.of(program.machine.lastAgreement);
    }

    @Override
    public void write(LastAgreement lastAgreement) throws IOException {
        if (!program.alive() || program.machine.fileUnwritable) {
            throw new IOException("the file cannot be written");
        }
        program.machine.lastAgreement = Optional.of(lastAgreement);
    }

    @Override
    public OptionalLong stampOfData() {
        DataDisk data = program.machine.data;
        return data == null || !world.plan.dataSeen()
                ? OptionalLong.empty()
                : OptionalLong.of(Objects.hash(data.self, data.committed));
    }

    @Override
    public void note(Identity of, long entry) throws IOException {
        if (!program.alive() || program.machine.fileUnwritable) {
            throw new IOException("the file cannot be written");
        }
        program.machine.notedEntry = Map.of(of, entry);
        program.machine.notedVolume = program.machine.volume;
    }

    @Override
    public long lastApplied(Identity of) {
        DataDisk data = program.machine.data;
        long inDatabase = Optional.ofNullable(data)
                .filter(it -> world.plan.dataSeen() && of.equals(new Identity(it.self, it.cluster)))
                .map(it -> it.committed)
                .map(it -> it.index())
                .orElse(0);
        return Math.max(inDatabase, program.machine.notedEntry.getOrDefault(of, 0L));
    }

    private void keepVerdict(OwnDataAgreement verdict) throws IOException {
        DataDisk data = program.machine.data;
        if (!program.alive() || program.machine.fileUnwritable) {
            throw new IOException("the file cannot be written");
        }
        if (data != null && world.plan.dataSeen()) {
            OwnDataAgreement.Verdict its = verdict.about(new DataDirectory.Identity(data.self, data.cluster));
            if (its != OwnDataAgreement.Verdict.UNKNOWN) {
                data.notedAsDiffering = its != OwnDataAgreement.Verdict.AGREES;
            }
        }
    }
}
