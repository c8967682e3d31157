package io.etcdaws.assembly;

import io.etcdaws.aws.AwsGroupSource;
import io.etcdaws.aws.AwsSettings;
import io.etcdaws.aws.CallListener;
import io.etcdaws.aws.GroupScanner;
import io.etcdaws.aws.ImdsClient;
import io.etcdaws.aws.MetadataReader;
import io.etcdaws.aws.NoticeWatcher;
import io.etcdaws.config.Settings;
import io.etcdaws.etcd.Credentials;
import io.etcdaws.etcd.ElapsedTime;
import io.etcdaws.etcd.EtcdSettings;
import io.etcdaws.etcd.HttpEtcdClient;
import io.etcdaws.etcd.MembershipChanger;
import io.etcdaws.etcd.PeerProber;
import io.etcdaws.model.Agreement;
import io.etcdaws.peersfile.ChangeCommandRunner;
import io.etcdaws.peersfile.FilesystemPeersFile;
import io.etcdaws.peersfile.PeersFile;
import io.etcdaws.peersfile.PeersFileWriter;
import io.etcdaws.reconcile.LastSnapshots;
import io.etcdaws.reconcile.MonotonicClock;
import io.etcdaws.reconcile.Observer;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.reconcile.Reconciler;
import io.etcdaws.reconcile.RoundListener;
import io.etcdaws.reconcile.RunResult;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Creates the actors of a run from the settings. */
public record Assembly(Settings settings, MonotonicClock clock, Listeners listeners) {
    /** A command observes once, with new connections. On a busy machine, they take seconds. */
    private static final int PATIENCE_OF_COMMANDS = 4;

    /** Spreads the rounds of the nodes. */
    private static final double JITTER = 0.1;

    /** Follows the work of a reconciler. */
    interface Listeners {
        /** Starts what listens to the rounds. It ends with the reconciler. */
        RoundListener start(ActorContext<?> context, Settings settings, HttpEtcdClient client);

        default Optional<LastSnapshots.Saver> snapshots(
                ActorContext<?> context, Settings settings, HttpEtcdClient client) {
            return Optional.empty();
        }

        default Agreement agreement() {
            return Agreement.UNKNOWN;
        }

        default CallListener awsCalls() {
            return CallListener.NONE;
        }

        default void credentialsRead(Credentials credentials) {}
    }

    public static Assembly of(Settings settings, RoundListener rounds) {
        return new Assembly(settings, SystemMonotonicClock.start(), (context, current, client) -> rounds);
    }

    public Behavior<Reconciler.Command> reconciler(CompletableFuture<RunResult> result) {
        return Behaviors.setup(context -> {
            try {
                return Reconciler.create(services(context, result), settings.policy(), settings.reconcile(), result);
            } catch (RuntimeException e) {
                // Reports the failure itself, not only that the system has stopped.
                result.completeExceptionally(e);
                return Behaviors.stopped();
            }
        });
    }

    private Reconciler.Services services(ActorContext<Reconciler.Command> context, CompletionStage<RunResult> ended) {
        AwsSettings aws = settings.aws();
        EtcdSettings etcd = settings.etcd();
        HttpEtcdClient etcdClient = new HttpEtcdClient(context.getSystem(), etcd, Credentials.none());
        int patience = settings.reconcile().mode() == Mode.PLAN ? PATIENCE_OF_COMMANDS : 1;
        PeersFile peersFile = FilesystemPeersFile.at(settings.peersFile().path());
        ImdsClient metadata = ImdsClient.create(context.getSystem(), aws);
        AwsGroupSource group = AwsGroupSource.create(context.getSystem(), aws, listeners.awsCalls());
        // A reload starts another reconciler.
        ended.whenComplete((outcome, failure) -> group.close());
        return new Reconciler.Services(
                context.spawn(MetadataReader.create(metadata, aws, new SplittableRandom()), "metadata-reader"),
                subscriber ->
                        NoticeWatcher.create(metadata, settings.watchInterval(), subscriber, new SplittableRandom()),
                new Observer.Inputs(
                        context.spawn(GroupScanner.create(group, aws, clock, new SplittableRandom()), "group-scanner"),
                        peer -> PeerProber.create(
                                etcdClient, peer, etcd.probeTimeout().multipliedBy(patience))),
                self -> MembershipChanger.create(
                        etcdClient, self.id() + " at " + self.address(), etcd.changeTimeout(), ElapsedTime.OF_MACHINE),
                group.actions(),
                context.spawn(
                        PeersFileWriter.create(peersFile, settings.peersFile()),
                        "peers-file-writer",
                        PeersFileWriter.dispatcher()),
                changeCommand(context),
                listeners.snapshots(context, settings, etcdClient),
                new MachineFiles(settings, peersFile, current -> {
                    etcdClient.use(current);
                    listeners.credentialsRead(current);
                }),
                listeners::agreement,
                etcd::endpoint,
                context.getSystem().dispatchers().lookup(DispatcherSelector.blocking()),
                clock,
                Assembly::jittered,
                EarlierSnapshotsWarning.besides(
                        listeners.start(context, settings, etcdClient), settings, context.getSystem()));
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
