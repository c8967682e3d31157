package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.lifecycle.TerminateHookHeartbeatRules;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnLifecycle;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.GroupActions;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends and completes the lifecycle hooks of this instance.
 *
 * <p>Its own timer extends the terminate hook, so rounds that fail or hang cannot cost the data.
 */
final class LifecycleHookKeeper extends AbstractBehavior<LifecycleHookKeeper.Command> {
    private static final Logger log = LoggerFactory.getLogger(LifecycleHookKeeper.class);

    /** Two heartbeats are this far apart. The shortest timeout of a lifecycle hook is 30 s, and one heartbeat may fail. */
    static final Duration BETWEEN_HEARTBEATS = Duration.ofSeconds(10);

    /** The timer only sends a heartbeat if no round has sent one for this long. A round that holds the instance sends its own before then. */
    private static final Duration OVERDUE = Duration.ofSeconds(15);

    sealed interface Command {}

    record NoticeChanged(LocalNode self, Optional<TerminationNotice> notice) implements Command {}

    /** Delivers an answer about the group that is not part of an observation. The answer is used until the first decision. */
    record GroupSeen(ScalingGroup group) implements Command {}

    record RoundBegan(OwnLifecycle lifecycle) implements Command {}

    record Observed(Observation seen) implements Command {}

    record Decided(ScalingGroup group, Decision decision) implements Command {}

    record Hold(HoldLifecycle decision, Observation seen, ActorRef<ActionOutcome> replyTo) implements Command {}

    record Complete(LifecycleTransition transition, Observation seen, ActorRef<ActionOutcome> replyTo)
            implements Command {}

    /** AWS has said that the group has no terminate hook. It was asked while this instance was in the given state. */
    record TerminateHookMissing(Optional<LifecycleState> askedIn) {}

    private record HeartbeatDue(LocalNode self) implements Command {}

    private record Extended(Hold request, Optional<Throwable> failure) implements Command {}

    private record Completed(Complete request, String done) implements Command {}

    private record NotCompleted(Complete request, Throwable failure) implements Command {}

    private record HookChecked(Observation seen, boolean present) implements Command {}

    private record HookUnknown(Throwable failure) implements Command {}

    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final GroupActions actions;
    private final ActorRef<TerminateHookMissing> subscriber;

    private Optional<TerminationNotice> notice = Optional.empty();
    private OwnLifecycle lifecycle;
    private Optional<ScalingGroup> group = Optional.empty();
    private Optional<Decision> decision = Optional.empty();
    private MonotonicTime extendedAt = MonotonicTime.LONG_AGO;
    private boolean askedForHook;

    private LifecycleHookKeeper(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ReconcilerPorts ports,
            GroupActions actions,
            OwnLifecycle lifecycle,
            ActorRef<TerminateHookMissing> subscriber) {
        super(context);
        this.timers = timers;
        this.ports = ports;
        this.actions = actions;
        this.lifecycle = lifecycle;
        this.subscriber = subscriber;
    }

    static Behavior<Command> create(
            ReconcilerPorts ports,
            GroupActions actions,
            OwnLifecycle atStart,
            ActorRef<TerminateHookMissing> subscriber) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new LifecycleHookKeeper(context, timers, ports, actions, atStart, subscriber)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(NoticeChanged.class, this::onNoticeChanged)
                .onMessage(GroupSeen.class, this::onGroupSeen)
                .onMessage(RoundBegan.class, this::onRoundBegan)
                .onMessage(Observed.class, observed -> onObserved(observed.seen()))
                .onMessage(Decided.class, this::onDecided)
                .onMessage(HookChecked.class, this::onHookChecked)
                .onMessage(HookUnknown.class, this::onHookUnknown)
                .onMessage(HeartbeatDue.class, this::onHeartbeatDue)
                .onMessage(Hold.class, this::onHold)
                .onMessage(Extended.class, this::onExtended)
                .onMessage(Complete.class, this::onComplete)
                .onMessage(Completed.class, this::onCompleted)
                .onMessage(NotCompleted.class, this::onNotCompleted)
                .build();
    }

    // These messages bring the facts that decide whether a heartbeat is needed.

    private Behavior<Command> onNoticeChanged(NoticeChanged changed) {
        notice = changed.notice();
        startHeartbeats(changed.self());
        return this;
    }

    private Behavior<Command> onGroupSeen(GroupSeen seen) {
        group = group.or(() -> Optional.of(seen.group()));
        return this;
    }

    private Behavior<Command> onRoundBegan(RoundBegan began) {
        lifecycle = began.lifecycle();
        return this;
    }

    private Behavior<Command> onObserved(Observation seen) {
        askedForHook &= lifecycle.hooks().state().equals(seen.hooks().state());
        lifecycle = seen.process().lifecycle();
        // An instance whose root volume is replaced gets no notice, so its heartbeats start here.
        if (seen.waitsAt(LifecycleTransition.TERMINATING) && !timers.isTimerActive(HeartbeatDue.class)) {
            startHeartbeats(seen.self());
        }
        if (ports.isPeriodic() && !askedForHook && TerminateHookHeartbeatRules.needsConfirmation(seen)) {
            askForTerminateHook(seen);
        }
        return this;
    }

    private Behavior<Command> onDecided(Decided decided) {
        group = Optional.of(decided.group());
        decision = Optional.of(decided.decision());
        return this;
    }

    /**
     * Asks AWS whether the group has the terminate hook. Without the hook, a member must leave while its connections are drained. Until AWS has
     * answered, the configuration is trusted.
     */
    private void askForTerminateHook(Observation seen) {
        askedForHook = true;
        getContext()
                .pipeToSelf(
                        actions.hasTerminateHook(seen.self(), seen.group().name()),
                        (present, failure) ->
                                failure == null ? new HookChecked(seen, present) : new HookUnknown(failure));
    }

    private Behavior<Command> onHookChecked(HookChecked checked) {
        if (!checked.present()
                && lifecycle.hooks().state().equals(checked.seen().lifecycle())) {
            log.warn(
                    "group {} has no terminate hook of etcd-aws, so this node cannot delay its termination",
                    checked.seen().group().name());
            subscriber.tell(new TerminateHookMissing(checked.seen().lifecycle()));
        }
        return this;
    }

    private Behavior<Command> onHookUnknown(HookUnknown unknown) {
        AwsCallException why = AwsCallException.unwrap(unknown.failure());
        askedForHook = !why.retryable();
        log.warn("assuming that the group has its terminate hook: {}", why.getMessage());
        return this;
    }

    // The timer extends the terminate hook, and a round can ask to extend either hook.

    private void startHeartbeats(LocalNode self) {
        if (ports.isPeriodic()) {
            timers.startTimerWithFixedDelay(HeartbeatDue.class, new HeartbeatDue(self), BETWEEN_HEARTBEATS);
        }
    }

    private Behavior<Command> onHeartbeatDue(HeartbeatDue due) {
        Optional<ScalingGroup> extended =
                group.filter(it -> TerminateHookHeartbeatRules.isExtended(new TerminateHookHeartbeatRules.Known(
                        notice, it, lifecycle.hooks(), lifecycle.lastSnapshot(), decision)));
        if (extended.isPresent() && isUnextendedFor(OVERDUE)) {
            actions.hold(due.self(), extended.get().name(), LifecycleTransition.TERMINATING)
                    .whenComplete((_, failure) -> {
                        if (failure != null) {
                            log.warn(
                                    "cannot delay the termination of this instance: {}",
                                    AwsCallException.unwrap(failure).getMessage());
                        }
                    });
        }
        return this;
    }

    private boolean isUnextendedFor(Duration time) {
        return extendedAt.until(ports.now()).compareTo(time) >= 0;
    }

    private Behavior<Command> onHold(Hold hold) {
        if (!isUnextendedFor(BETWEEN_HEARTBEATS)) {
            hold.replyTo().tell(ActionOutcome.waitFor(hold.decision().waitingFor()));
            return this;
        }
        getContext()
                .pipeToSelf(
                        actions.hold(
                                hold.seen().self(),
                                hold.seen().group().name(),
                                hold.decision().transition()),
                        (_, failure) -> new Extended(hold, Optional.ofNullable(failure)));
        return this;
    }

    private Behavior<Command> onExtended(Extended extended) {
        Hold hold = extended.request();
        if (extended.failure().isPresent()) {
            hold.replyTo()
                    .tell(ActionOutcome.failed(
                            AwsCallException.unwrap(extended.failure().get())));
        } else {
            extendedAt = ports.now();
            hold.replyTo().tell(ActionOutcome.waitFor(hold.decision().waitingFor()));
        }
        return this;
    }

    // Only a round completes a hook.

    private Behavior<Command> onComplete(Complete complete) {
        getContext()
                .pipeToSelf(
                        actions.complete(
                                complete.seen().self(), complete.seen().group().name(), complete.transition()),
                        (done, failure) ->
                                failure == null ? new Completed(complete, done) : new NotCompleted(complete, failure));
        return this;
    }

    private Behavior<Command> onCompleted(Completed completed) {
        log.info("{}", completed.done());
        return reply(completed.request(), ActionOutcome.goOn(Ending.GROUP_CALLED, completed.done()));
    }

    private Behavior<Command> onNotCompleted(NotCompleted failed) {
        AwsCallException why = AwsCallException.unwrap(failed.failure());
        if (why.retryable() || failed.request().transition() == LifecycleTransition.TERMINATING) {
            return reply(failed.request(), ActionOutcome.failed(why));
        }
        // The round does not fail, because the cluster must not wait for an IAM permission that may never come.
        log.warn("cannot complete the launch hook; trying again in a minute: {}", why.getMessage());
        return reply(failed.request(), ActionOutcome.goOn(Ending.POSTPONED, "the launch hook could not be completed"));
    }

    private Behavior<Command> reply(Complete request, ActionOutcome outcome) {
        request.replyTo().tell(outcome);
        return this;
    }
}
