package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.round.history.GroupObservationHistory;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.AwsOutageRules;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.membership.rules.StartGate;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartFacts.Stage;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.aws.AwsCallException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Collects the facts for each decision. Before the first round, it collects those of a start of etcd in stages, until the {@link StartGate} can
 * answer. In a round, it reads the local files, and lets the {@link ClusterObserver} scan the group and probe the peers. The {@link Reconciler} and
 * the {@link ReadOnlyObserver} both use it.
 *
 * <p>It also follows the termination notices. It passes a notice on at once, so a notice is never overtaken by a later observation.
 */
final class RoundObserver extends AbstractBehavior<RoundObserver.Command> {
    private static final Logger log = LoggerFactory.getLogger(RoundObserver.class);

    /** A start normally waits this long for the metadata and AWS, which answers within half a second. Without a network, etcd starts this much later. */
    private static final Duration FOR_TAG = Duration.ofSeconds(3);

    /** A long wait for the tag ends this long before the run times out, so that the peers file can still be written. */
    private static final Duration RESERVE = Duration.ofSeconds(3);

    sealed interface Command {}

    /** Asks for the facts of a start, short of a whole round. The reply comes in time, whoever stays silent. {@code groups} gets each answer about the group. */
    record ObserveStart(Consumer<ScalingGroup> groups, ActorRef<Reply> replyTo) implements Command {}

    /** Asks for the facts that have arrived until now, because the peers cannot be asked. */
    record RecallStart(ActorRef<StartFacts> replyTo) implements Command {}

    /** Asks which instance this is. On a member, the reply waits until the notices have been read, because a terminating node must not join. */
    record Identify(ActorRef<MetadataReader.Reply> replyTo) implements Command {}

    /**
     * Asks for an observation. The next request may follow after the reply.
     *
     * @param last is the observation on which the last decision was based
     * @param beforeStart whether etcd may still start if the observation fails
     * @param terminated names the instances whose members need no probe
     */
    record Observe(
            LocalNode self,
            GroupObservationHistory history,
            Optional<Observation> last,
            Depth depth,
            LastHealthyPeers lastHealthy,
            boolean beforeStart,
            Set<InstanceId> terminated,
            ActorRef<Reply> replyTo)
            implements Command {}

    /**
     * Asks to scan and probe, with the files that were read for a request. A reply contains this message, so that it can be sent again.
     *
     * @param clock also counts a suspension of the machine since the files were read, which makes the observation older
     * @param outage is the failure of AWS, if the group of the last observation must be used instead of a scan
     */
    record ScanAndProbe(
            Observe request,
            Contents files,
            Supplier<MonotonicTime> clock,
            LastHealthyPeers lastHealthy,
            Optional<AwsCallException> outage)
            implements Command {
        ScanAndProbe during(AwsCallException failure) {
            return new ScanAndProbe(request, files, clock, lastHealthy, Optional.of(failure));
        }

        ScanAndProbe withFullProbes() {
            return new ScanAndProbe(request, files, clock, LastHealthyPeers.NONE, outage);
        }
    }

    sealed interface Reply {}

    record StartObserved(StartFacts facts) implements Reply {}

    record Found(ScanAndProbe basis, ClusterObserver.Found cluster) implements Reply {}

    /** AWS has not described the group or its instances. {@code next} says how the round should continue. */
    record AwsFailed(ScanAndProbe basis, AwsCallException failure, AwsOutageRules.Next next) implements Reply {
        /** Returns the line for the log, or empty if the round fails. */
        Optional<String> obstacle(DecisionPolicy policy) {
            return next.explain(policy).map(why -> failure.getMessage() + why);
        }
    }

    record FilesFailed(Throwable failure) implements Reply {}

    /** Another etcd-aws process on this machine has the local lock. */
    record LockedOut(LocalNode self) implements Reply {}

    /** The termination notice of this instance has appeared, changed or gone. */
    record Noticed(LocalNode self, TerminationNoticeTracker notices) {}

    private record Inspected(ObserveStart request, Contents files) implements Command {}

    private record NotInspected(ObserveStart request, Throwable failure) implements Command {}

    private record ListedProbed(PeerProber.Result result) implements Command {}

    private record NodeRead(Depth depth, MonotonicTime deadline, MetadataReader.Reply reply) implements Command {}

    private record Glanced(GroupScanner.ScanReply reply) implements Command {}

    private record TagOverdue() implements Command {}

    private record MetadataRead(Identify request, MetadataReader.Reply reply) implements Command {}

    private record NoticesRead(LocalNode self, TerminationNoticeWatcher.Event event) implements Command {}

    private record FilesRead(Observe request, Optional<Contents> filesIfLocked) implements Command {}

    private record FilesNotRead(Observe request, Throwable failure) implements Command {}

    private record TagRead(ScanAndProbe basis, GroupScanner.ScanReply reply) implements Command {}

    private record Probed(ScanAndProbe basis, ClusterObserver.Reply reply) implements Command {}

    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final ActorRef<MetadataReader.Command> metadata;
    private final ActorRef<GroupScanner.Command> scanner;
    private final ActorRef<ClusterObserver.Command> cluster;
    private final RunProgress progress;
    private final Consumer<Noticed> subscriber;
    private final Optional<Future<?>> run;

    private final MonotonicTime endOfRun;

    private Optional<ObserveStart> startRequest = Optional.empty();
    private Optional<StartDraft> start = Optional.empty();
    private Optional<Identify> awaitingNotices = Optional.empty();
    private TerminationNoticeTracker notices = TerminationNoticeTracker.NONE;

    /** Since this time, AWS has answered that the group does not list this instance. */
    private Optional<MonotonicTime> unlistedSince = Optional.empty();

    private RoundObserver(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            Consumer<Noticed> subscriber,
            Optional<Future<?>> run) {
        super(context);
        this.timers = timers;
        this.ports = ports;
        this.endOfRun = ports.now().plus(ports.settings().timeout());
        this.metadata = metadata;
        this.scanner = scanner;
        this.progress = progress;
        this.subscriber = subscriber;
        this.run = run;
        this.cluster = context.spawn(ClusterObserver.create(ports, scanner, progress), "cluster-observer");
        context.watch(cluster);
    }

    /** {@code run} is the result of the run for which the actor takes the local lock. It is empty for a command that only looks. */
    static Behavior<Command> create(
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            Consumer<Noticed> subscriber,
            Optional<Future<?>> run) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new RoundObserver(context, timers, ports, metadata, scanner, progress, subscriber, run)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(ObserveStart.class, this::onObserveStart)
                .onMessage(Inspected.class, this::onInspected)
                .onMessage(
                        NotInspected.class,
                        failed -> reply(failed.request().replyTo(), new FilesFailed(failed.failure())))
                .onMessage(ListedProbed.class, probed -> onListedProbed(probed.result()))
                .onMessage(NodeRead.class, this::onNodeRead)
                .onMessage(Glanced.class, glanced -> onGlanced(glanced.reply()))
                .onMessage(TagOverdue.class, overdue -> endTagStage())
                .onMessage(
                        RecallStart.class,
                        recall -> reply(
                                recall.replyTo(), draft().after(Stage.PEERS).facts()))
                .onMessage(Identify.class, this::onIdentify)
                .onMessage(MetadataRead.class, this::onMetadataRead)
                .onMessage(NoticesRead.class, this::onNoticesRead)
                .onMessage(Observe.class, this::onObserve)
                .onMessage(FilesRead.class, this::onFilesRead)
                .onMessage(FilesNotRead.class, failed -> reply(failed.request(), new FilesFailed(failed.failure())))
                .onMessage(TagRead.class, this::onTagRead)
                .onMessage(ScanAndProbe.class, this::scanAndProbe)
                .onMessage(Probed.class, this::onProbed)
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    // The stages before the first round: the disk, the members in the peers file, and the tag.

    private Behavior<Command> onObserveStart(ObserveStart request) {
        getContext()
                .pipeToSelf(
                        ports.onDisk(new LocalFilesReader(ports)::inspect),
                        (files, failure) ->
                                failure == null ? new Inspected(request, files) : new NotInspected(request, failure));
        return this;
    }

    private Behavior<Command> onInspected(Inspected inspected) {
        startRequest = Optional.of(inspected.request());
        return nextStage(StartDraft.of(inspected.files()));
    }

    private Behavior<Command> nextStage(StartDraft draft) {
        start = Optional.of(draft);
        StartFacts facts = draft.facts();
        if (new StartGate(facts, ports.policy()).judge() instanceof StartVerdict.Needs needs
                && needs.need().stage() != Stage.PEERS) {
            return needs.need() == Need.LISTED_MEMBERS ? probeListed() : readNode(needs.need() == Need.TAG_PATIENTLY);
        }
        return reply(startRequest.orElseThrow().replyTo(), new StartObserved(facts));
    }

    private Behavior<Command> probeListed() {
        progress.waitingFor(FirstDecisionBlocker.PEERS);
        var results = getContext().messageAdapter(PeerProber.Result.class, ListedProbed::new);
        for (HostAddress host : draft().listedHosts()) {
            var prober =
                    ports.sources().prober().apply(ports.sources().endpoints().apply(host));
            getContext().spawnAnonymous(prober).tell(new PeerProber.Probe(0, PeerProber.Depth.FULL, results));
        }
        return this;
    }

    private Behavior<Command> onListedProbed(PeerProber.Result result) {
        StartDraft draft = draft().with(result);
        start = Optional.of(draft);
        return draft.listed().size() < draft.listedHosts().size() ? this : nextStage(draft.after(Stage.LISTED_MEMBERS));
    }

    private Behavior<Command> readNode(boolean patiently) {
        Duration longest = ports.now().until(endOfRun).minus(RESERVE);
        Duration limit = patiently && longest.compareTo(FOR_TAG) > 0 ? longest : FOR_TAG;
        MonotonicTime deadline = ports.now().plus(limit);
        // If the hardware does not name this instance, no start is possible without the metadata, so a round follows
        // soon.
        timers.startSingleTimer(new TagOverdue(), draft().files().machine().isPresent() ? limit : FOR_TAG);
        progress.waitingFor(FirstDecisionBlocker.METADATA);
        Depth depth = patiently ? Depth.TAG : Depth.BRIEF;
        metadata.tell(new MetadataReader.Read(forOneReply(reply -> new NodeRead(depth, deadline, reply))));
        return this;
    }

    private Behavior<Command> onNodeRead(NodeRead read) {
        if (draft().facts().hasAsked(Stage.TAG) || !(read.reply() instanceof MetadataReader.Identified identified)) {
            return endTagStage();
        }
        start = start.map(it -> it.with(identified.node()));
        timers.startSingleTimer(new TagOverdue(), ports.now().until(read.deadline()));
        progress.waitingFor(FirstDecisionBlocker.AWS);
        scanner.tell(new GroupScanner.Scan(identified.node(), read.depth(), forOneReply(Glanced::new)));
        return this;
    }

    /** A late answer counts, too, unless a round has had a newer one. Its tag can still forbid the start if AWS fails afterwards. */
    private Behavior<Command> onGlanced(GroupScanner.ScanReply reply) {
        if (reply instanceof GroupScanner.Scanned scanned && draft().group().isEmpty()) {
            learn(scanned.group());
        }
        return endTagStage();
    }

    private Behavior<Command> endTagStage() {
        timers.cancelAll();
        return draft().facts().hasAsked(Stage.TAG) ? this : nextStage(draft().after(Stage.TAG));
    }

    private void learn(ScalingGroup group) {
        start = start.map(it -> it.with(group));
        startRequest.ifPresent(request -> request.groups().accept(group));
    }

    /** Returns the address for a reply that may come late. A message adapter would take it for the reply to a round's request of the same type. */
    private <T> ActorRef<T> forOneReply(Function<T, Command> wrap) {
        ActorRef<Command> self = getContext().getSelf();
        return getContext().spawnAnonymous(Behaviors.<T>receiveMessage(reply -> {
            self.tell(wrap.apply(reply));
            return Behaviors.stopped();
        }));
    }

    private StartDraft draft() {
        return start.orElseThrow();
    }

    // The steps of a round.

    private Behavior<Command> onIdentify(Identify request) {
        progress.waitingFor(FirstDecisionBlocker.METADATA);
        metadata.tell(new MetadataReader.Read(
                getContext().messageAdapter(MetadataReader.Reply.class, reply -> new MetadataRead(request, reply))));
        return this;
    }

    private Behavior<Command> onMetadataRead(MetadataRead read) {
        if (read.reply() instanceof MetadataReader.Identified identified) {
            LocalNode self = identified.node();
            log.atLevel(run.isPresent() ? Level.INFO : Level.DEBUG)
                    .log("this node is {} at {} in {}", self.id(), self.address(), self.zone());
            if (ports.policy().role() != Role.PROXY) {
                var events = getContext()
                        .messageAdapter(TerminationNoticeWatcher.Event.class, event -> new NoticesRead(self, event));
                getContext()
                        .watch(getContext()
                                .spawn(ports.sources().noticeWatcher().apply(events), "notice-watcher"));
                awaitingNotices = Optional.of(read.request());
                return this;
            }
        }
        read.request().replyTo().tell(read.reply());
        return this;
    }

    private Behavior<Command> onNoticesRead(NoticesRead read) {
        awaitingNotices.ifPresent(request -> request.replyTo().tell(new MetadataReader.Identified(read.self())));
        awaitingNotices = Optional.empty();
        TerminationNoticeTracker heard = notices.after(read.event(), ports.now());
        if (!heard.equals(notices)) {
            notices = heard;
            subscriber.accept(new Noticed(read.self(), heard));
        }
        return this;
    }

    private Behavior<Command> onObserve(Observe request) {
        progress.waitingFor(FirstDecisionBlocker.DISK);
        getContext()
                .pipeToSelf(
                        ports.onDisk(() -> readFiles(request.last())),
                        (files, failure) ->
                                failure == null ? new FilesRead(request, files) : new FilesNotRead(request, failure));
        return this;
    }

    /** Reads the files on another thread. If the run has ended meanwhile, this method releases the local lock, because nobody else would. */
    private Optional<Contents> readFiles(Optional<Observation> last) throws LocalFiles.Unusable {
        LocalFilesReader reader = new LocalFilesReader(ports);
        try {
            return run.isPresent() ? reader.lockAndRead(last) : Optional.of(reader.readBeforeProbes(last));
        } finally {
            if (run.filter(Future::isDone).isPresent()) {
                ports.files().unlock();
            }
        }
    }

    private Behavior<Command> onFilesRead(FilesRead read) {
        Observe request = read.request();
        if (read.filesIfLocked().isEmpty()) {
            progress.waitingFor(FirstDecisionBlocker.LOCK);
            return reply(request, new LockedOut(request.self()));
        }
        Contents files = read.filesIfLocked().get();
        // A node with a termination notice probes all peers fully.
        LastHealthyPeers lastHealthy = notices.notice().isPresent() ? LastHealthyPeers.NONE : request.lastHealthy();
        var basis =
                new ScanAndProbe(request, files, ports.clock().countingSuspensions(), lastHealthy, Optional.empty());
        start = start.map(it -> it.with(request.self()).with(files));
        // An observation also needs EC2. If only EC2 fails, the group's tag can still forbid a start with own data.
        boolean lacksTag = request.beforeStart()
                && start.filter(it -> it.group().isEmpty()).isPresent();
        if (!lacksTag || !files.dataDirectory().holdsData()) {
            return scanAndProbe(basis);
        }
        progress.waitingFor(FirstDecisionBlocker.AWS);
        var replyTo = getContext().messageAdapter(GroupScanner.ScanReply.class, reply -> new TagRead(basis, reply));
        scanner.tell(new GroupScanner.Scan(request.self(), Depth.TAG, replyTo));
        return this;
    }

    private Behavior<Command> onTagRead(TagRead read) {
        return read.reply()
                .fold(
                        scanned -> {
                            learn(scanned.group());
                            return scanAndProbe(read.basis());
                        },
                        failed -> onAwsFailed(read.basis(), failed.failure()));
    }

    private Behavior<Command> scanAndProbe(ScanAndProbe basis) {
        Observe request = basis.request();
        cluster.tell(new ClusterObserver.Observe(
                request.self(),
                request.history().orStored(basis.files().placements()),
                basis.files().dataDirectory().examination(),
                request.depth(),
                basis.outage().flatMap(any -> request.last()).map(Observation::group),
                basis.lastHealthy(),
                request.terminated(),
                getContext().messageAdapter(ClusterObserver.Reply.class, reply -> new Probed(basis, reply))));
        return this;
    }

    private Behavior<Command> onProbed(Probed probed) {
        ScanAndProbe basis = probed.basis();
        return probed.reply()
                .fold(
                        found -> {
                            unlistedSince = Optional.empty();
                            start = start.map(it -> it.with(found.findings().group()));
                            return reply(basis.request(), new Found(basis, found));
                        },
                        cause -> cause instanceof AwsCallException aws
                                ? onAwsFailed(basis, aws)
                                : reply(basis.request(), new FilesFailed(cause)));
    }

    private Behavior<Command> onAwsFailed(ScanAndProbe basis, AwsCallException failure) {
        MonotonicTime now = ports.now();
        if (failure.isUnlisted() && unlistedSince.isEmpty()) {
            unlistedSince = Optional.of(now);
        }
        var outage = new AwsOutageRules(
                notices.notice(),
                basis.request().last().isPresent(),
                unlistedSince.filter(any -> failure.isUnlisted()),
                run.isPresent() && ports.isPeriodic());
        return reply(basis.request(), new AwsFailed(basis, failure, outage.next(now, ports.policy())));
    }

    private Behavior<Command> reply(Observe request, Reply reply) {
        return reply(request.replyTo(), reply);
    }

    private <T> Behavior<Command> reply(ActorRef<T> replyTo, T reply) {
        replyTo.tell(reply);
        return this;
    }
}
