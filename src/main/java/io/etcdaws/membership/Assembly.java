package io.etcdaws.membership;

import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.membership.compare.Comparer;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.NoticeWatcher;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.peersfile.ChangeCommandRunner;
import io.etcdaws.membership.peersfile.FilesystemPeersFile;
import io.etcdaws.membership.peersfile.PeersFile;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.round.LastSnapshots;
import io.etcdaws.membership.round.Observer;
import io.etcdaws.membership.round.Reconciler;
import io.etcdaws.membership.round.RoundListener;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.model.Agreement;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.aws.CallListener;
import io.etcdaws.platform.aws.ImdsClient;
import io.etcdaws.platform.aws.InstanceMetadata;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.ElapsedTime;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.platform.os.SystemMonotonicClock;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Creates the actors of a run from the settings. */
public record Assembly(
        Settings settings,
        MonotonicClock clock,
        Function<ActorSystem<?>, HttpEtcdClient> client,
        RoundListener rounds,
        OpenConditions conditions,
        Optional<LastSnapshots.Saver> lastSnapshots,
        Supplier<Agreement> agreement,
        CallListener awsCalls,
        Consumer<Credentials> credentialsRead) {
    /** A command observes once, with new connections. On a busy machine, they take seconds. */
    static final int PATIENCE_OF_COMMANDS = 4;

    /** Spreads the rounds of the nodes. */
    private static final double JITTER = 0.1;

    /** For a run without jobs, metrics and status. */
    public static Assembly of(
            Settings settings,
            Function<ActorSystem<?>, HttpEtcdClient> client,
            RoundListener rounds,
            OpenConditions conditions) {
        return new Assembly(
                settings,
                SystemMonotonicClock.start(),
                client,
                rounds,
                conditions,
                Optional.empty(),
                () -> Agreement.UNKNOWN,
                CallListener.NONE,
                credentials -> {});
    }

    /**
     * How a reconciler observes.
     *
     * @param patience how many probe timeouts a peer has to answer
     * @param scanMaxAge how long an answer of AWS is reused
     */
    record Observing(InstanceMetadata metadata, AwsGroupSource group, int patience, Duration scanMaxAge) {}

    public Behavior<Reconciler.Command> reconciler(CompletableFuture<RunResult> result) {
        return reconciler(result, system -> {
            AwsSettings aws = settings.aws();
            InstanceMetadata metadata = ImdsClient.create(system, aws);
            AwsGroupSource group = AwsGroupSource.create(system, aws, awsCalls);
            // A reload starts another reconciler.
            result.minimalCompletionStage().whenComplete((outcome, failure) -> group.close());
            int patience = settings.reconcile().mode() == Mode.PLAN ? PATIENCE_OF_COMMANDS : 1;
            return new Observing(metadata, group, patience, aws.scanMaxAge());
        });
    }

    Behavior<Reconciler.Command> reconciler(
            CompletableFuture<RunResult> result, Function<ActorSystem<?>, Observing> observing) {
        return Behaviors.setup(context -> {
            try {
                return Reconciler.create(
                        services(context, observing.apply(context.getSystem())),
                        settings.policy(),
                        settings.reconcile(),
                        result);
            } catch (RuntimeException e) {
                // Reports the failure itself, not only that the system has stopped.
                result.completeExceptionally(e);
                return Behaviors.stopped();
            }
        });
    }

    private Reconciler.Services services(ActorContext<Reconciler.Command> context, Observing observing) {
        AwsSettings aws = settings.aws();
        EtcdSettings etcd = settings.etcd();
        HttpEtcdClient etcdClient = client.apply(context.getSystem());
        PeersFile peersFile = FilesystemPeersFile.at(settings.peersFile().path());
        InstanceMetadata metadata = observing.metadata();
        AwsGroupSource group = observing.group();
        return new Reconciler.Services(
                context.spawn(MetadataReader.create(metadata, aws, new SplittableRandom()), "metadata-reader"),
                subscriber ->
                        NoticeWatcher.create(metadata, settings.watchInterval(), subscriber, new SplittableRandom()),
                new Observer.Inputs(
                        context.spawn(
                                GroupScanner.create(group, aws, observing.scanMaxAge(), clock, new SplittableRandom()),
                                "group-scanner"),
                        peer -> PeerProber.create(
                                etcdClient, peer, etcd.probeTimeout().multipliedBy(observing.patience()))),
                self -> MembershipChanger.create(
                        etcdClient, self.id() + " at " + self.address(), etcd.changeTimeout(), ElapsedTime.OF_MACHINE),
                group.actions(),
                context.spawn(
                        PeersFileWriter.create(peersFile, settings.peersFile()),
                        "peers-file-writer",
                        PeersFileWriter.dispatcher()),
                changeCommand(context),
                lastSnapshots,
                new MachineFiles(settings, peersFile, current -> {
                    etcdClient.use(current);
                    credentialsRead.accept(current);
                }),
                agreement,
                etcd.api() == EtcdSettings.ApiChoice.V2
                        ? Optional.empty()
                        : Optional.of((seen, view) -> new Comparer(etcdClient, etcd::endpoint).beforeVote(seen, view)),
                etcd::endpoint,
                context.getSystem().dispatchers().lookup(DispatcherSelector.blocking()),
                clock,
                Assembly::jittered,
                conditions,
                rounds);
    }

    private Optional<ActorRef<ChangeCommandRunner.Command>> changeCommand(ActorContext<?> context) {
        return settings.changeCommand()
                .map(command -> context.spawn(ChangeCommandRunner.create(command), "change-command-runner"));
    }

    private static Duration jittered(Duration pause) {
        double factor = 1 + JITTER * (2 * new SplittableRandom().nextDouble() - 1);
        return Duration.ofNanos((long) (pause.toNanos() * factor));
    }
}
