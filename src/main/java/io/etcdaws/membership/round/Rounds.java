package io.etcdaws.membership.round;

import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.round.Reconciler.RoundDue;
import io.etcdaws.membership.rules.Conditions;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.jobs.OpenConditions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Ends each round: reports it to the listener, and then schedules the next one or ends the run. */
final class Rounds {
    private static final String TIMER = "next round";

    private final Run run;
    private final Pacing pacing;
    private final Supplier<Behavior<Command>> nextRound;
    private final CompletableFuture<RunResult> outcome;

    private long number;
    private Instant startedAt = Instant.MIN;
    private boolean decidedInThisRound;
    private Optional<Observation> observation = Optional.empty();
    private Optional<Decision> decision = Optional.empty();
    private List<Condition> conditions = List.of();
    private boolean converged;
    private boolean urgent;

    /** For the message if the run times out. */
    private String activity = "letting etcd start";

    private int actionsUnderWay;
    private boolean finishing;

    Rounds(Run run, Pacing pacing, Supplier<Behavior<Command>> nextRound, CompletableFuture<RunResult> outcome) {
        this.run = run;
        this.pacing = pacing;
        this.nextRound = nextRound;
        this.outcome = outcome;
    }

    void begin() {
        number++;
        startedAt = run.now();
        decidedInThisRound = false;
        urgent = false;
        run.services().listener().began(startedAt);
    }

    /** Also reports the conditions that need attention, including those from this node's files. */
    void decided(Observation seen, Decision made) {
        observation = Optional.of(seen);
        decision = Optional.of(made);
        decidedInThisRound = true;
        urgent = false;
        conditions = new ArrayList<>(Conditions.of(seen, run.policy()));
        run.situation().files.flatMap(LocalFiles.Contents::expiring).ifPresent(conditions::add);
        run.services().conditions().set(OpenConditions.OF_ROUNDS, conditions);
    }

    void forget() {
        observation = Optional.empty();
        decision = Optional.empty();
    }

    long number() {
        return number;
    }

    /** The last observation that was complete. */
    Optional<Observation> observation() {
        return observation;
    }

    Optional<Decision> decision() {
        return decision;
    }

    /** Whether the last round needed no change. */
    boolean isConverged() {
        return converged;
    }

    void setActivity(String what) {
        activity = what;
    }

    // Actions, which a request to finish does not interrupt.

    <T> Behavior<Command> awaitAction(CompletionStage<T> work, Function<Completion<T>, ActionEnded> message) {
        actionsUnderWay++;
        return run.await(work, message);
    }

    /** An address for the reply to an action. The latest function for a type wraps all replies of that type. */
    <T> ActorRef<T> replyToAction(Class<T> type, Function<T, ActionEnded> message) {
        actionsUnderWay++;
        return run.context().messageAdapter(type, message::apply);
    }

    void actionEnded() {
        actionsUnderWay--;
    }

    // The end of a round.

    Behavior<Command> continueAfter(Duration pause, String result) {
        return endRound(result, false, false, pause);
    }

    Behavior<Command> endConverged(String result) {
        return endRound(result, false, true, pacing.regular());
    }

    Behavior<Command> waitFor(String what) {
        activity = "waiting for " + what;
        return continueAfter(pacing.whileWaiting(run.situation().settled, run.now()), activity);
    }

    /** Another node was faster, or the result is unknown. */
    Behavior<Command> waitBrieflyFor(String what) {
        activity = "waiting for " + what;
        return continueAfter(pacing.afterConflict(run.situation().settled), activity);
    }

    /** Ends one-shot mode; periodic mode tries again in the next round. */
    Behavior<Command> fail(RunResult failure) {
        if (!run.isPeriodic()) {
            return endRun(failure);
        }
        Duration pause = untilHeartbeatAtMost(pacing.afterFailure());
        run.narrator().logFailure(failure.message(), pause, run.now());
        return endRound(failure.message(), true, false, pause);
    }

    /** Skips the pause before the next decision. A spot instance has only two minutes after its notice. */
    void skipPause() {
        if (run.timers().isTimerActive(TIMER)) {
            run.timers().startSingleTimer(TIMER, new RoundDue(), Duration.ZERO);
        } else {
            urgent = true;
        }
    }

    private Behavior<Command> endRound(String result, boolean failed, boolean nothingToChange, Duration usualPause) {
        Duration pause = urgent ? Duration.ZERO : untilHeartbeatAtMost(usualPause);
        converged = nothingToChange;
        run.services().files().unlock();
        Round round = new Round(
                number,
                startedAt,
                Duration.between(startedAt, run.now()),
                decidedInThisRound ? observation : Optional.empty(),
                decidedInThisRound ? decision : Optional.empty(),
                conditions,
                result,
                failed,
                run.situation().settled,
                converged,
                pause);
        run.services().listener().ended(round);
        if (finishing) {
            return finish();
        }
        if (pause.isZero()) {
            return nextRound.get();
        }
        run.timers().startSingleTimer(TIMER, new RoundDue(), pause);
        return Behaviors.same();
    }

    private Duration untilHeartbeatAtMost(Duration pause) {
        // An instance may run in the warm pool for weeks.
        boolean inPool = decision.filter(it -> it.reason().rule() == Rule.ENTER_WARM_POOL)
                .isPresent();
        return run.situation().isTerminating() && !inPool
                ? Pacing.shorter(pause, LifecycleHooks.BETWEEN_HEARTBEATS)
                : pause;
    }

    // The end of the run.

    /** Ends the run as soon as no action is under way. */
    Behavior<Command> finish() {
        finishing = true;
        run.timers().cancel(TIMER);
        return isActing() ? Behaviors.same() : endRun(new RunResult(ExitCode.DONE, "stopped"));
    }

    private boolean isActing() {
        return actionsUnderWay > 0;
    }

    boolean isFinishing() {
        return finishing;
    }

    Behavior<Command> timeOut() {
        if (run.isPlan() && decision.isPresent()) {
            return endRun(RunResult.planned(decision.get()));
        }
        Duration timeout = run.settings().timeout();
        return endRun(run.situation()
                .ownStart
                .or(() -> decision)
                .map(last -> RunResult.timedOut(timeout, last, activity))
                .orElseGet(() -> RunResult.timedOutUndecided(timeout, run.situation().awaited)));
    }

    Behavior<Command> endRun(RunResult result) {
        run.services().files().unlock();
        outcome.complete(new RunResult(result.exitCode(), result.outcome(), observation, decision));
        return Behaviors.stopped();
    }
}
