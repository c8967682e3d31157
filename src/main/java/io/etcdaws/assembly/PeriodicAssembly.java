package io.etcdaws.assembly;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.aws.CallListener;
import io.etcdaws.changes.ChangeRecorder;
import io.etcdaws.changes.RecordingWatcher;
import io.etcdaws.config.Overrides;
import io.etcdaws.config.Settings;
import io.etcdaws.etcd.Credentials;
import io.etcdaws.etcd.HttpChangeSource;
import io.etcdaws.etcd.HttpEtcdClient;
import io.etcdaws.maintenance.DatabaseKeeper;
import io.etcdaws.maintenance.Defragmenter;
import io.etcdaws.management.Liveness;
import io.etcdaws.management.ManagementServer;
import io.etcdaws.management.Metrics;
import io.etcdaws.management.OwnEtcd;
import io.etcdaws.management.Readiness;
import io.etcdaws.management.Status;
import io.etcdaws.model.Agreement;
import io.etcdaws.model.Endpoint;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.Policy.Role;
import io.etcdaws.peersfile.FilesystemPeersFile;
import io.etcdaws.peersfile.PeersFile;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.reconcile.LastSnapshots;
import io.etcdaws.reconcile.MonotonicClock;
import io.etcdaws.reconcile.RoundListener;
import io.etcdaws.reconcile.RunResult;
import io.etcdaws.restore.LocalDrill;
import io.etcdaws.rules.backup.Backups;
import io.etcdaws.rules.backup.Provenance;
import io.etcdaws.rules.backup.RecordingHealth;
import io.etcdaws.snapshot.ImmediateSnapshot;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.SnapshotKeeper;
import io.etcdaws.snapshot.SnapshotStore;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds periodic mode with the parts that only it has: health, metrics, status, snapshots and defragmentation. */
final class PeriodicAssembly implements Assembly.Listeners {
    private static final Logger log = LoggerFactory.getLogger(PeriodicAssembly.class);

    /** Six attempts of two calls, and a membership change. */
    private static final Duration LONGEST_ROUND = Duration.ofMinutes(5);

    private static final int ROUNDS_BETWEEN_DATABASE_CHECKS = 20;

    private final MonotonicClock clock = SystemMonotonicClock.start();
    private final Metrics metrics = new Metrics(clock, Version.read());
    private final Liveness liveness = new Liveness(clock, LONGEST_ROUND);
    private final Status status;
    private final MemberHealth health;
    private final Readiness readiness;
    private final SystemdNotifier systemd;
    private volatile OwnEtcd etcd = self -> CompletableFuture.completedFuture(new PeerState.Silent("not probed yet"));

    private PeriodicAssembly(Settings settings, Map<String, String> environment, Executor blocking) {
        this.status = new Status(clock, Version.read(), settings.policy().role());
        this.health = new MemberHealth(clock, status);
        this.readiness = readiness(settings, blocking);
        this.systemd = new SystemdNotifier(environment, blocking, SystemdNotifier::runSystemdNotify);
    }

    /** Periodic mode, starting with these settings. */
    static Behavior<PeriodicMode.Command> behavior(
            Overrides overrides,
            Map<String, String> environment,
            Settings settings,
            CompletableFuture<RunResult> result) {
        return Behaviors.setup(context -> {
            Executor blocking = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
            PeriodicAssembly periodic = new PeriodicAssembly(settings, environment, blocking);
            settings.managementAddress().ifPresent(address -> periodic.serve(context, address, result));
            PeriodicMode.Parts parts = new PeriodicMode.Parts(
                    overrides.file(),
                    () -> Settings.load(overrides, environment),
                    (current, outcome) -> new Assembly(current, periodic.clock, periodic).reconciler(outcome),
                    periodic.status::problem,
                    blocking);
            return PeriodicMode.create(parts, settings, result);
        });
    }

    private Readiness readiness(Settings settings, Executor blocking) {
        if (settings.policy().role() == Role.MEMBER) {
            return Readiness.ofMember(clock, LONGEST_ROUND, self -> etcd.probe(self));
        }
        PeersFile file = FilesystemPeersFile.at(settings.peersFile().path());
        return Readiness.ofProxy(
                clock,
                LONGEST_ROUND,
                () -> CompletableFuture.supplyAsync(() -> file.content().isPresent(), blocking));
    }

    /** Ends the run if the address cannot be used. */
    private void serve(ActorContext<?> context, InetSocketAddress address, CompletableFuture<RunResult> result) {
        ManagementServer.Pages pages = new ManagementServer.Pages(liveness, readiness, metrics, status);
        ManagementServer.start(context.getSystem(), address, pages).whenComplete((server, failure) -> {
            if (failure != null) {
                String message = String.valueOf(AwsFailure.causeOf(failure).getMessage());
                result.complete(new RunResult(ExitCode.CONFIGURATION, message));
            }
        });
    }

    @Override
    public RoundListener start(ActorContext<?> context, Settings settings, HttpEtcdClient client) {
        etcd = self ->
                client.probe(settings.etcd().endpoint(self), settings.etcd().probeTimeout());
        metrics.policy(settings.policy());
        List<RoundListener> listeners = new ArrayList<>(List.of(metrics, status, liveness, readiness, systemd));
        if (settings.policy().role() == Role.MEMBER) {
            listeners.add(startSnapshotKeeper(context, settings, client));
            listeners.add(startChangeRecorder(context, settings, client));
            listeners.add(startDatabaseKeeper(context, settings, client));
            listeners.add(health.start(context, settings, client));
            listeners.add(round -> metrics.agreement(health.agreement()));
        }
        return RoundListener.all(listeners).withConditions(health::conditions);
    }

    /** Not the keeper's task: a drill may keep it busy for longer than a spot instance has left. */
    @Override
    public Optional<LastSnapshots.Saver> snapshots(ActorContext<?> context, Settings settings, HttpEtcdClient client) {
        ActorSystem<?> system = context.getSystem();
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        return settings.snapshots()
                .location()
                .map(location -> seen -> CompletableFuture.supplyAsync(
                        () -> saveLastSnapshot(location, seen, settings, client, system), blocking));
    }

    private String saveLastSnapshot(
            URI location, Observation seen, Settings settings, HttpEtcdClient client, ActorSystem<?> system) {
        Endpoint own = settings.etcd().endpoint(seen.self().address());
        try (SnapshotStore store = SnapshotStores.open(location, settings, seen, system)) {
            // It may be the last copy, so even a member that differs saves it, as a suspect one.
            Snapshots snapshots =
                    Snapshots.of(store, seen.group().name()).from(Provenance.of(seen, health.agreement()));
            Snapshot saved = ImmediateSnapshot.save(snapshots, () -> client.snapshot(own));
            return "saved the last snapshot " + saved.id() + " (revision " + saved.revision() + ")";
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    @Override
    public Agreement agreement() {
        return health.agreement();
    }

    @Override
    public CallListener awsCalls() {
        return metrics::awsCall;
    }

    @Override
    public void credentialsRead(Credentials credentials) {
        metrics.certificates(credentials.expiries());
        status.certificates(address -> credentials.expiryAt(address.host()));
    }

    private RoundListener startDatabaseKeeper(ActorContext<?> context, Settings settings, HttpEtcdClient client) {
        Defragmenter defragmenter = new Defragmenter(
                client,
                settings.etcd()::endpoint,
                new DatabaseDirectory(settings.dataDirectory().path()));
        Duration interval = settings.reconcile().interval().multipliedBy(ROUNDS_BETWEEN_DATABASE_CHECKS);
        var keeper = context.spawn(DatabaseKeeper.create(defragmenter, interval, status::quota), "database-keeper");
        return RoundListener.ofObservations(seen -> keeper.tell(new DatabaseKeeper.Observed(seen)));
    }

    private RoundListener startSnapshotKeeper(ActorContext<?> context, Settings settings, HttpEtcdClient client) {
        if (settings.snapshots().location().isEmpty()) {
            Backups.NOT_CONFIGURED.condition().ifPresent(it -> log.warn("{}", it));
            report(Backups.NOT_CONFIGURED);
            return RoundListener.NONE;
        }
        URI location = settings.snapshots().location().get();
        SnapshotKeeper.Parts parts = new SnapshotKeeper.Parts(
                location.toString(),
                seen -> SnapshotStores.open(location, settings, seen, context.getSystem()),
                seen -> client.snapshot(settings.etcd().endpoint(seen.self().address())),
                InstantSource.system(),
                clock,
                settings.snapshots().interval(),
                settings.changes().retention(),
                new LocalDrill(client, settings.etcd()::endpoint),
                this::report);
        var keeper = context.spawn(SnapshotKeeper.create(parts), "snapshot-keeper", SnapshotKeeper.dispatcher());
        return RoundListener.ofLatestObservation(
                seen -> keeper.tell(new SnapshotKeeper.Observed(seen, health.agreement())));
    }

    private RoundListener startChangeRecorder(ActorContext<?> context, Settings settings, HttpEtcdClient client) {
        Optional<URI> location = settings.snapshots().location();
        Optional<Duration> interval = settings.changes().interval();
        if (location.isEmpty() || interval.isEmpty()) {
            report(Optional.empty());
            return RoundListener.NONE;
        }
        ActorSystem<?> system = context.getSystem();
        Function<Observation, SnapshotStore> store =
                seen -> SnapshotStores.open(location.get(), settings, seen, system);
        RecordingWatcher.Parts watching = new RecordingWatcher.Parts(
                store, interval.get(), clock, RecordingWatcher::inOwnThread, health -> report(Optional.of(health)));
        var watcher = context.spawn(RecordingWatcher.create(watching), "recording-watcher");
        ChangeRecorder.Parts parts = new ChangeRecorder.Parts(
                store,
                seen -> new HttpChangeSource(
                        client, settings.etcd().endpoint(seen.self().address())),
                health::agreement,
                interval.get(),
                settings.snapshots().interval(),
                InstantSource.system(),
                clock,
                state -> watcher.tell(new RecordingWatcher.Reported(state)));
        var recorder = context.spawn(ChangeRecorder.create(parts), "change-recorder", ChangeRecorder.dispatcher());
        return RoundListener.all(List.of(
                RoundListener.ofObservations(seen -> recorder.tell(new ChangeRecorder.Observed(seen))),
                RoundListener.ofLatestObservation(seen -> watcher.tell(new RecordingWatcher.Observed(seen)))));
    }

    private void report(Optional<RecordingHealth> recording) {
        metrics.recording(recording);
        status.recording(recording);
    }

    private void report(Backups backups) {
        metrics.backups(backups);
        status.backups(backups);
    }
}
