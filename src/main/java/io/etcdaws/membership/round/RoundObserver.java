package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.round.ObservationDraft.LookUps;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.AwsOutageRules;
import io.etcdaws.membership.rules.FormClusterRules;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.membership.rules.StartGate;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartFacts.Stage;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Unreadable;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.files.FileErrors;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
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
 * Collects the facts for each decision, in stages. Before the first round, it stops as soon as the {@link StartGate} can answer. A round goes through
 * all stages: the disk, the group, and the peers. The next request may follow after the reply.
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

    /** Asks for the facts of a start, short of a whole round. The reply comes in time, whoever stays silent. */
    record ObserveStart(ActorRef<Reply> replyTo) implements Command {}

    /**
     * Asks for an observation.
     *
     * @param last is the observation on which the last decision was based
     * @param beforeStart whether etcd may still start if the observation fails
     * @param terminated names the instances whose members need no probe, because such an address is silent until the timeout
     */
    record Observe(
            GroupObservationHistory history,
            Optional<Observation> last,
            Depth depth,
            boolean beforeStart,
            LastHealthyPeers lastHealthy,
            Set<InstanceId> terminated,
            ActorRef<Reply> replyTo)
            implements Command {}

    /**
     * Asks to scan and probe, with the files that were read for a request. A reply contains this message, so that it can be sent again.
     *
     * @param clock also counts a suspension of the machine since the files were read, which makes the observation older
     * @param outage is the failure of AWS, if the group of the last observation is used instead of a scan
     */
    record ScanAndProbe(
            Observe request,
            Contents files,
            Supplier<MonotonicTime> clock,
            LastHealthyPeers lastHealthy,
            Optional<AwsCallException> outage)
            implements Command {
        ScanAndProbe withFullProbes() {
            return new ScanAndProbe(request, files, clock, LastHealthyPeers.NONE, outage);
        }
    }

    sealed interface Reply {}

    record StartObserved(StartFacts facts) implements Reply {}

    /** {@code history} must be passed with the next request. {@code probed} says where each peer was asked. */
    record Found(
            ScanAndProbe basis,
            ObserverFindings findings,
            GroupObservationHistory history,
            Map<HostAddress, EtcdEndpoint> probed)
            implements Reply {}

    /** Another etcd-aws process on this machine has the local lock. */
    record LockedOut(LocalNode self) implements Reply {}

    /** AWS does not list this instance, and may only be late. */
    record Unlisted(String why) implements Reply {}

    /** If AWS or the metadata has failed before a start, {@code start} has the facts so far. */
    record Failed(RunResult result, Optional<StartFacts> start) implements Reply {}

    /** The termination notice of this instance has appeared, changed or gone. */
    record Noticed(LocalNode self, TerminationNoticeTracker notices) {}

    /** Gets what cannot wait for a reply. {@code groups} gets each answer about the group that has only its tag. */
    record Subscribers(Consumer<Noticed> notices, Consumer<ScalingGroup> groups) {}

    private record Inspected(Contents files) implements Command {}

    private record ListedProbed(PeerProber.Result result) implements Command {}

    private record NodeRead(Depth depth, MonotonicTime deadline, MetadataReader.Reply reply) implements Command {}

    private record Glanced(GroupScanner.ScanReply reply) implements Command {}

    private record TagOverdue() implements Command {}

    private record MetadataRead(Observe request, MetadataReader.Reply reply) implements Command {}

    private record NoticesRead(TerminationNoticeWatcher.Event event) implements Command {}

    private record FilesRead(Observe request, Optional<Contents> filesIfLocked) implements Command {}

    private record GroupScanned(ScanAndProbe basis, Depth depth, GroupScanner.ScanReply reply) implements Command {}

    private record PeersScanned(ScanAndProbe basis, ObservationDraft draft) implements Command {}

    private record LookedUp(PeersScanned round, LookUps asked, GroupScanner.LookUpReply reply) implements Command {}

    private record BackupRead(PeersScanned round, ReadResult<ClusterId> backup) implements Command {}

    private record FilesReadAgain(PeersScanned round, ReadResult<ClusterId> backup, Contents files)
            implements Command {}

    private record FilesFailed(Throwable failure) implements Command {}

    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final ActorRef<MetadataReader.Command> metadata;
    private final ActorRef<GroupScanner.Command> scanner;
    private final ActorRef<PeerScanner.Command> peers;
    private final RunProgress progress;
    private final Subscribers subscribers;
    private final Optional<Future<?>> run;
    private final MonotonicTime endOfRun;

    private ActorRef<Reply> replyTo;
    private Optional<StartFactsDraft> start = Optional.empty();
    private Optional<LocalNode> self = Optional.empty();
    private Optional<Observe> awaitingNotices = Optional.empty();
    private TerminationNoticeTracker notices = TerminationNoticeTracker.NONE;
    private Optional<String> pauseTag = Optional.empty();
    private MonotonicTime pauseSeenSince = MonotonicTime.LONG_AGO;

    /** Since this time, AWS has answered that the group does not list this instance. */
    private Optional<MonotonicTime> unlistedSince = Optional.empty();

    private RoundObserver(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ReconcilerPorts ports,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            Subscribers subscribers,
            Optional<Future<?>> run) {
        super(context);
        this.timers = timers;
        this.ports = ports;
        this.endOfRun = ports.now().plus(ports.settings().timeout());
        this.scanner = scanner;
        this.progress = progress;
        this.subscribers = subscribers;
        this.run = run;
        this.replyTo = context.getSystem().deadLetters();
        this.metadata = context.spawn(ports.sources().metadataReader(), "metadata-reader");
        this.peers = context.spawn(PeerScanner.create(ports), "peer-scanner");
        context.getChildren().forEach(context::watch);
    }

    /** {@code run} is the result of the run for which the actor takes the local lock. It is empty for a command that only looks. */
    static Behavior<Command> create(
            ReconcilerPorts ports,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            Subscribers subscribers,
            Optional<Future<?>> run) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new RoundObserver(context, timers, ports, scanner, progress, subscribers, run)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(ObserveStart.class, this::onObserveStart)
                .onMessage(Inspected.class, it -> nextStage(StartFactsDraft.of(it.files())))
                .onMessage(ListedProbed.class, it -> onListedProbed(it.result()))
                .onMessage(NodeRead.class, this::onNodeRead)
                .onMessage(Glanced.class, it -> onGlanced(it.reply()))
                .onMessage(TagOverdue.class, _ -> endTagStage())
                .onMessage(Observe.class, this::onObserve)
                .onMessage(MetadataRead.class, it -> onMetadataRead(it.request(), it.reply()))
                .onMessage(NoticesRead.class, it -> onNoticesRead(it.event()))
                .onMessage(FilesRead.class, it -> onFilesRead(it.request(), it.filesIfLocked()))
                .onMessage(ScanAndProbe.class, this::scanAndProbe)
                .onMessage(GroupScanned.class, it -> onGroupScanned(it.basis(), it.depth(), it.reply()))
                .onMessage(PeersScanned.class, this::lookUp)
                .onMessage(LookedUp.class, it -> onLookedUp(it.round(), it.asked(), it.reply()))
                .onMessage(BackupRead.class, it -> readFilesAgain(it.round(), it.backup()))
                .onMessage(FilesReadAgain.class, it -> finish(it.round(), it.backup(), it.files()))
                .onMessage(FilesFailed.class, it -> onFilesFailed(it.failure()))
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    // The stages before the first round: the disk, the members in the peers file, and the tag.

    private Behavior<Command> onObserveStart(ObserveStart request) {
        replyTo = request.replyTo();
        return onDisk(() -> new Inspected(new LocalFilesReader(ports).inspect()));
    }

    private Behavior<Command> nextStage(StartFactsDraft draft) {
        start = Optional.of(draft);
        Need need = new StartGate(draft.facts(), ports.policy()).need().orElse(Need.PEERS);
        return switch (need) {
            case LISTED_MEMBERS -> probeListed(draft);
            case TAG_PATIENTLY, TAG -> readNode(draft, need == Need.TAG_PATIENTLY);
            case PEERS, PEERS_IF_POSSIBLE -> reply(new StartObserved(draft.facts()));
        };
    }

    private Behavior<Command> probeListed(StartFactsDraft draft) {
        progress.waitingFor(FirstDecisionBlocker.PEERS);
        var results = getContext().messageAdapter(PeerProber.Result.class, ListedProbed::new);
        for (HostAddress host : draft.listedHosts()) {
            var prober = ports.sources().prober().apply(ports.endpointOf(host));
            getContext().spawnAnonymous(prober).tell(new PeerProber.Probe(0, PeerProber.Depth.FULL, results));
        }
        return this;
    }

    private Behavior<Command> onListedProbed(PeerProber.Result result) {
        StartFactsDraft draft = start.orElseThrow().with(result);
        start = Optional.of(draft);
        return draft.listed().size() < draft.listedHosts().size() ? this : nextStage(draft.after(Stage.LISTED_MEMBERS));
    }

    private Behavior<Command> readNode(StartFactsDraft draft, boolean patiently) {
        Duration longest = ports.now().until(endOfRun).minus(RESERVE);
        Duration limit = patiently && longest.compareTo(FOR_TAG) > 0 ? longest : FOR_TAG;
        MonotonicTime deadline = ports.now().plus(limit);
        // If the hardware does not name this instance, no start is possible without the metadata.
        timers.startSingleTimer(new TagOverdue(), draft.files().machine().isPresent() ? limit : FOR_TAG);
        progress.waitingFor(FirstDecisionBlocker.METADATA);
        Depth depth = patiently ? Depth.TAG : Depth.BRIEF;
        metadata.tell(new MetadataReader.Read(forOneReply(reply -> new NodeRead(depth, deadline, reply))));
        return this;
    }

    private Behavior<Command> onNodeRead(NodeRead read) {
        if (hasAskedForTag() || !(read.reply() instanceof MetadataReader.Identified identified)) {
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
        if (reply instanceof GroupScanner.Scanned scanned && lacksTag()) {
            learnTag(scanned.group());
        }
        return endTagStage();
    }

    private Behavior<Command> endTagStage() {
        timers.cancelAll();
        return hasAskedForTag() ? this : nextStage(start.orElseThrow().after(Stage.TAG));
    }

    private boolean hasAskedForTag() {
        return start.orElseThrow().facts().hasAsked(Stage.TAG);
    }

    private boolean lacksTag() {
        return start.filter(it -> it.group().isEmpty()).isPresent();
    }

    private void learnTag(ScalingGroup group) {
        start = start.map(it -> it.with(group));
        subscribers.groups().accept(group);
    }

    // The stages of a round. The first one also identifies this instance.

    private Behavior<Command> onObserve(Observe request) {
        replyTo = request.replyTo();
        if (self.isPresent()) {
            progress.waitingFor(FirstDecisionBlocker.DISK);
            return onDisk(() -> new FilesRead(request, new LocalFilesReader(ports).readFor(run, request.last())));
        }
        progress.waitingFor(FirstDecisionBlocker.METADATA);
        metadata.tell(new MetadataReader.Read(forOneReply(reply -> new MetadataRead(request, reply))));
        return this;
    }

    /** A member goes on only after it has read its notices, because a terminating node must not join. */
    private Behavior<Command> onMetadataRead(Observe request, MetadataReader.Reply reply) {
        if (reply instanceof MetadataReader.MetadataFailed failed) {
            return fail(request, new RunResult(ExitCode.METADATA, failed.message()));
        }
        LocalNode node = ((MetadataReader.Identified) reply).node();
        self = Optional.of(node);
        log.atLevel(run.isPresent() ? Level.INFO : Level.DEBUG)
                .log("this node is {} at {} in {}", node.id(), node.address(), node.zone());
        if (ports.policy().role() == Role.PROXY) {
            return onObserve(request);
        }
        var events = getContext().messageAdapter(TerminationNoticeWatcher.Event.class, NoticesRead::new);
        var watcher = getContext().spawn(ports.sources().noticeWatcher().apply(events), "notice-watcher");
        getContext().watch(watcher);
        awaitingNotices = Optional.of(request);
        return this;
    }

    private Behavior<Command> onNoticesRead(TerminationNoticeWatcher.Event event) {
        TerminationNoticeTracker heard = notices.after(event, ports.now());
        if (!heard.equals(notices)) {
            notices = heard;
            subscribers.notices().accept(new Noticed(self.orElseThrow(), heard));
        }
        Optional<Observe> waiting = awaitingNotices;
        awaitingNotices = Optional.empty();
        return waiting.map(this::onObserve).orElse(this);
    }

    private Behavior<Command> onFilesRead(Observe request, Optional<Contents> filesIfLocked) {
        if (filesIfLocked.isEmpty()) {
            progress.waitingFor(FirstDecisionBlocker.LOCK);
            return reply(new LockedOut(self.orElseThrow()));
        }
        Contents files = filesIfLocked.get();
        // A node with a termination notice probes all peers fully.
        LastHealthyPeers healthy = notices.notice().isPresent() ? LastHealthyPeers.NONE : request.lastHealthy();
        var basis = new ScanAndProbe(request, files, ports.clock().countingSuspensions(), healthy, Optional.empty());
        start = start.map(it -> it.with(self.orElseThrow()).with(files));
        // An observation also needs EC2. If only EC2 fails, the group's tag can still forbid a start with own data.
        return request.beforeStart() && lacksTag() && files.dataDirectory().holdsData()
                ? scanGroup(basis, Depth.TAG)
                : scanAndProbe(basis);
    }

    private Behavior<Command> scanAndProbe(ScanAndProbe basis) {
        Observe request = basis.request();
        return basis.outage().isPresent()
                ? scanPeers(basis, request.last().orElseThrow().group(), request.history())
                : scanGroup(basis, request.depth());
    }

    private Behavior<Command> scanGroup(ScanAndProbe basis, Depth depth) {
        progress.waitingFor(FirstDecisionBlocker.AWS);
        var to = getContext().messageAdapter(GroupScanner.ScanReply.class, it -> new GroupScanned(basis, depth, it));
        scanner.tell(new GroupScanner.Scan(self.orElseThrow(), depth, to));
        return this;
    }

    private Behavior<Command> onGroupScanned(ScanAndProbe basis, Depth depth, GroupScanner.ScanReply reply) {
        if (!(reply instanceof GroupScanner.Scanned scanned)) {
            return onAwsFailed(basis, ((GroupScanner.CallFailed) reply).failure());
        }
        if (depth == Depth.TAG) {
            learnTag(scanned.group());
            return scanAndProbe(basis);
        }
        return scanPeers(basis, scanned.group(), basis.request().history().withScan(scanned.group(), scanned.at()));
    }

    private Behavior<Command> scanPeers(ScanAndProbe basis, ScalingGroup group, GroupObservationHistory history) {
        progress.waitingFor(FirstDecisionBlocker.PEERS);
        var known = history.orStored(basis.files().placements());
        var draft = ObservationDraft.of(self.orElseThrow(), ports.policy(), known, group);
        var to = getContext().messageAdapter(ObservationDraft.class, it -> new PeersScanned(basis, it));
        peers.tell(
                new PeerScanner.Scan(draft, basis.lastHealthy(), basis.request().terminated(), to));
        return this;
    }

    private Behavior<Command> lookUp(PeersScanned round) {
        LookUps asked =
                round.draft().lookUpsNeeded(ports.now(), ports.settings().lookUpMaxAge());
        if (asked.isEmpty() || round.basis().outage().isPresent()) {
            return searchBackup(round);
        }
        progress.waitingFor(FirstDecisionBlocker.AWS);
        var to = getContext().messageAdapter(GroupScanner.LookUpReply.class, it -> new LookedUp(round, asked, it));
        scanner.tell(new GroupScanner.LookUp(self.orElseThrow(), asked.ids(), asked.addresses(), to));
        return this;
    }

    private Behavior<Command> onLookedUp(PeersScanned round, LookUps asked, GroupScanner.LookUpReply reply) {
        return reply instanceof GroupScanner.LookedUp it
                ? searchBackup(new PeersScanned(round.basis(), round.draft().lookedUp(asked, it.found(), it.at())))
                : onAwsFailed(round.basis(), ((GroupScanner.CallFailed) reply).failure());
    }

    private Behavior<Command> searchBackup(PeersScanned round) {
        ObservationDraft draft = round.draft();
        if (!FormClusterRules.needsBackup(draft.group(), draft.peers(), draft.self(), ports.policy())) {
            return readFilesAgain(round, EarlierBackupSource.NOT_READ);
        }
        progress.waitingFor(FirstDecisionBlocker.BACKUP);
        getContext()
                .pipeToSelf(
                        ports.sources().backup().find(draft.self(), draft.group()),
                        (found, why) -> new BackupRead(
                                round, why == null ? found : new Unreadable<>(FileErrors.describe(why))));
        return this;
    }

    private Behavior<Command> readFilesAgain(PeersScanned round, ReadResult<ClusterId> backup) {
        progress.waitingFor(FirstDecisionBlocker.DISK);
        ScalingGroup group = round.draft().group();
        return onDisk(() -> new FilesReadAgain(round, backup, new LocalFilesReader(ports).readAfterProbes(group)));
    }

    private Behavior<Command> finish(PeersScanned round, ReadResult<ClusterId> backup, Contents files) {
        ObservationDraft draft = round.draft();
        MonotonicTime now = ports.now();
        unlistedSince = Optional.empty();
        start = start.map(it -> it.with(draft.group()));
        Contents examined = files.with(round.basis().files().dataDirectory().examination());
        var finished = draft.finish(now, examined, backup, pauseIn(draft.group(), now));
        return reply(new Found(round.basis(), finished.findings(), finished.history(), draft.probed()));
    }

    /** Returns the pause that is in effect. The time since this process first saw it ends a pause even if the wall clock is wrong. */
    private Optional<OperatorPause> pauseIn(ScalingGroup group, MonotonicTime now) {
        Optional<String> tag = group.lastPause().map(OperatorPause::tag);
        pauseSeenSince = tag.equals(pauseTag) ? pauseSeenSince : now;
        pauseTag = tag;
        return group.lastPause().filter(it -> it.holds(ports.clock().toWallClock(now), pauseSeenSince.until(now)));
    }

    private Behavior<Command> onAwsFailed(ScanAndProbe basis, AwsCallException failure) {
        Observe request = basis.request();
        if (failure.isUnlisted() && unlistedSince.isEmpty()) {
            unlistedSince = Optional.of(ports.now());
        }
        var outage = new AwsOutageRules(
                notices.notice(),
                request.last().isPresent(),
                unlistedSince.filter(_ -> failure.isUnlisted()),
                run.isPresent() && ports.isPeriodic());
        return switch (outage.next(ports.now(), ports.policy())) {
            case USE_LAST_ANSWER ->
                scanAndProbe(new ScanAndProbe(
                        request, basis.files(), basis.clock(), basis.lastHealthy(), Optional.of(failure)));
            case ASK_AGAIN -> reply(new Unlisted(failure.getMessage() + AwsOutageRules.whyItAsksAgain(ports.policy())));
            case FAIL -> fail(request, RunResult.of(failure));
        };
    }

    private Behavior<Command> fail(Observe request, RunResult result) {
        var facts = start.filter(_ -> request.beforeStart())
                .map(it -> it.after(Stage.PEERS).facts());
        return reply(new Failed(result, facts));
    }

    private Behavior<Command> onFilesFailed(Throwable failure) {
        return reply(new Failed(LocalFilesReader.explain(failure), Optional.empty()));
    }

    private Behavior<Command> onDisk(Callable<Command> work) {
        getContext().pipeToSelf(ports.onDisk(work), (done, why) -> why == null ? done : new FilesFailed(why));
        return this;
    }

    /** Returns the address for a reply that may come late. A message adapter would take it for the reply to a later request of the same type. */
    private <T> ActorRef<T> forOneReply(Function<T, Command> wrap) {
        ActorRef<Command> observer = getContext().getSelf();
        return getContext().spawnAnonymous(Behaviors.<T>receiveMessage(reply -> {
            observer.tell(wrap.apply(reply));
            return Behaviors.stopped();
        }));
    }

    private Behavior<Command> reply(Reply reply) {
        replyTo.tell(reply);
        return this;
    }
}
