package io.etcdaws.membership;

import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.membership.local.EbsDataVolumes;
import io.etcdaws.membership.local.MachineLocalFiles;
import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.peersfile.FilesystemPeersFile;
import io.etcdaws.membership.peersfile.OnChangeCommandRunner;
import io.etcdaws.membership.peersfile.PeersFile;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.round.ReadOnlyObserver;
import io.etcdaws.membership.round.Reconciler;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.Actuators.SnapshotSaver;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.round.ports.ReconcilerPorts.Sources;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.aws.AwsCallListener;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.aws.ImdsClient;
import io.etcdaws.platform.aws.InstanceMetadata;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Creates the actors of a run from the settings. */
public record ActorAssembly(
        Settings settings,
        MonotonicClock clock,
        Function<ActorSystem<?>, HttpEtcdClient> client,
        EarlierBackupSource backup,
        Optional<SnapshotSaver> lastSnapshots,
        Supplier<OwnDataAgreement> agreement,
        Listeners listeners) {
    public record Listeners(
            RoundListener rounds,
            OpenConditions conditions,
            AwsCallListener awsCalls,
            Consumer<Credentials> credentialsRead) {}

    /** A command gives a peer this many probe timeouts. A command observes once, with new connections, which take seconds on a busy machine. */
    static final int PATIENCE_OF_COMMANDS = 4;

    /** A pause varies at random by this fraction, so that the nodes do not run their rounds at the same time. */
    private static final double JITTER = 0.1;

    /** Returns the setup for a run without jobs, metrics and status. */
    public static ActorAssembly of(
            Settings settings,
            Function<ActorSystem<?>, HttpEtcdClient> client,
            RoundListener rounds,
            OpenConditions conditions,
            EarlierBackupSource backup) {
        return new ActorAssembly(
                settings,
                Threads.REAL,
                client,
                backup,
                Optional.empty(),
                () -> OwnDataAgreement.UNKNOWN,
                new Listeners(rounds, conditions, AwsCallListener.NONE, _ -> {}));
    }

    /** A peer has {@code patience} probe timeouts to answer. An answer of AWS is reused for {@code scanMaxAge}. */
    record Observing(InstanceMetadata metadata, AwsGroupSource group, int patience, Duration scanMaxAge) {}

    /** Creates the {@link Reconciler} of a run. {@code seenEarlier} is the cluster that this process has seen before a reload. */
    public Behavior<Reconciler.Command> reconciler(
            Optional<ClusterId> seenEarlier, CompletableFuture<RunResult> result) {
        return reportingFailure(result, system -> {
            AwsSettings aws = settings.aws();
            InstanceMetadata metadata = ImdsClient.create(system, aws);
            AwsGroupSource group = AwsGroupSource.create(system, aws, listeners.awsCalls());
            // The client is closed with its run, because a reload creates another one.
            result.minimalCompletionStage().whenComplete((_, _) -> group.close());
            int patience = settings.reconcile().mode() == Mode.PLAN ? PATIENCE_OF_COMMANDS : 1;
            HttpEtcdClient etcd = client.apply(system);
            ReconcilerPorts ports = ports(
                    system, new Observing(metadata, group, patience, aws.calls().scanMaxAge()), etcd);
            return Reconciler.create(ports, actuators(group, etcd), seenEarlier, result);
        });
    }

    Behavior<ReadOnlyObserver.Command> readOnlyObserver(Observing observing, CompletableFuture<RunResult> failure) {
        return reportingFailure(
                failure, system -> ReadOnlyObserver.create(ports(system, observing, client.apply(system)), failure));
    }

    /** Creates a behavior. If that fails, {@code result} gets the failure itself, and not only the news that the actor system has stopped. */
    private static <T> Behavior<T> reportingFailure(
            CompletableFuture<RunResult> result, Function<ActorSystem<?>, Behavior<T>> create) {
        return Behaviors.setup(context -> {
            try {
                return create.apply(context.getSystem());
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
                return Behaviors.stopped();
            }
        });
    }

    private ReconcilerPorts ports(ActorSystem<?> system, Observing observing, HttpEtcdClient etcd) {
        LocalFiles files = new MachineLocalFiles(settings, peersFile(), current -> {
            etcd.use(current);
            listeners.credentialsRead().accept(current);
        });
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        return new ReconcilerPorts(
                settings.policy(),
                settings.reconcile(),
                clock,
                ActorAssembly::jittered,
                files,
                blocking,
                agreement,
                sources(observing, etcd),
                new ReconcilerPorts.Reports(listeners.conditions(), listeners.rounds()));
    }

    private Sources sources(Observing observing, HttpEtcdClient etcd) {
        InstanceMetadata metadata = observing.metadata();
        Duration probeTimeout = settings.etcd().timeouts().probe().multipliedBy(observing.patience());
        return new Sources(
                MetadataReader.create(metadata, settings.aws(), new SplittableRandom()),
                subscriber -> TerminationNoticeWatcher.create(
                        metadata, settings.aws().metadata().watchInterval(), subscriber, new SplittableRandom()),
                GroupScanner.create(
                        observing.group(), settings.aws(), observing.scanMaxAge(), clock, new SplittableRandom()),
                peer -> PeerProber.create(etcd, peer, probeTimeout),
                settings.etcd()::endpoint,
                backup);
    }

    private Actuators actuators(AwsGroupSource group, HttpEtcdClient client) {
        EtcdSettings etcd = settings.etcd();
        return new Actuators(
                PeersFileWriter.create(peersFile(), settings.local().peersFile()),
                PeersFileWriter.dispatcher(),
                settings.local().changeCommand().map(OnChangeCommandRunner::create),
                self -> MembershipChanger.create(
                        client,
                        self.id() + " at " + self.address(),
                        etcd.timeouts().change()),
                client::appendToLog,
                etcd.api() == EtcdSettings.ApiChoice.V2
                        ? Optional.empty()
                        : Optional.of(
                                (seen, view) -> new MemberHashComparer(client, etcd::endpoint).beforeVote(seen, view)),
                group.actions(),
                new EbsDataVolumes(settings, group),
                lastSnapshots);
    }

    private PeersFile peersFile() {
        return FilesystemPeersFile.at(settings.local().peersFile().path());
    }

    private static Duration jittered(Duration pause) {
        double factor = 1 + JITTER * (2 * new SplittableRandom().nextDouble() - 1);
        return Duration.ofNanos((long) (pause.toNanos() * factor));
    }
}
