package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.InstanceId;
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

    private record NoticeChanged(RoundObserver.Noticed noticed) implements Command {}

    private record Observed(Look look, RoundObserver.Reply reply) implements Command {}

    private record RetryDue(Look look) implements Command {}

    private record TimedOut() implements Command {}

    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final CompletableFuture<RunResult> failure;
    private final RoundLogger logger;
    private final RoundReporter reporter;
    private final RoundPacing pacing;
    private final RunProgress progress = new RunProgress();
    private final ActorRef<RoundObserver.Command> observer;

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
        var subscribers = new RoundObserver.Subscribers(notices::tell, _ -> {});
        this.observer = context.spawn(
                RoundObserver.create(ports, metadata, scanner, progress, subscribers, Optional.empty()), "observer");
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
                .onMessage(NoticeChanged.class, this::onNoticeChanged)
                .onMessage(Observed.class, this::onObserved)
                .onMessage(RetryDue.class, due -> observe(due.look()))
                .onMessage(
                        TimedOut.class,
                        _ -> fail(progress.timedOutAfter(ports.settings().timeout())))
                .onMessage(Stop.class, _ -> Behaviors.stopped())
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    private Behavior<Command> onLook(Look look) {
        timers.startSingleTimer(new TimedOut(), ports.settings().timeout());
        return observe(look);
    }

    private Behavior<Command> onNoticeChanged(NoticeChanged changed) {
        lifecycle = lifecycle.with(changed.noticed().notices());
        return this;
    }

    private Behavior<Command> observe(Look look) {
        observer.tell(new RoundObserver.Observe(
                GroupObservationHistory.blank(),
                Optional.empty(),
                GroupScanner.Depth.FULL,
                Optional.empty(),
                LastHealthyPeers.NONE,
                look.terminated(),
                getContext().messageAdapter(RoundObserver.Reply.class, reply -> new Observed(look, reply))));
        return this;
    }

    private Behavior<Command> onObserved(Observed observed) {
        return switch (observed.reply()) {
            case RoundObserver.Found found -> {
                ObserverFindings findings = found.findings();
                Observation seen = findings.with(lifecycle.after(findings).forRules(), ActionResults.NONE);
                reporter.observed(seen, found.basis().files());
                timers.cancelAll();
                observed.look().replyTo().tell(seen);
                yield this;
            }
            case RoundObserver.Unlisted(var why) -> {
                logger.logObstacle(why, ports.now());
                timers.startSingleTimer(
                        new RetryDue(observed.look()), pacing.after(Ending.WAITING, false, ports.now()));
                yield this;
            }
            case RoundObserver.Failed(var result, var _) -> fail(result);
        };
    }

    private Behavior<Command> fail(RunResult result) {
        failure.complete(result);
        return Behaviors.stopped();
    }
}
