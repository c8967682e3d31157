package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.lifecycle.TerminateHookHeartbeatRules;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.LastSnapshotState.Attempt;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.GroupActions;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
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

/**
 * Follows the termination notices of this instance, extends and completes its lifecycle hooks, and has its last snapshot saved.
 *
 * <p>Its own timer extends the terminate hook, so rounds that fail or hang cannot cost the data.
 */
final class LifecycleHookKeeper extends AbstractBehavior<LifecycleHookKeeper.Command> {
    private static final Logger log = LoggerFactory.getLogger(LifecycleHookKeeper.class);

    /** The time between two heartbeats. The shortest timeout of a lifecycle hook is 30 s, and one heartbeat may fail. */
    static final Duration BETWEEN_HEARTBEATS = Duration.ofSeconds(10);

    /** The timer only sends a heartbeat if no round has sent one for this long. A round that holds the instance sends its own before then. */
    private static final Duration OVERDUE = Duration.ofSeconds(15);

    /** The time after which a lifecycle action is completed again if the instance still waits. Normally the instance continues within seconds. */
    private static final Duration UNTIL_COMPLETED_AGAIN = Duration.ofMinutes(1);

    sealed interface Command {}

    /** Delivers a reading of the notices. The reconciler is told if the notice has changed. */
    record NoticesRead(LocalNode self, TerminationNoticeWatcher.Event event) implements Command {}

    /** Delivers an answer about the group that is not part of an observation. The answer is used until the first decision. */
    record GroupSeen(ScalingGroup group) implements Command {}

    record RoundBegan() implements Command {}

    /** Completes an observation with the notice, the hooks and the last snapshot, and returns it to the reconciler. */
    record Review(ObserverFindings findings, ActionResults actions) implements Command {}

    record Decided(ScalingGroup group, Decision decision) implements Command {}

    record Hold(HoldLifecycle decision, Observation seen, ActorRef<ActionOutcome> replyTo) implements Command {}

    record Complete(LifecycleTransition transition, Observation seen, ActorRef<ActionOutcome> replyTo)
            implements Command {}

    record LeadershipTransferred() implements Command {}

    private record HeartbeatDue(LocalNode self) implements Command {}

    private record Extended(Hold request, Optional<Throwable> failure) implements Command {}

    private record Completed(Complete request, String done) implements Command {}

    private record NotCompleted(Complete request, Throwable failure) implements Command {}

    private record HookChecked(Observation seen, boolean present) implements Command {}

    private record HookUnknown(Throwable failure) implements Command {}

    private record SnapshotEnded(Attempt attempt) implements Command {}

    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final GroupActions actions;
    private final ActorRef<Reconciler.Command> reconciler;
    private final ActorRef<OneShotTimeLimit.Command> timeLimit;
    private final Optional<ActorRef<LastSnapshotSaver.Command>> saver;

    private TerminationNoticeTracker notices = TerminationNoticeTracker.NONE;
    private LifecycleHookState hooks = LifecycleHookState.UNKNOWN;
    private Instant extendedAt = Instant.MIN;
    private Instant completeAgainAt = Instant.MAX;
    private boolean askedForHook;
    private Optional<ScalingGroup> group = Optional.empty();
    private Optional<Decision> decision = Optional.empty();
    private LastSnapshotState lastSnapshot;
    private boolean saving;

    private LifecycleHookKeeper(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ReconcilerPorts ports,
            Actuators actuators,
            ActorRef<Reconciler.Command> reconciler,
            ActorRef<OneShotTimeLimit.Command> timeLimit) {
        super(context);
        this.timers = timers;
        this.ports = ports;
        this.actions = actuators.group();
        this.reconciler = reconciler;
        this.timeLimit = timeLimit;
        ActorRef<Attempt> ended = context.messageAdapter(Attempt.class, SnapshotEnded::new);
        this.saver = actuators
                .snapshots()
                .map(snapshots ->
                        context.spawn(LastSnapshotSaver.create(ports, snapshots, ended), "last-snapshot-saver"));
        saver.ifPresent(context::watch);
        this.lastSnapshot = saver.isPresent() ? LastSnapshotState.NONE_YET : LastSnapshotState.IMPOSSIBLE;
    }

    static Behavior<Command> create(
            ReconcilerPorts ports,
            Actuators actuators,
            ActorRef<Reconciler.Command> reconciler,
            ActorRef<OneShotTimeLimit.Command> timeLimit) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new LifecycleHookKeeper(context, timers, ports, actuators, reconciler, timeLimit)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(NoticesRead.class, this::onNoticesRead)
                .onMessage(LeadershipTransferred.class, this::onLeadershipTransferred)
                .onMessage(GroupSeen.class, this::onGroupSeen)
                .onMessage(RoundBegan.class, this::onRoundBegan)
                .onMessage(Review.class, this::onReview)
                .onMessage(Decided.class, this::onDecided)
                .onMessage(HookChecked.class, this::onHookChecked)
                .onMessage(HookUnknown.class, this::onHookUnknown)
                .onMessage(SnapshotEnded.class, this::onSnapshotEnded)
                .onMessage(HeartbeatDue.class, this::onHeartbeatDue)
                .onMessage(Hold.class, this::onHold)
                .onMessage(Extended.class, this::onExtended)
                .onMessage(Complete.class, this::onComplete)
                .onMessage(Completed.class, this::onCompleted)
                .onMessage(NotCompleted.class, this::onNotCompleted)
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    // Notices.

    private Behavior<Command> onNoticesRead(NoticesRead read) {
        TerminationNoticeTracker heard = notices.after(read.event(), ports.now());
        if (!heard.equals(notices)) {
            notices = heard;
            startHeartbeats(read.self());
            reconciler.tell(new Reconciler.NoticeChanged(heard.notice()));
        }
        return this;
    }

    private Behavior<Command> onLeadershipTransferred(LeadershipTransferred transferred) {
        notices = notices.afterTransfer();
        return this;
    }

    // The steps of a round.

    private Behavior<Command> onGroupSeen(GroupSeen seen) {
        group = group.or(() -> Optional.of(seen.group()));
        return this;
    }

    private Behavior<Command> onRoundBegan(RoundBegan began) {
        if (!ports.now().isBefore(completeAgainAt)) {
            completeAgainAt = Instant.MAX;
            hooks = hooks.withNoneHandled();
        }
        return this;
    }

    private Behavior<Command> onReview(Review review) {
        ObserverFindings found = review.findings();
        askedForHook &= hooks.state().equals(found.lifecycle());
        hooks = hooks.in(found.lifecycle(), found.now());
        lastSnapshot = lastSnapshot.in(found.group());
        Observation seen = found.with(notices.with(hooks, lastSnapshot), review.actions());
        // No notice announces that the root volume is replaced.
        if (seen.waitsAt(LifecycleTransition.TERMINATING) && !timers.isTimerActive(HeartbeatDue.class)) {
            startHeartbeats(seen.self());
        }
        if (ports.isPeriodic() && !askedForHook && TerminateHookHeartbeatRules.needsConfirmation(seen)) {
            askForTerminateHook(seen);
        }
        saver.ifPresent(it -> saveIfDue(it, seen));
        reconciler.tell(new Reconciler.Reviewed(seen));
        return this;
    }

    private Behavior<Command> onDecided(Decided decided) {
        group = Optional.of(decided.group());
        decision = Optional.of(decided.decision());
        return this;
    }

    // Whether the group has the terminate hook.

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
        if (!checked.present() && hooks.state().equals(checked.seen().lifecycle())) {
            log.warn(
                    "group {} has no terminate hook of etcd-aws, so this node cannot delay its termination",
                    checked.seen().group().name());
            hooks = hooks.withoutTerminateHook();
            reconciler.tell(new Reconciler.DecideSoon());
        }
        return this;
    }

    private Behavior<Command> onHookUnknown(HookUnknown unknown) {
        AwsCallException why = AwsCallException.unwrap(unknown.failure());
        askedForHook = !why.retryable();
        log.warn("assuming that the group has its terminate hook: {}", why.getMessage());
        return this;
    }

    // The last snapshot.

    private void saveIfDue(ActorRef<LastSnapshotSaver.Command> to, Observation seen) {
        if (saving) {
            to.tell(new LastSnapshotSaver.Observed(seen));
            return;
        }
        LastSnapshotState.due(seen).ifPresent(cause -> {
            saving = true;
            lastSnapshot = LastSnapshotState.endsEtcd(seen) ? lastSnapshot.stoppingEtcd() : lastSnapshot;
            to.tell(new LastSnapshotSaver.Save(cause, seen));
        });
    }

    private Behavior<Command> onSnapshotEnded(SnapshotEnded ended) {
        saving = false;
        lastSnapshot = lastSnapshot.with(ended.attempt());
        if (ended.attempt().failure().isEmpty()) {
            reconciler.tell(new Reconciler.DecideSoon());
        }
        return this;
    }

    // Extending a hook.

    private void startHeartbeats(LocalNode self) {
        if (ports.isPeriodic()) {
            timers.startTimerWithFixedDelay(HeartbeatDue.class, new HeartbeatDue(self), BETWEEN_HEARTBEATS);
        }
    }

    private Behavior<Command> onHeartbeatDue(HeartbeatDue due) {
        Optional<ScalingGroup> extended = group.filter(it -> TerminateHookHeartbeatRules.isExtended(
                new TerminateHookHeartbeatRules.Known(notices.notice(), it, hooks, lastSnapshot, decision)));
        if (extended.isPresent() && isUnextendedFor(OVERDUE)) {
            actions.hold(due.self(), extended.get().name(), LifecycleTransition.TERMINATING)
                    .whenComplete((done, failure) -> {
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
        return Duration.between(extendedAt, ports.now()).compareTo(time) >= 0;
    }

    private Behavior<Command> onHold(Hold hold) {
        if (!isUnextendedFor(BETWEEN_HEARTBEATS)) {
            hold.replyTo().tell(ActionOutcome.waitFor(hold.decision().waitingFor()));
            return this;
        }
        timeLimit.tell(new OneShotTimeLimit.Doing("extending the lifecycle action"));
        getContext()
                .pipeToSelf(
                        actions.hold(
                                hold.seen().self(),
                                hold.seen().group().name(),
                                hold.decision().transition()),
                        (done, failure) -> new Extended(hold, Optional.ofNullable(failure)));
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

    // Completing a hook.

    private Behavior<Command> onComplete(Complete complete) {
        timeLimit.tell(new OneShotTimeLimit.Doing("completing the lifecycle action"));
        getContext()
                .pipeToSelf(
                        actions.complete(
                                complete.seen().self(), complete.seen().group().name(), complete.transition()),
                        (done, failure) ->
                                failure == null ? new Completed(complete, done) : new NotCompleted(complete, failure));
        return this;
    }

    /** Marks the hook as handled, even if no hook of etcd-aws was waiting, because etcd-aws must not complete other hooks. */
    private Behavior<Command> onCompleted(Completed completed) {
        log.info("{}", completed.done());
        return handled(completed.request(), ActionOutcome.goOn(Ending.GROUP_CALLED, completed.done()));
    }

    private Behavior<Command> onNotCompleted(NotCompleted failed) {
        AwsCallException why = AwsCallException.unwrap(failed.failure());
        if (why.retryable() || failed.request().transition() == LifecycleTransition.TERMINATING) {
            failed.request().replyTo().tell(ActionOutcome.failed(why));
            return this;
        }
        // The cluster must not wait for a permission that may never come.
        log.warn("cannot complete the launch hook; trying again in a minute: {}", why.getMessage());
        return handled(
                failed.request(), ActionOutcome.goOn(Ending.POSTPONED, "the launch hook could not be completed"));
    }

    private Behavior<Command> handled(Complete request, ActionOutcome outcome) {
        hooks = hooks.withHandled(request.transition());
        completeAgainAt = ports.now().plus(UNTIL_COMPLETED_AGAIN);
        request.replyTo().tell(outcome);
        return this;
    }
}
