package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.history.GroupObservationHistory;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.AwsOutageRules;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.Observation;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.BehaviorBuilder;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.event.Level;

/**
 * Asks the {@link ClusterObserver} on behalf of a command that only needs to look. It takes no lock and decides nothing. No answer of AWS
 * or of a peer reaches the next observation, because a command decides on each of them alone.
 */
public final class ReadOnlyObserver {
    public sealed interface Command {}

    /**
     * Asks for a new observation. The next request may follow after the reply. A failure ends the actor.
     *
     * @param terminated instances whose members need no probe, because EC2 has reported them as terminated
     */
    public record Look(Set<InstanceId> terminated, ActorRef<Observation> replyTo) implements Command {}

    public record Stop() implements Command {}

    private record MetadataRead(MetadataReader.Reply reply) implements Command {}

    private record NoticesRead(TerminationNoticeWatcher.Event event) implements Command {}

    private record FilesRead(Contents files) implements Command {}

    private record FilesFailed(Throwable failure) implements Command {}

    private record Observed(ClusterObserver.Reply reply) implements Command {}

    private record RetryDue() implements Command {}

    private record Awaiting(FirstDecisionBlocker what) implements Command {}

    private record TimedOut() implements Command {}

    /**
     * A request that is being answered.
     *
     * @param unlistedSince since when AWS has answered that the group does not list this instance
     */
    private record Inquiry(
            Look look,
            TerminationNoticeTracker notices,
            FirstDecisionBlocker blocker,
            Optional<Instant> unlistedSince) {
        Inquiry after(TerminationNoticeWatcher.Event event, Instant now) {
            return new Inquiry(look, notices.after(event, now), blocker, unlistedSince);
        }

        Inquiry awaiting(FirstDecisionBlocker next) {
            return new Inquiry(look, notices, next, unlistedSince);
        }
    }

    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final CompletableFuture<RunResult> failure;
    private final RoundLogger logger;
    private final RoundReporter reporter;
    private final RoundPacing pacing;
    private final ActorRef<LocalInstanceResolver.Command> instanceResolver;
    private final ActorRef<ClusterObserver.Command> observer;

    private ReadOnlyObserver(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ReconcilerPorts ports,
            CompletableFuture<RunResult> failure) {
        this.context = context;
        this.timers = timers;
        this.ports = ports;
        this.failure = failure;
        this.logger = new RoundLogger(ports.settings().mode(), Level.DEBUG);
        this.reporter = new RoundReporter(ports, logger);
        this.pacing = new RoundPacing(ports.settings(), ports.jitter(), ports.now());
        ActorRef<MetadataReader.Command> metadata =
                context.spawn(ports.sources().metadataReader(), "metadata-reader");
        var notices = context.messageAdapter(TerminationNoticeWatcher.Event.class, NoticesRead::new);
        this.instanceResolver = context.spawn(
                LocalInstanceResolver.create(ports, metadata, (self, event) -> notices.tell(event), Level.DEBUG),
                "instance-resolver");
        ActorRef<GroupScanner.Command> scanner = context.spawn(ports.sources().groupScanner(), "group-scanner");
        ActorRef<FirstDecisionBlocker> progress = context.messageAdapter(FirstDecisionBlocker.class, Awaiting::new);
        this.observer = context.spawn(ClusterObserver.create(ports, scanner, progress), "observer");
        context.getChildren().forEach(context::watch);
    }

    /** Creates the actor, which completes {@code failure} if a request cannot be answered. */
    public static Behavior<Command> create(ReconcilerPorts ports, CompletableFuture<RunResult> failure) {
        Behavior<Command> readOnlyObserver = Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new ReadOnlyObserver(context, timers, ports, failure).unidentified()));
        return ReconcilerSupervisor.of(Command.class, readOnlyObserver, failure::complete);
    }

    private Behavior<Command> unidentified() {
        return anyState().onMessage(Look.class, this::identify).build();
    }

    private Behavior<Command> identify(Look look) {
        instanceResolver.tell(new LocalInstanceResolver.Identify(
                context.messageAdapter(MetadataReader.Reply.class, MetadataRead::new)));
        return identifying(begin(look, TerminationNoticeTracker.NONE));
    }

    private Inquiry begin(Look look, TerminationNoticeTracker notices) {
        timers.startSingleTimer(new TimedOut(), ports.settings().timeout());
        return new Inquiry(look, notices, FirstDecisionBlocker.METADATA, Optional.empty());
    }

    private Behavior<Command> identifying(Inquiry inquiry) {
        return answering(inquiry, this::identifying)
                .onMessage(MetadataRead.class, read -> onMetadataRead(inquiry, read.reply()))
                .build();
    }

    private Behavior<Command> onMetadataRead(Inquiry inquiry, MetadataReader.Reply reply) {
        return reply.fold(
                identified -> read(inquiry, identified.node()),
                failed -> fail(new RunResult(ExitCode.METADATA, failed.message())));
    }

    private Behavior<Command> read(Inquiry inquiry, LocalNode self) {
        context.pipeToSelf(
                ports.onDisk(() -> new LocalFilesReader(ports).readBeforeProbes(Optional.empty())),
                (files, failed) -> failed == null ? new FilesRead(files) : new FilesFailed(failed));
        return reading(inquiry.awaiting(FirstDecisionBlocker.DISK), self);
    }

    private Behavior<Command> reading(Inquiry inquiry, LocalNode self) {
        return answering(inquiry, next -> reading(next, self))
                .onMessage(FilesRead.class, read -> observe(inquiry, self, read.files()))
                .onMessage(FilesFailed.class, failed -> fail(LocalFilesReader.explain(failed.failure())))
                .build();
    }

    private Behavior<Command> observe(Inquiry inquiry, LocalNode self, Contents files) {
        StoppedEtcdExamination examination = files.dataDirectory().examination();
        var replyTo = context.messageAdapter(ClusterObserver.Reply.class, Observed::new);
        observer.tell(new ClusterObserver.Observe(
                self,
                GroupObservationHistory.blank().with(files.placements()),
                examination,
                GroupScanner.Depth.FULL,
                Optional.empty(),
                LastHealthyPeers.NONE,
                inquiry.look().terminated(),
                replyTo));
        return observing(inquiry, self, files);
    }

    private Behavior<Command> observing(Inquiry inquiry, LocalNode self, Contents files) {
        Function<ClusterObserver.Reply, Behavior<Command>> onObserved = reply ->
                reply.fold(found -> answer(inquiry, found.findings(), files), cause -> onFailed(inquiry, self, cause));
        return answering(inquiry, next -> observing(next, self, files))
                .onMessage(Observed.class, observed -> onObserved.apply(observed.reply()))
                .build();
    }

    private Behavior<Command> onFailed(Inquiry inquiry, LocalNode self, Throwable cause) {
        if (!(cause instanceof AwsCallException why)) {
            return fail(LocalFilesReader.explain(cause));
        }
        Instant now = ports.now();
        Optional<Instant> since =
                why.isUnlisted() ? Optional.of(inquiry.unlistedSince().orElse(now)) : Optional.empty();
        DecisionPolicy policy = ports.policy();
        AwsOutageRules.Next next =
                new AwsOutageRules(inquiry.notices().notice(), false, since, false).next(now, policy);
        if (next != AwsOutageRules.Next.ASK_AGAIN) {
            return fail(RunResult.of(why));
        }
        next.explain(policy).ifPresent(reason -> logger.logObstacle(why.getMessage() + reason, now));
        timers.startSingleTimer(new RetryDue(), pacing.after(Ending.WAITING, false, now));
        return waiting(new Inquiry(inquiry.look(), inquiry.notices(), inquiry.blocker(), since), self);
    }

    private Behavior<Command> waiting(Inquiry inquiry, LocalNode self) {
        return answering(inquiry, next -> waiting(next, self))
                .onMessage(RetryDue.class, due -> read(inquiry, self))
                .build();
    }

    private Behavior<Command> answer(Inquiry inquiry, ObserverFindings found, Contents files) {
        LifecycleHookState hooks = LifecycleHookState.UNKNOWN.in(found.lifecycle(), found.now());
        Observation seen = found.with(inquiry.notices().with(hooks, LastSnapshotState.IMPOSSIBLE), ActionResults.NONE);
        reporter.observed(seen, files);
        timers.cancelAll();
        inquiry.look().replyTo().tell(seen);
        return idle(seen.self(), inquiry.notices());
    }

    private Behavior<Command> idle(LocalNode self, TerminationNoticeTracker notices) {
        return anyState()
                .onMessage(Look.class, look -> read(begin(look, notices), self))
                .onMessage(NoticesRead.class, read -> idle(self, notices.after(read.event(), ports.now())))
                .build();
    }

    private Behavior<Command> fail(RunResult result) {
        failure.complete(result);
        return Behaviors.stopped();
    }

    private static BehaviorBuilder<Command> anyState() {
        return ReconcilerSupervisor.escalating(Command.class).onMessage(Stop.class, stop -> Behaviors.stopped());
    }

    /** Returns the handlers of each state in which a request is being answered. {@code next} enters the same state with the updated request. */
    private BehaviorBuilder<Command> answering(Inquiry inquiry, Function<Inquiry, Behavior<Command>> next) {
        Duration timeout = ports.settings().timeout();
        return anyState()
                .onMessage(NoticesRead.class, read -> next.apply(inquiry.after(read.event(), ports.now())))
                .onMessage(Awaiting.class, awaiting -> next.apply(inquiry.awaiting(awaiting.what())))
                .onMessage(TimedOut.class, timedOut -> fail(RunResult.timedOutUndecided(timeout, inquiry.blocker())));
    }
}
