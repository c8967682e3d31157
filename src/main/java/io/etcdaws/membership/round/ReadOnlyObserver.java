package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.history.GroupObservationHistory;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.AwsOutageRules;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.platform.ExitCode;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.event.Level;

/**
 * Asks the {@link RoundObserver} on behalf of a command that only needs to look. It takes no lock and decides nothing. No answer of AWS
 * or of a peer reaches the next observation, because a command decides on each observation alone.
 */
public final class ReadOnlyObserver extends AbstractBehavior<ReadOnlyObserver.Command> {
    public sealed interface Command {}

    /**
     * Asks for a new observation. The next request may follow after the reply. A failure ends the actor.
     *
     * @param terminated names the instances whose members need no probe, because EC2 has reported them as terminated
     */
    public record Look(Set<InstanceId> terminated, ActorRef<Observation> replyTo) implements Command {}

    public record Stop() implements Command {}

    private record MetadataRead(Look look, MetadataReader.Reply reply) implements Command {}

    private record NoticeChanged(RoundObserver.Noticed noticed) implements Command {}

    private record Observed(Look look, RoundObserver.Reply reply) implements Command {}

    private record RetryDue(Look look, LocalNode self) implements Command {}

    private record TimedOut() implements Command {}

    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final CompletableFuture<RunResult> failure;
    private final RoundLogger logger;
    private final RoundReporter reporter;
    private final RoundPacing pacing;
    private final RunProgress progress = new RunProgress();
    private final ActorRef<RoundObserver.Command> observer;

    private Optional<LocalNode> self = Optional.empty();
    private OwnLifecycleTracker lifecycle = OwnLifecycleTracker.atStart(false);

    private ReadOnlyObserver(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ReconcilerPorts ports,
            CompletableFuture<RunResult> failure) {
        super(context);
        this.timers = timers;
        this.ports = ports;
        this.failure = failure;
        this.logger = new RoundLogger(ports.settings().mode(), Level.DEBUG);
        this.reporter = new RoundReporter(ports, logger);
        this.pacing = new RoundPacing(ports.settings(), ports.jitter(), ports.now());
        var metadata = context.spawn(ports.sources().metadataReader(), "metadata-reader");
        var scanner = context.spawn(ports.sources().groupScanner(), "group-scanner");
        var notices = context.messageAdapter(RoundObserver.Noticed.class, NoticeChanged::new);
        this.observer = context.spawn(
                RoundObserver.create(ports, metadata, scanner, progress, notices::tell, Optional.empty()), "observer");
        context.getChildren().forEach(context::watch);
    }

    /** Creates the actor, which completes {@code failure} if a request cannot be answered. */
    public static Behavior<Command> create(ReconcilerPorts ports, CompletableFuture<RunResult> failure) {
        Behavior<Command> readOnlyObserver = Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new ReadOnlyObserver(context, timers, ports, failure)));
        return ReconcilerSupervisor.of(Command.class, readOnlyObserver, failure::complete);
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Look.class, this::onLook)
                .onMessage(MetadataRead.class, this::onMetadataRead)
                .onMessage(NoticeChanged.class, this::onNoticeChanged)
                .onMessage(Observed.class, this::onObserved)
                .onMessage(RetryDue.class, due -> observe(due.look(), due.self()))
                .onMessage(
                        TimedOut.class,
                        timedOut -> fail(progress.timedOutAfter(ports.settings().timeout())))
                .onMessage(Stop.class, stop -> Behaviors.stopped())
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    private Behavior<Command> onLook(Look look) {
        timers.startSingleTimer(new TimedOut(), ports.settings().timeout());
        if (self.isPresent()) {
            return observe(look, self.get());
        }
        observer.tell(new RoundObserver.Identify(
                getContext().messageAdapter(MetadataReader.Reply.class, reply -> new MetadataRead(look, reply))));
        return this;
    }

    private Behavior<Command> onMetadataRead(MetadataRead read) {
        return read.reply()
                .fold(
                        identified -> observe(read.look(), identified.node()),
                        failed -> fail(new RunResult(ExitCode.METADATA, failed.message())));
    }

    private Behavior<Command> onNoticeChanged(NoticeChanged changed) {
        lifecycle = lifecycle.with(changed.noticed().notices());
        return this;
    }

    private Behavior<Command> observe(Look look, LocalNode node) {
        self = Optional.of(node);
        observer.tell(new RoundObserver.Observe(
                node,
                GroupObservationHistory.blank(),
                Optional.empty(),
                GroupScanner.Depth.FULL,
                LastHealthyPeers.NONE,
                false,
                look.terminated(),
                getContext().messageAdapter(RoundObserver.Reply.class, reply -> new Observed(look, reply))));
        return this;
    }

    private Behavior<Command> onObserved(Observed observed) {
        if (observed.reply() instanceof RoundObserver.Found found) {
            ObserverFindings findings = found.cluster().findings();
            Observation seen = findings.with(lifecycle.after(findings).forRules(), ActionResults.NONE);
            reporter.observed(seen, found.basis().files());
            timers.cancelAll();
            observed.look().replyTo().tell(seen);
            return this;
        }
        if (observed.reply() instanceof RoundObserver.AwsFailed failed) {
            return onAwsFailed(observed.look(), failed);
        }
        // This actor asks for no lock, so it is never locked out.
        return fail(LocalFilesReader.explain(((RoundObserver.FilesFailed) observed.reply()).failure()));
    }

    private Behavior<Command> onAwsFailed(Look look, RoundObserver.AwsFailed failed) {
        if (failed.next() != AwsOutageRules.Next.ASK_AGAIN) {
            return fail(RunResult.of(failed.failure()));
        }
        failed.obstacle(ports.policy()).ifPresent(why -> logger.logObstacle(why, ports.now()));
        timers.startSingleTimer(
                new RetryDue(look, self.orElseThrow()), pacing.after(Ending.WAITING, false, ports.now()));
        return this;
    }

    private Behavior<Command> fail(RunResult result) {
        failure.complete(result);
        return Behaviors.stopped();
    }
}
