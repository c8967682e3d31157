package io.etcdaws.startup.wiring;

import io.etcdaws.backup.EarlierBackupSearch;
import io.etcdaws.backup.drill.LocalRestoreDrill;
import io.etcdaws.backup.jobs.LazySnapshotStore;
import io.etcdaws.backup.restore.recovery.PeriodicRestoreAccess;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.store.DownloadCache;
import io.etcdaws.backup.store.SnapshotStoreFactory;
import io.etcdaws.health.HealthCollector;
import io.etcdaws.health.rules.HealthChecks;
import io.etcdaws.health.rules.PeriodicModeState;
import io.etcdaws.health.server.LivenessCheck;
import io.etcdaws.health.server.LocalEtcdProber;
import io.etcdaws.health.server.ManagementServer;
import io.etcdaws.health.server.ManagementServer.Scope;
import io.etcdaws.health.server.NodeStatusTracker;
import io.etcdaws.health.server.PrometheusMetrics;
import io.etcdaws.health.server.ReadinessCheck;
import io.etcdaws.maintenance.DatabaseDirectory;
import io.etcdaws.membership.ActorAssembly;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.peersfile.FilesystemPeersFile;
import io.etcdaws.membership.peersfile.HighestLogIndexFile;
import io.etcdaws.membership.peersfile.LastAgreementFile;
import io.etcdaws.membership.peersfile.PeersFile;
import io.etcdaws.membership.report.InterventionAuditRecord;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.PeerState;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.Version;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.RunningDatabase;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.os.Threads;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds periodic mode with the parts that only it has: health, metrics, status and jobs. */
final class PeriodicAssembly implements JobRegistry.Reports {
    private static final Logger log = LoggerFactory.getLogger(PeriodicAssembly.class);
    private static final Logger AUDIT = LoggerFactory.getLogger("io.etcdaws.audit");

    /** This time allows six attempts of two calls, and a membership change. */
    private static final Duration LONGEST_ROUND = Duration.ofMinutes(5);

    private final MonotonicClock clock = Threads.REAL;
    private final OpenConditions conditions = new OpenConditions();
    private final ActorRef<PeriodicMode.Command> mode;
    private final JobRegistry jobs;
    private final PrometheusMetrics metrics = new PrometheusMetrics(clock, Version.read(), conditions);
    private final LivenessCheck liveness = new LivenessCheck(clock, LONGEST_ROUND);
    private final NodeStatusTracker status;

    private final ReadinessCheck readiness;
    private final SystemdNotifier systemd;
    private final StaleFileWatcher files;
    private volatile LocalEtcdProber etcd =
            _ -> CompletableFuture.completedFuture(new PeerState.Silent("not probed yet"));

    private PeriodicAssembly(
            ActorRef<PeriodicMode.Command> mode,
            Settings settings,
            Map<String, String> environment,
            Executor blocking) {
        this.mode = mode;
        this.files = new StaleFileWatcher(mode::tell, conditions, StaleFileWatcher.codeOfThisProcess());
        this.jobs = new JobRegistry(settings.policy().role() == Role.MEMBER ? JobRegistry.ALL : JobRegistry.OF_PROXY);
        this.status =
                new NodeStatusTracker(clock, Version.read(), settings.policy().role(), conditions);
        this.readiness = readiness(settings, blocking);
        this.systemd = new SystemdNotifier(environment, blocking, SystemdNotifier::runSystemdNotify);
    }

    static Behavior<PeriodicMode.Command> behavior(
            CommandLineOverrides overrides,
            Map<String, String> environment,
            Settings settings,
            CompletableFuture<RunResult> result) {
        return Behaviors.setup(context -> {
            Executor blocking = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
            PeriodicAssembly periodic = new PeriodicAssembly(context.getSelf(), settings, environment, blocking);
            settings.process()
                    .managementAddress()
                    .ifPresent(at -> periodic.serve(context, at, Scope.EVERYTHING, result));
            settings.process()
                    .metricsAddress()
                    .ifPresent(at -> periodic.serve(context, at, Scope.ONLY_METRICS, result));
            PeriodicMode.Parts parts = new PeriodicMode.Parts(
                    overrides.file(),
                    () -> Settings.load(overrides, environment),
                    (current, seenEarlier, outcome) ->
                            periodic.configure(context, current).reconciler(seenEarlier, outcome),
                    periodic.jobs::stop,
                    periodic.status::problem,
                    blocking);
            CompletableFuture<RunResult> ended = new CompletableFuture<>();
            var _ = ended.handle((how, failure) -> failure == null
                    ? result.complete(periodic.files.resultOf(how))
                    : result.completeExceptionally(failure));
            return PeriodicMode.create(parts, settings, ended);
        });
    }

    private ReadinessCheck readiness(Settings settings, Executor blocking) {
        if (settings.policy().role() == Role.MEMBER) {
            return ReadinessCheck.ofMember(clock, LONGEST_ROUND, self -> etcd.probe(self));
        }
        PeersFile file = FilesystemPeersFile.at(settings.local().peersFile().path());
        return ReadinessCheck.ofProxy(
                clock,
                LONGEST_ROUND,
                () -> CompletableFuture.supplyAsync(() -> file.content().isPresent(), blocking));
    }

    /** Ends the run if the address cannot be used. */
    private void serve(
            ActorContext<?> context, InetSocketAddress address, Scope scope, CompletableFuture<RunResult> result) {
        ManagementServer.Pages pages = new ManagementServer.Pages(liveness, readiness, metrics, status);
        ManagementServer.start(context.getSystem(), address, scope, pages).whenComplete((_, failure) -> {
            if (failure != null) {
                String message =
                        String.valueOf(AwsCallException.causeOf(failure).getMessage());
                result.complete(new RunResult(ExitCode.CONFIGURATION, message));
            }
        });
    }

    /** Gives the settings to the jobs, and assembles a reconciler that shares their client. */
    private ActorAssembly configure(ActorContext<?> context, Settings settings) {
        ActorSystem<?> system = context.getSystem();
        HttpEtcdClient client = new HttpEtcdClient(system, settings.etcd(), Credentials.none());
        etcd = self -> client.probe(
                settings.etcd().endpoint(self), settings.etcd().timeouts().probe());
        DownloadCache downloads = DownloadCache.in(ScratchDirectory.ON_DISK);
        JobRegistry.Parts parts = new JobRegistry.Parts(
                settings,
                client,
                new LazySnapshotStore(seen -> SnapshotStoreFactory.open(
                        settings.backup().snapshots().location().orElseThrow(),
                        settings,
                        seen.self().region(),
                        system)),
                new LocalRestoreDrill(
                        client,
                        settings.etcd()::endpoint,
                        settings.local().dataDirectory().path()),
                () -> new PeriodicRestoreAccess(system, settings, downloads),
                new JobRegistry.LocalStores(
                        new DatabaseDirectory(settings.local().dataDirectory().path()),
                        new LastAgreementFile(settings.local().peersFile().path()),
                        settings.local().dataDirectory().data()::keepVerdict,
                        new HighestLogIndexFile(
                                settings.local().peersFile().path(),
                                settings.local().dataDirectory().data().files()),
                        RunningDatabase.in(settings.local().dataDirectory().data())),
                clock,
                conditions,
                this);
        jobs.configure(context, parts);
        status.checkWith(settings.policy(), (seen, recording) -> {
            HealthCollector collector = new HealthCollector(
                    HealthCollector.Purpose.PAGE,
                    settings,
                    system,
                    client,
                    _ -> parts.store().open(seen),
                    (_, _) -> recording);
            return Threads.start(
                            "page-checks",
                            () -> HealthChecks.run(collector.collect(seen, PeriodicModeState.running(Optional.empty())))
                                    .all())
                    .result();
        });
        return new ActorAssembly(
                settings,
                clock,
                _ -> client,
                EarlierBackupSearch.of(settings, system),
                jobs.lastSnapshots(parts),
                jobs::agreement,
                new ActorAssembly.Listeners(
                        RoundListener.all(List.of(metrics, status, liveness, readiness, systemd, jobs, files)),
                        conditions,
                        metrics::awsCall,
                        this::credentialsRead));
    }

    private void credentialsRead(Credentials credentials) {
        metrics.certificates(credentials.expiries());
        status.certificates(address -> credentials.expiryAt(address.host()));
    }

    @Override
    public void codeFailedToLoad() {
        files.codeFailedToLoad();
    }

    @Override
    public void roundWanted() {
        mode.tell(new PeriodicMode.RoundWanted());
    }

    @Override
    public void backups(BackupStatus backups) {
        metrics.backups(backups);
        status.backups(backups);
    }

    @Override
    public void recording(Optional<RecordingHealth> health) {
        metrics.recording(health);
        status.recording(health);
    }

    @Override
    public void quota(OptionalLong bytes) {
        status.quota(bytes);
    }

    @Override
    public void agreement(OwnDataAgreement agreement) {
        metrics.agreement(agreement);
    }

    @Override
    public void tried(Observation seen, Intervention intervention, ChangeOutcome outcome) {
        DecisionReason reason = intervention.reason();
        log.info("decided to {}: {} (rule {})", intervention.text(), reason.why(), reason.rule());
        InterventionAuditRecord audit =
                new InterventionAuditRecord(clock.wallClock(), seen.self(), intervention, outcome);
        AUDIT.info("audit {}", audit.asJson());
        status.intervened(audit);
    }
}
