package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.decision.Decision;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Keeps the time limit of one-shot mode and of a plan. The other actors say what they wait for, so that a timeout can name it. */
final class OneShotTimeLimit {
    sealed interface Command permits FirstDecisionBlocker, Doing, Decided, Expired {}

    /** Names what the run does after its last decision, for the message of a timeout. */
    record Doing(String activity) implements Command {}

    record Decided(Decision decision) implements Command {}

    private record Expired() implements Command {}

    private final Duration timeout;
    private final ActorRef<RunResult> atTimeout;

    private OneShotTimeLimit(Duration timeout, ActorRef<RunResult> atTimeout) {
        this.timeout = timeout;
        this.atTimeout = atTimeout;
    }

    /** Creates the actor. In periodic mode, which has no time limit, it ignores all messages. */
    static Behavior<Command> create(ReconcilerPorts ports, ActorRef<RunResult> atTimeout) {
        Duration timeout = ports.settings().timeout();
        return ports.isPeriodic()
                ? Behaviors.ignore()
                : Behaviors.withTimers(timers -> {
                    timers.startSingleTimer(new Expired(), timeout);
                    return new OneShotTimeLimit(timeout, atTimeout)
                            .undecided(FirstDecisionBlocker.DISK, "letting etcd start");
                });
    }

    private Behavior<Command> undecided(FirstDecisionBlocker blocker, String activity) {
        return Behaviors.receive(Command.class)
                .onMessage(FirstDecisionBlocker.class, next -> undecided(blocker.followedBy(next), activity))
                .onMessage(Doing.class, doing -> undecided(blocker, doing.activity()))
                .onMessage(Decided.class, decided -> decided(decided.decision(), activity))
                .onMessage(Expired.class, expired -> report(RunResult.timedOutUndecided(timeout, blocker)))
                .build();
    }

    private Behavior<Command> decided(Decision last, String activity) {
        return Behaviors.receive(Command.class)
                .onMessage(FirstDecisionBlocker.class, blocker -> Behaviors.same())
                .onMessage(Doing.class, doing -> decided(last, doing.activity()))
                .onMessage(Decided.class, decided -> decided(decided.decision(), activity))
                .onMessage(Expired.class, expired -> report(RunResult.timedOut(timeout, last, activity)))
                .build();
    }

    private Behavior<Command> report(RunResult result) {
        atTimeout.tell(result);
        return Behaviors.ignore();
    }
}
