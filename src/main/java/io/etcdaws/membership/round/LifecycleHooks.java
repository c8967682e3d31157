package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.NoticeWatcher;
import io.etcdaws.membership.round.ActionEnded.HookCompleted;
import io.etcdaws.membership.round.ActionEnded.HookExtended;
import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.round.Reconciler.HeartbeatDue;
import io.etcdaws.membership.round.Reconciler.NoticesRead;
import io.etcdaws.membership.round.Reconciler.TerminateHookChecked;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.lifecycle.TerminateHook;
import io.etcdaws.model.Group;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.Node;
import io.etcdaws.model.aws.Notice;
import io.etcdaws.model.aws.Transition;
import io.etcdaws.platform.aws.AwsFailure;
import io.etcdaws.platform.aws.GroupActions;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the termination notices of this instance, and extends and completes its lifecycle hooks. */
final class LifecycleHooks {
    private static final Logger log = LoggerFactory.getLogger(LifecycleHooks.class);

    /** The shortest timeout of a lifecycle hook is 30 s, and one heartbeat may fail. */
    static final Duration BETWEEN_HEARTBEATS = Duration.ofSeconds(10);

    /** By then, a round that holds the instance has sent its own heartbeat. */
    private static final Duration OVERDUE = Duration.ofSeconds(15);

    /** An instance continues within seconds after its lifecycle action is completed. If not, it is completed again. */
    private static final Duration UNTIL_COMPLETED_AGAIN = Duration.ofMinutes(1);

    private static final String HEARTBEAT = "heartbeat";

    private final Run run;
    private final Rounds rounds;
    private final Pacing pacing;
    private final Situation situation;
    private final GroupActions actions;
    private Instant extendedAt = Instant.MIN;
    private Instant completeAgainAt = Instant.MAX;
    private boolean askedForHook;

    LifecycleHooks(Run run, Rounds rounds, Pacing pacing) {
        this.run = run;
        this.rounds = rounds;
        this.pacing = pacing;
        this.situation = run.situation();
        this.actions = run.services().group();
    }

    Behavior<Command> watchNotices() {
        ActorRef<NoticeWatcher.Event> subscriber =
                run.context().messageAdapter(NoticeWatcher.Event.class, NoticesRead::new);
        run.spawn(run.services().notices().apply(subscriber), "notice-watcher");
        return Behaviors.same();
    }

    void onNoticesRead(Node self, NoticeWatcher.Event event) {
        onNotice(self, event.fold(NoticeWatcher.Noticed::notice, this::keepLastNotice));
    }

    private Optional<Notice> keepLastNotice(NoticeWatcher.NoticesUnknown unknown) {
        log.warn("cannot read termination notices: {}", unknown.message());
        return situation.notice;
    }

    /** A new notice resets what was done for the old one. */
    private void onNotice(Node self, Optional<Notice> heard) {
        if (heard.equals(situation.notice)) {
            return;
        }
        situation.notice = heard;
        situation.noticedAt = run.now();
        situation.transferred = false;
        heard.ifPresent(notice -> log.warn("termination notice: {}", notice.detail()));
        startHeartbeats(self);
        rounds.skipPause();
    }

    private void startHeartbeats(Node self) {
        if (run.isPeriodic()) {
            run.timers().startTimerWithFixedDelay(HEARTBEAT, new HeartbeatDue(self), BETWEEN_HEARTBEATS);
        }
    }

    Behavior<Command> onHeartbeatDue(HeartbeatDue due) {
        situation.group.ifPresent(group -> extendIfOverdue(due.self(), group));
        return Behaviors.same();
    }

    /** Keeps the terminate hook from expiring while rounds fail, hang, or do something else. */
    private void extendIfOverdue(Node self, Group group) {
        var known = new TerminateHook.Known(
                situation.notice, group, situation.hooks, situation.lastSnapshot, rounds.decision());
        if (TerminateHook.isExtended(known) && isUnextendedFor(OVERDUE)) {
            actions.hold(self, group.name(), Transition.TERMINATING).whenComplete((done, failure) -> {
                if (failure != null) {
                    String why = AwsFailure.unwrap(failure).getMessage();
                    log.warn("cannot delay the termination of this instance: {}", why);
                }
            });
        }
    }

    private boolean isUnextendedFor(Duration time) {
        return Duration.between(extendedAt, run.now()).compareTo(time) >= 0;
    }

    Behavior<Command> hold(HoldLifecycle hold, Observation seen) {
        if (!isUnextendedFor(BETWEEN_HEARTBEATS)) {
            return rounds.waitFor(hold.waitingFor());
        }
        rounds.setActivity("extending the lifecycle action");
        return rounds.awaitAction(
                actions.hold(seen.self(), seen.group().name(), hold.transition()),
                done -> new HookExtended(hold, done));
    }

    Behavior<Command> onExtended(HookExtended extended) {
        return extended.done()
                .fold(
                        done -> {
                            extendedAt = run.now();
                            return rounds.waitFor(extended.hold().waitingFor());
                        },
                        failure -> rounds.fail(RunResult.of(AwsFailure.unwrap(failure))));
    }

    Behavior<Command> complete(Transition transition, Observation seen) {
        rounds.setActivity("completing the lifecycle action");
        return rounds.awaitAction(
                actions.complete(seen.self(), seen.group().name(), transition),
                done -> new HookCompleted(transition, done));
    }

    Behavior<Command> onCompleted(HookCompleted completed) {
        Transition transition = completed.transition();
        return completed
                .done()
                .fold(
                        done -> {
                            // Also if no hook of this program waits: other hooks are not ours to complete.
                            markHandled(transition);
                            log.info("{}", done);
                            return rounds.continueAfter(pacing.afterGroupAction(situation.settled), done);
                        },
                        failure -> onNotCompleted(transition, AwsFailure.unwrap(failure)));
    }

    private Behavior<Command> onNotCompleted(Transition transition, AwsFailure why) {
        if (why.retryable() || transition == Transition.TERMINATING) {
            return rounds.fail(RunResult.of(why));
        }
        // The cluster must not wait for a permission that may never come.
        log.warn("cannot complete the launch hook; trying again in a minute: {}", why.getMessage());
        markHandled(transition);
        return rounds.continueAfter(pacing.regular(), "the launch hook could not be completed");
    }

    private void markHandled(Transition transition) {
        situation.hooks = situation.hooks.withHandled(transition);
        completeAgainAt = run.now().plus(UNTIL_COMPLETED_AGAIN);
    }

    void beginRound() {
        if (!run.now().isBefore(completeAgainAt)) {
            completeAgainAt = Instant.MAX;
            situation.hooks = situation.hooks.withNoneHandled();
        }
    }

    void observed(Observation seen) {
        askedForHook &= situation.hooks.state().equals(seen.lifecycle());
        situation.hooks = seen.hooks();
        // No notice announces that the root volume is replaced.
        if (seen.waitsAt(Transition.TERMINATING) && !run.timers().isTimerActive(HEARTBEAT)) {
            startHeartbeats(seen.self());
        }
        if (run.isPeriodic() && !askedForHook && TerminateHook.needsConfirmation(seen)) {
            askForTerminateHook(seen);
        }
    }

    /** Without the hook, a member must leave while its connections are drained. Until AWS has answered, the configuration is believed. */
    private void askForTerminateHook(Observation seen) {
        askedForHook = true;
        run.await(
                actions.hasTerminateHook(seen.self(), seen.group().name()),
                present -> new TerminateHookChecked(seen, present));
    }

    Behavior<Command> onTerminateHookChecked(TerminateHookChecked checked) {
        return checked.present().fold(present -> onHookKnown(checked.seen(), present), this::onHookUnknown);
    }

    private Behavior<Command> onHookKnown(Observation seen, boolean present) {
        if (!present && situation.hooks.state().equals(seen.lifecycle())) {
            log.warn(
                    "group {} has no terminate hook of etcd-aws, so this node cannot delay its termination",
                    seen.group().name());
            situation.hooks = situation.hooks.withoutTerminateHook();
            rounds.skipPause();
        }
        return Behaviors.same();
    }

    private Behavior<Command> onHookUnknown(Throwable failure) {
        AwsFailure why = AwsFailure.unwrap(failure);
        askedForHook = !why.retryable();
        log.warn("assuming that the group has its terminate hook: {}", why.getMessage());
        return Behaviors.same();
    }
}
