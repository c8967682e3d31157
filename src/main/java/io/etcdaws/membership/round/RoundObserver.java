package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.round.history.GroupObservationHistory;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.AwsOutageRules;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.aws.AwsCallException;
import java.util.Optional;
import java.util.Set;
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
 * Takes the steps of a round that come before the decision. It identifies this instance, reads the local files, and lets the {@link
 * ClusterObserver} scan the group and probe the peers. The {@link Reconciler} and the {@link ReadOnlyObserver} both use it.
 *
 * <p>It also follows the termination notices. It passes a notice on at once, so a notice is never overtaken by a later observation.
 */
final class RoundObserver extends AbstractBehavior<RoundObserver.Command> {
    private static final Logger log = LoggerFactory.getLogger(RoundObserver.class);

    sealed interface Command {}

    /** Asks which instance this is. On a member, the reply waits until the notices have been read, because a terminating node must not join. */
    record Identify(ActorRef<MetadataReader.Reply> replyTo) implements Command {}

    /**
     * Asks for an observation. The next request may follow after the reply.
     *
     * @param last is the observation on which the last decision was based
     * @param tagTo gets the group before the observation begins, if this node has data. An observation also needs EC2, and if only
     *     EC2 fails, the group's tag can still forbid a start with that data
     * @param terminated names the instances whose members need no probe
     */
    record Observe(
            LocalNode self,
            GroupObservationHistory history,
            Optional<Observation> last,
            Depth depth,
            LastHealthyPeers lastHealthy,
            Optional<ActorRef<ScalingGroup>> tagTo,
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

    private record MetadataRead(Identify request, MetadataReader.Reply reply) implements Command {}

    private record NoticesRead(LocalNode self, TerminationNoticeWatcher.Event event) implements Command {}

    private record FilesRead(Observe request, Optional<Contents> filesIfLocked) implements Command {}

    private record FilesNotRead(Observe request, Throwable failure) implements Command {}

    private record TagRead(ScanAndProbe basis, GroupScanner.ScanReply reply) implements Command {}

    private record Probed(ScanAndProbe basis, ClusterObserver.Reply reply) implements Command {}

    private final ReconcilerPorts ports;
    private final ActorRef<MetadataReader.Command> metadata;
    private final ActorRef<GroupScanner.Command> scanner;
    private final ActorRef<ClusterObserver.Command> cluster;
    private final RunProgress progress;
    private final Consumer<Noticed> subscriber;
    private final Optional<Future<?>> run;

    private Optional<Identify> awaitingNotices = Optional.empty();
    private TerminationNoticeTracker notices = TerminationNoticeTracker.NONE;

    /** Since this time, AWS has answered that the group does not list this instance. */
    private Optional<MonotonicTime> unlistedSince = Optional.empty();

    private RoundObserver(
            ActorContext<Command> context,
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            Consumer<Noticed> subscriber,
            Optional<Future<?>> run) {
        super(context);
        this.ports = ports;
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
        return Behaviors.setup(
                context -> new RoundObserver(context, ports, metadata, scanner, progress, subscriber, run));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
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
        if (request.tagTo().isEmpty() || !files.dataDirectory().holdsData()) {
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
                            read.basis().request().tagTo().ifPresent(to -> to.tell(scanned.group()));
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
        request.replyTo().tell(reply);
        return this;
    }
}
