package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.round.ObservationDraft.LookUps;
import io.etcdaws.membership.round.history.GroupObservationHistory;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.FormClusterRules;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.files.FileErrors;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Answers one request with one observation. It scans the group, probes all peers at once, looks up missing instances in EC2, and reads the
 * files. It has one {@link PeerProber} for each peer of the last observation.
 *
 * <p>Each step returns the handlers for its own answers, so an answer that arrives after its step is dropped.
 */
final class ClusterObserver extends AbstractBehavior<ClusterObserver.Command> {
    /**
     * While a cluster may form, a probe in the other IP family gets only this much time. A firewall may drop that family, and an observation that takes
     * too long forms no cluster.
     */
    private static final Duration FOR_OTHER_FAMILY = Duration.ofSeconds(2);

    sealed interface Command {}

    /**
     * Asks for an observation. The next request may follow after the reply.
     *
     * @param examination is what an earlier examination of this node's data has found
     * @param lastGroup replaces the scan if it is present. AWS is then not asked at all
     * @param terminated names terminated instances. Their members are not probed, because such an address is silent until the timeout
     */
    record Observe(
            LocalNode self,
            GroupObservationHistory history,
            StoppedEtcdExamination examination,
            Depth depth,
            Optional<ScalingGroup> lastGroup,
            LastHealthyPeers lastHealthy,
            Set<InstanceId> terminated,
            ActorRef<Reply> replyTo)
            implements Command {}

    private record GroupScanned(GroupScanner.ScanReply reply) implements Command {}

    private record PeerProbed(PeerProber.Result result) implements Command {}

    private record PeerDetailed(PeerProber.Details result) implements Command {}

    private record LookedUp(GroupScanner.LookUpReply reply) implements Command {}

    private record BackupRead(EarlierBackup backup) implements Command {}

    private record FilesRead(LocalFiles.Contents files) implements Command {}

    private record FilesFailed(Throwable failure) implements Command {}

    sealed interface Reply {
        <R> R fold(Function<Found, R> found, Function<Throwable, R> failed);
    }

    /** The observation has succeeded. {@code history} must be passed with the next request. {@code probed} says where each peer was asked. */
    record Found(ObserverFindings findings, GroupObservationHistory history, Map<HostAddress, EtcdEndpoint> probed)
            implements Reply {
        @Override
        public <R> R fold(Function<Found, R> found, Function<Throwable, R> failed) {
            return found.apply(this);
        }
    }

    /** The observation has failed. The cause is an {@link AwsCallException}, or else a failure of the {@link LocalFilesReader}. */
    record Failed(Throwable cause) implements Reply {
        @Override
        public <R> R fold(Function<Found, R> found, Function<Throwable, R> failed) {
            return failed.apply(cause);
        }
    }

    /** Holds the request that is being answered. Its id distinguishes its probes from those of earlier requests. */
    private record Task(long id, Observe request) {}

    private final ReconcilerPorts ports;
    private final ActorRef<GroupScanner.Command> scanner;
    private final RunProgress progress;
    private final Map<EtcdEndpoint, ActorRef<PeerProber.Command>> probers = new LinkedHashMap<>();
    private long requests;
    private PauseSighting pauseSighting = PauseSighting.NONE;

    private ClusterObserver(
            ActorContext<Command> context,
            ReconcilerPorts ports,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress) {
        super(context);
        this.ports = ports;
        this.scanner = scanner;
        this.progress = progress;
    }

    static Behavior<Command> create(
            ReconcilerPorts ports, ActorRef<GroupScanner.Command> scanner, RunProgress progress) {
        return Behaviors.setup(context -> new ClusterObserver(context, ports, scanner, progress));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observe.class, request -> begin(new Task(++requests, request)))
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    private Behavior<Command> begin(Task task) {
        Optional<ScalingGroup> lastGroup = task.request().lastGroup();
        return lastGroup.isPresent()
                ? probeGroup(task, lastGroup.get(), task.request().history())
                : scanning(task);
    }

    private Behavior<Command> scanning(Task task) {
        Observe request = task.request();
        progress.waitingFor(FirstDecisionBlocker.AWS);
        var replyTo = getContext().messageAdapter(GroupScanner.ScanReply.class, GroupScanned::new);
        scanner.tell(new GroupScanner.Scan(request.self(), request.depth(), replyTo));
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(GroupScanned.class, scan -> onScanned(task, scan.reply()))
                .build();
    }

    private Behavior<Command> onScanned(Task task, GroupScanner.ScanReply reply) {
        GroupObservationHistory history = task.request().history();
        return reply.fold(
                scanned -> probeGroup(task, scanned.group(), history.withScan(scanned.group(), scanned.at())),
                failed -> fail(task, failed.failure()));
    }

    private Behavior<Command> probeGroup(Task task, ScalingGroup group, GroupObservationHistory history) {
        progress.waitingFor(FirstDecisionBlocker.PEERS);
        LocalNode self = task.request().self();
        PeerProbeSet probes = PeerProbeSet.of(
                group, self, ports.policy().role(), ports.sources().endpoints());
        ObservationDraft draft =
                new ObservationDraft(self, ports.policy(), history, group, Map.of(), Map.of(), Optional.empty());
        return probing(task, draft, probes);
    }

    /** Probes the peers. A member that only a peer's member list names is probed as soon as that peer has answered. */
    private Behavior<Command> probing(Task task, ObservationDraft draft, PeerProbeSet probes) {
        var replyTo = getContext().messageAdapter(PeerProber.Result.class, PeerProbed::new);
        for (EtcdEndpoint peer : probes.added()) {
            boolean brief = task.request().lastHealthy().isStatusEnough(peer.address(), draft.self(), draft.group());
            PeerProber.Depth depth = brief ? PeerProber.Depth.STATUS : PeerProber.Depth.FULL;
            proberOf(peer).tell(new PeerProber.Probe(task.id(), depth, replyTo));
            if (mayForm(draft.group()) && probes.searchesOtherFamilyAt(peer)) {
                var silence = new PeerProber.Result(task.id(), peer, PeerState.Silent.NOT_ASKED);
                getContext().scheduleOnce(FOR_OTHER_FAMILY, getContext().getSelf(), new PeerProbed(silence));
            }
        }
        if (probes.areAnswered()) {
            stopProbersExcept(probes.asked().values());
            return askDetails(task, draft.probed(probes.states()), probes);
        }
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(PeerProbed.class, probed -> onProbed(task, draft, probes, probed.result()))
                .build();
    }

    private static boolean mayForm(ScalingGroup group) {
        return group.clusterTag().stream().allMatch(ClusterTag::forming);
    }

    private Behavior<Command> onProbed(
            Task task, ObservationDraft draft, PeerProbeSet probes, PeerProber.Result result) {
        return result.id() == task.id() && probes.awaits(result.peer())
                ? probing(
                        task,
                        draft,
                        probes.with(
                                result.peer().address(),
                                result.state(),
                                task.request().terminated(),
                                ports.sources().endpoints()))
                : Behaviors.same();
    }

    private Behavior<Command> askDetails(Task task, ObservationDraft draft, PeerProbeSet probes) {
        var replyTo = getContext().messageAdapter(PeerProber.Details.class, PeerDetailed::new);
        for (HostAddress address : draft.detailsNeeded()) {
            proberOf(Objects.requireNonNull(probes.asked().get(address)))
                    .tell(new PeerProber.AskDetails(task.id(), replyTo));
        }
        return awaitingDetails(task, draft, probes);
    }

    private Behavior<Command> awaitingDetails(Task task, ObservationDraft draft, PeerProbeSet probes) {
        if (draft.detailsNeeded().isEmpty()) {
            return lookingUp(task, draft, probes);
        }
        Function<PeerProber.Details, Behavior<Command>> next = result -> result.id() == task.id()
                ? awaitingDetails(task, draft.detailed(result.peer().address(), result.details()), probes)
                : Behaviors.same();
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(PeerDetailed.class, detailed -> next.apply(detailed.result()))
                .build();
    }

    private Behavior<Command> lookingUp(Task task, ObservationDraft draft, PeerProbeSet probes) {
        LookUps needed = draft.lookUpsNeeded(ports.now(), ports.settings().lookUpMaxAge());
        if (needed.isEmpty() || task.request().lastGroup().isPresent()) {
            return searchingBackup(task, draft, probes);
        }
        progress.waitingFor(FirstDecisionBlocker.AWS);
        var replyTo = getContext().messageAdapter(GroupScanner.LookUpReply.class, LookedUp::new);
        scanner.tell(new GroupScanner.LookUp(draft.self(), needed.ids(), needed.addresses(), replyTo));
        Function<GroupScanner.LookUpReply, Behavior<Command>> next = reply -> reply.fold(
                found -> searchingBackup(task, draft.lookedUp(needed, found.found(), found.at()), probes),
                failed -> fail(task, failed.failure()));
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(LookedUp.class, lookUp -> next.apply(lookUp.reply()))
                .build();
    }

    private Behavior<Command> searchingBackup(Task task, ObservationDraft draft, PeerProbeSet probes) {
        if (!FormClusterRules.needsBackup(draft.group(), draft.peers(), draft.self(), ports.policy())) {
            return reading(task, draft, probes, EarlierBackup.UNREAD);
        }
        progress.waitingFor(FirstDecisionBlocker.BACKUP);
        getContext()
                .pipeToSelf(
                        ports.sources().backup().find(draft.self(), draft.group()),
                        (found, failure) -> new BackupRead(
                                failure == null ? found : EarlierBackup.unreadable(FileErrors.describe(failure))));
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(BackupRead.class, read -> reading(task, draft, probes, read.backup()))
                .build();
    }

    private Behavior<Command> reading(Task task, ObservationDraft draft, PeerProbeSet probes, EarlierBackup backup) {
        progress.waitingFor(FirstDecisionBlocker.DISK);
        getContext()
                .pipeToSelf(
                        ports.onDisk(() -> new LocalFilesReader(ports).readAfterProbes(draft.group())),
                        (files, failure) -> failure == null ? new FilesRead(files) : new FilesFailed(failure));
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(FilesRead.class, read -> finish(task, draft, probes, backup, read.files()))
                .onMessage(FilesFailed.class, failed -> fail(task, failed.failure()))
                .build();
    }

    private Behavior<Command> finish(
            Task task, ObservationDraft draft, PeerProbeSet probes, EarlierBackup backup, LocalFiles.Contents files) {
        MonotonicTime now = ports.now();
        pauseSighting = pauseSighting.in(draft.group(), now);
        Optional<OperatorPause> pause =
                pauseSighting.inEffect(now, ports.clock().toWallClock(now));
        ObservationDraft.Finished finished =
                draft.finish(now, files.with(task.request().examination()), backup, pause);
        task.request().replyTo().tell(new Found(finished.findings(), finished.history(), probes.asked()));
        return this;
    }

    private Behavior<Command> fail(Task task, Throwable cause) {
        task.request().replyTo().tell(new Failed(cause));
        return this;
    }

    private ActorRef<PeerProber.Command> proberOf(EtcdEndpoint peer) {
        return probers.computeIfAbsent(peer, any -> {
            ActorRef<PeerProber.Command> prober =
                    getContext().spawnAnonymous(ports.sources().prober().apply(peer));
            getContext().watch(prober);
            return prober;
        });
    }

    private void stopProbersExcept(Collection<EtcdEndpoint> peers) {
        for (EtcdEndpoint peer : List.copyOf(probers.keySet())) {
            if (!peers.contains(peer)) {
                ActorRef<PeerProber.Command> prober = probers.remove(peer);
                getContext().unwatch(prober);
                getContext().stop(prober);
            }
        }
    }

    /** Holds the group's last pause, and the time at which this process first saw it. With that time, the process can end a pause even if the wall clock is wrong. */
    private record PauseSighting(Optional<OperatorPause> pause, MonotonicTime since) {
        static final PauseSighting NONE = new PauseSighting(Optional.empty(), MonotonicTime.LONG_AGO);

        PauseSighting in(ScalingGroup group, MonotonicTime now) {
            boolean same = group.lastPause().map(OperatorPause::tag).equals(pause.map(OperatorPause::tag));
            return new PauseSighting(group.lastPause(), same ? since : now);
        }

        Optional<OperatorPause> inEffect(MonotonicTime now, Instant wallClock) {
            return pause.filter(it -> it.holds(wallClock, since.until(now)));
        }
    }
}
