package io.etcdaws.cli;

import io.etcdaws.aws.AwsGroupSource;
import io.etcdaws.aws.AwsSettings;
import io.etcdaws.aws.CallListener;
import io.etcdaws.aws.GroupScanner;
import io.etcdaws.aws.ImdsClient;
import io.etcdaws.aws.MetadataReader;
import io.etcdaws.aws.NoticeWatcher;
import io.etcdaws.etcd.Credentials;
import io.etcdaws.etcd.DatabaseKeeper;
import io.etcdaws.etcd.Defragmenter;
import io.etcdaws.etcd.ElapsedTime;
import io.etcdaws.etcd.EtcdSettings;
import io.etcdaws.etcd.HttpEtcdClient;
import io.etcdaws.etcd.MembershipChanger;
import io.etcdaws.management.OwnEtcd;
import io.etcdaws.membership.Backups;
import io.etcdaws.membership.Policy.Role;
import io.etcdaws.peersfile.ChangeCommandRunner;
import io.etcdaws.peersfile.FilesystemPeersFile;
import io.etcdaws.peersfile.PeersFile;
import io.etcdaws.peersfile.PeersFileWriter;
import io.etcdaws.reconcile.MonotonicClock;
import io.etcdaws.reconcile.Observer;
import io.etcdaws.reconcile.Outcome;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.reconcile.Reconciler;
import io.etcdaws.reconcile.RoundListener;
import io.etcdaws.restore.LocalDrill;
import io.etcdaws.snapshot.Drill;
import io.etcdaws.snapshot.SnapshotKeeper;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the actors of a run from the settings. */
final class Assembly {
    private static final Logger log = LoggerFactory.getLogger(Assembly.class);

    /** A command looks once, with new connections. On a busy machine, they take seconds. */
    private static final int PATIENCE_OF_COMMANDS = 4;

    /** Spreads the rounds of the nodes. */
    private static final double JITTER = 0.1;

    private static final int ROUNDS_BETWEEN_DATABASE_LOOKS = 20;

    private final Settings settings;
    private final Mode mode;
    private final MonotonicClock clock;
    private final Listeners listeners;

    /**
     * The observers of a run.
     *
     * @param etcd receives the function that probes this node's etcd
     * @param backups receives what is known about the cluster's backups
     * @param quota receives the quota of etcd's databases
     */
    record Listeners(
            RoundListener rounds,
            CallListener calls,
            Consumer<Credentials> credentials,
            Consumer<OwnEtcd> etcd,
            Consumer<Backups> backups,
            Consumer<OptionalLong> quota) {
        static Listeners of(RoundListener rounds) {
            return new Listeners(rounds, CallListener.NONE, credentials -> {}, etcd -> {}, backups -> {}, quota -> {});
        }
    }

    Assembly(Settings settings, Mode mode, MonotonicClock clock, Listeners listeners) {
        this.settings = settings;
        this.mode = mode;
        this.clock = clock;
        this.listeners = listeners;
    }

    Behavior<Reconciler.Command> reconciler(CompletableFuture<Outcome> result) {
        return Behaviors.setup(context -> {
            try {
                return Reconciler.create(
                        services(context, result),
                        settings.policy(),
                        settings.reconcile().withMode(mode),
                        result);
            } catch (RuntimeException e) {
                // Reports the failure itself, not only that the system has stopped.
                result.completeExceptionally(e);
                return Behaviors.stopped();
            }
        });
    }

    private Reconciler.Services services(ActorContext<Reconciler.Command> context, CompletionStage<Outcome> ended) {
        AwsSettings aws = settings.aws();
        EtcdSettings etcd = settings.etcd();
        HttpEtcdClient etcdClient = HttpEtcdClient.create(context.getSystem(), etcd, Credentials.none());
        listeners.etcd().accept(self -> etcdClient.probe(etcd.endpoint(self), etcd.probeTimeout()));
        PeersFile peersFile = FilesystemPeersFile.at(settings.peersFile().path());
        ImdsClient metadata = ImdsClient.create(context.getSystem(), aws);
        AwsGroupSource group = AwsGroupSource.create(context.getSystem(), aws, listeners.calls());
        // A reload starts another reconciler.
        ended.whenComplete((outcome, failure) -> group.close());
        return new Reconciler.Services(
                context.spawn(MetadataReader.create(metadata, aws, new SplittableRandom()), "metadata-reader"),
                subscriber ->
                        NoticeWatcher.create(metadata, settings.watchInterval(), subscriber, new SplittableRandom()),
                new Observer.Sources(
                        context.spawn(GroupScanner.create(group, aws, clock, new SplittableRandom()), "group-scanner"),
                        etcdClient,
                        etcd.probeTimeout().multipliedBy(mode == Mode.PLAN ? PATIENCE_OF_COMMANDS : 1)),
                self -> MembershipChanger.create(
                        etcdClient, self.id() + " at " + self.address(), etcd.changeTimeout(), ElapsedTime.OF_MACHINE),
                group.actions(),
                context.spawn(
                        PeersFileWriter.create(peersFile, settings.peersFile()),
                        "peers-file-writer",
                        PeersFileWriter.dispatcher()),
                changeCommand(context),
                new MachineFiles(settings, peersFile, current -> {
                    etcdClient.use(current);
                    listeners.credentials().accept(current);
                }),
                etcd::endpoint,
                context.getSystem().dispatchers().lookup(DispatcherSelector.blocking()),
                clock,
                Assembly::jittered,
                RoundListener.all(List.of(
                        listeners.rounds(),
                        backups(context, etcdClient, etcd),
                        databases(context, new Defragmenter(etcdClient, etcd::endpoint)))));
    }

    private boolean keepsMembers() {
        return mode == Mode.PERIODIC && settings.policy().role() == Role.MEMBER;
    }

    private RoundListener databases(ActorContext<?> context, Defragmenter defragmenter) {
        if (!keepsMembers()) {
            return RoundListener.NONE;
        }
        ActorRef<DatabaseKeeper.Command> keeper = context.spawn(
                DatabaseKeeper.create(
                        defragmenter,
                        settings.reconcile().interval().multipliedBy(ROUNDS_BETWEEN_DATABASE_LOOKS),
                        listeners.quota()),
                "database-keeper");
        return RoundListener.ofObservations(seen -> keeper.tell(new DatabaseKeeper.Observed(seen)));
    }

    /** Members save snapshots in periodic mode if a location is configured. */
    private RoundListener backups(ActorContext<?> context, HttpEtcdClient etcdClient, EtcdSettings etcd) {
        if (!keepsMembers()) {
            return RoundListener.NONE;
        }
        Settings.SnapshotPart snapshots = settings.snapshots();
        if (snapshots.location().isEmpty()) {
            Backups.NOT_CONFIGURED
                    .condition()
                    .ifPresent(condition -> log.warn("{}; {}", condition.message(), condition.wayOut()));
            listeners.backups().accept(Backups.NOT_CONFIGURED);
            return RoundListener.NONE;
        }
        URI location = snapshots.location().get();
        ActorRef<SnapshotKeeper.Command> keeper = context.spawn(
                SnapshotKeeper.create(new SnapshotKeeper.Parts(
                        location.toString(),
                        seen -> SnapshotStores.open(location, settings, seen, context.getSystem()),
                        seen -> etcdClient.snapshot(etcd.endpoint(seen.self().address())),
                        InstantSource.system(),
                        snapshots.interval(),
                        drill(etcdClient, etcd),
                        listeners.backups())),
                "snapshot-keeper",
                SnapshotKeeper.dispatcher());
        return RoundListener.ofLatestObservation(seen -> keeper.tell(new SnapshotKeeper.Observed(seen)));
    }

    /** Restores snapshots on this machine, on a disk rather than in {@code /tmp}, which may be in memory. */
    static Drill drill(HttpEtcdClient client, EtcdSettings etcd) {
        return new LocalDrill(client, etcd::endpoint, System.getenv().getOrDefault("PATH", ""), Path.of("/var/tmp"));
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
