package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.round.ObservationDraft.LookUps;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.AwsOutageRules;
import io.etcdaws.membership.rules.FormClusterRules;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartFacts.Stage;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Unreadable;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.files.FileErrors;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Collects the facts of a round, in stages: the disk, the group, and the peers. The next request may follow after the reply.
 *
 * <p>It also follows the termination notices. It passes a notice on at once, so a notice is never overtaken by a later observation.
 */
final class RoundObserver extends AbstractBehavior<RoundObserver.Command> {
    private static final Logger log = LoggerFactory.getLogger(RoundObserver.class);

    sealed interface Command {}

    /**
     * Asks for an observation.
     *
     * @param last is the observation on which the last decision was based
     * @param start has what the {@link StartObserver} has found, for as long as etcd may still start if the observation fails
     * @param terminated names the instances whose members need no probe, because such an address is silent until the timeout
     */
    record Observe(
            GroupObservationHistory history,
            Optional<Observation> last,
            Depth depth,
            Optional<StartFactsDraft> start,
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

    /** The {@link StartObserver} has got an answer about the group that has only its tag. The answer may be late. */
    record Glanced(ScalingGroup group) implements Command {}

    sealed interface Reply {}

    /** {@code history} must be passed with the next request. {@code probed} says where each peer was asked. */
    record Found(
            ScanAndProbe basis,
            ObserverFindings findings,
            GroupObservationHistory history,
            Map<HostAddress, EtcdEndpoint> probed)
            implements Reply {}

    /** AWS does not list this instance, and may only be late. */
    record Unlisted(String why) implements Reply {}

    /** If AWS or the metadata has failed before a start, {@code start} has the facts so far. */
    record Failed(RunResult result, Optional<StartFacts> start) implements Reply {}

    /** The run for which the actor takes the local lock. If another etcd-aws process has that lock, {@code lockedOut} gets the only answer. */
    record Run(Future<?> result, ActorRef<LockedOut> lockedOut) {}

    record LockedOut(LocalNode self) {}

    /** The termination notice of this instance has appeared, changed or gone. */
    record Noticed(LocalNode self, TerminationNoticeTracker notices) {}

    /** Gets what cannot wait for a reply. {@code groups} gets each answer about the group that has only its tag. */
    record Subscribers(Consumer<Noticed> notices, Consumer<ScalingGroup> groups) {}

    private record MetadataRead(Observe request, MetadataReader.Reply reply) implements Command {}

    private record NoticesRead(TerminationNoticeWatcher.Event event) implements Command {}

    private record FilesRead(Observe request, Optional<Contents> filesIfLocked) implements Command {}

    private record GroupScanned(ScanAndProbe basis, Depth depth, GroupScanner.ScanReply reply) implements Command {}

    private record PeersScanned(ScanAndProbe basis, ObservationDraft draft) implements Command {}

    private record LookedUp(PeersScanned round, LookUps asked, GroupScanner.LookUpReply reply) implements Command {}

    private record BackupRead(PeersScanned round, ReadResult<EarlierBackup> backup) implements Command {}

    private record FilesReadAgain(PeersScanned round, ReadResult<EarlierBackup> backup, Contents files)
            implements Command {}

    private record FilesFailed(Observe request, Throwable failure) implements Command {}

    private final ReconcilerPorts ports;
    private final ActorRef<MetadataReader.Command> metadata;
    private final ActorRef<GroupScanner.Command> scanner;
    private final ActorRef<PeerScanner.Command> peers;
    private final RunProgress progress;
    private final Subscribers subscribers;
    private final Optional<Run> run;

    private Optional<LocalNode> self = Optional.empty();
    private Optional<Observe> awaitingNotices = Optional.empty();
    private TerminationNoticeTracker notices = TerminationNoticeTracker.NONE;
    private Optional<String> pauseTag = Optional.empty();
    private MonotonicTime pauseSeenSince = MonotonicTime.LONG_AGO;

    /** The latest answer about the group. Its tag can still forbid a start of etcd if AWS fails afterwards. */
    private Optional<ScalingGroup> lastGroup = Optional.empty();

    /** Since this time, AWS has answered that the group does not list this instance. */
    private Optional<MonotonicTime> unlistedSince = Optional.empty();

    private RoundObserver(
            ActorContext<Command> context,
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            Subscribers subscribers,
            Optional<Run> run) {
        super(context);
        this.ports = ports;
        this.metadata = metadata;
        this.scanner = scanner;
        this.progress = progress;
        this.subscribers = subscribers;
        this.run = run;
        this.peers = context.spawn(PeerScanner.create(ports), "peer-scanner");
        context.getChildren().forEach(context::watch);
    }

    /** {@code run} is empty for a command that only looks. */
    static Behavior<Command> create(
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            Subscribers subscribers,
            Optional<Run> run) {
        return Behaviors.setup(
                context -> new RoundObserver(context, ports, metadata, scanner, progress, subscribers, run));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Glanced.class, it -> onGlanced(it.group()))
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
                .onMessage(FilesFailed.class, it -> onFilesFailed(it.request(), it.failure()))
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    private Behavior<Command> onGlanced(ScalingGroup group) {
        if (lastGroup.isEmpty()) {
            learnTag(group);
        }
        return this;
    }

    private void learnTag(ScalingGroup group) {
        lastGroup = Optional.of(group);
        subscribers.groups().accept(group);
    }

    // The stages of a round. The first one also identifies this instance.

    private Behavior<Command> onObserve(Observe request) {
        if (self.isPresent()) {
            progress.waitingFor(FirstDecisionBlocker.DISK);
            var reader = new LocalFilesReader(ports);
            return onDisk(request, () -> new FilesRead(request, reader.readFor(run.map(Run::result), request.last())));
        }
        progress.waitingFor(FirstDecisionBlocker.METADATA);
        var to = getContext().messageAdapter(MetadataReader.Reply.class, it -> new MetadataRead(request, it));
        metadata.tell(new MetadataReader.Read(to));
        return this;
    }

    private Behavior<Command> onMetadataRead(Observe request, MetadataReader.Reply reply) {
        return switch (reply) {
            case MetadataReader.Identified(var node) -> onIdentified(request, node);
            case MetadataReader.MetadataFailed(var why) ->
                fail(request, new RunResult(ExitCode.METADATA, why), request.start());
        };
    }

    /** A member goes on only after it has read its notices, because a terminating node must not join. */
    private Behavior<Command> onIdentified(Observe request, LocalNode node) {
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
            run.orElseThrow().lockedOut().tell(new LockedOut(self.orElseThrow()));
            return this;
        }
        Contents files = filesIfLocked.get();
        // A node with a termination notice probes all peers fully.
        LastHealthyPeers healthy = notices.notice().isPresent() ? LastHealthyPeers.NONE : request.lastHealthy();
        var basis = new ScanAndProbe(
                request, files, ports.clock().stopwatchWithSuspensions()::now, healthy, Optional.empty());
        // An observation also needs EC2. If only EC2 fails, the group's tag can still forbid a start with own data.
        return request.start().isPresent()
                        && lastGroup.isEmpty()
                        && files.dataDirectory().holdsData()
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
        return switch (reply) {
            case GroupScanner.Scanned(var group, var _)
            when depth == Depth.TAG -> {
                learnTag(group);
                yield scanAndProbe(basis);
            }
            case GroupScanner.Scanned(var group, var at) ->
                scanPeers(basis, group, basis.request().history().withScan(group, at));
            case GroupScanner.CallFailed(var failure) -> onAwsFailed(basis, failure);
        };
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
        return switch (reply) {
            case GroupScanner.LookedUp(var found, var at) ->
                searchBackup(new PeersScanned(round.basis(), round.draft().lookedUp(asked, found, at)));
            case GroupScanner.CallFailed(var failure) -> onAwsFailed(round.basis(), failure);
        };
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

    private Behavior<Command> readFilesAgain(PeersScanned round, ReadResult<EarlierBackup> backup) {
        progress.waitingFor(FirstDecisionBlocker.DISK);
        ScalingGroup group = round.draft().group();
        return onDisk(
                round.basis().request(),
                () -> new FilesReadAgain(round, backup, new LocalFilesReader(ports).readAfterProbes(group)));
    }

    private Behavior<Command> finish(PeersScanned round, ReadResult<EarlierBackup> backup, Contents files) {
        ObservationDraft draft = round.draft();
        MonotonicTime now = ports.now();
        unlistedSince = Optional.empty();
        lastGroup = Optional.of(draft.group());
        Contents examined = files.with(round.basis().files().dataDirectory().examination());
        var finished = draft.finish(now, examined, backup, pauseIn(draft.group(), now));
        return reply(
                round.basis().request(),
                new Found(round.basis(), finished.findings(), finished.history(), draft.probed()));
    }

    /** Returns the pause that is in effect. The time since this process first saw it ends a pause even if the wall clock is wrong. */
    private Optional<OperatorPause> pauseIn(ScalingGroup group, MonotonicTime now) {
        Optional<String> tag = group.record().pause().map(OperatorPause::tag);
        pauseSeenSince = tag.equals(pauseTag) ? pauseSeenSince : now;
        pauseTag = tag;
        return group.record().pause().filter(it -> it.holds(ports.clock().toWallClock(now), pauseSeenSince.until(now)));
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
            case ASK_AGAIN ->
                reply(request, new Unlisted(failure.getMessage() + AwsOutageRules.whyItAsksAgain(ports.policy())));
            case FAIL ->
                fail(
                        request,
                        RunResult.of(failure),
                        request.start().map(it -> it.with(self.orElseThrow()).with(basis.files())));
        };
    }

    /** Reports that AWS or the metadata has failed. {@code start} lacks only the latest answer about the group. */
    private Behavior<Command> fail(Observe request, RunResult result, Optional<StartFactsDraft> start) {
        Optional<StartFacts> facts = start.map(
                it -> lastGroup.map(it::with).orElse(it).after(Stage.PEERS).facts());
        return reply(request, new Failed(result, facts));
    }

    private Behavior<Command> onFilesFailed(Observe request, Throwable failure) {
        return reply(request, new Failed(LocalFilesReader.explain(failure), Optional.empty()));
    }

    private Behavior<Command> onDisk(Observe request, Callable<Command> work) {
        getContext().pipeToSelf(ports.onDisk(work), (done, why) -> why == null ? done : new FilesFailed(request, why));
        return this;
    }

    private Behavior<Command> reply(Observe request, Reply reply) {
        request.replyTo().tell(reply);
        return this;
    }
}
