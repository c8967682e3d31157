package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ports.RunPorts;
import io.etcdaws.membership.rules.decision.Decision;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Keeps the time limit of one-shot mode and of a plan. The other actors say what they wait for, so that a timeout can name it. */
final class TimeLimit {
    sealed interface Command permits Awaited, Doing, Decided, Expired {}

    /** Names what the run does after its last decision, for the message of a timeout. */
    record Doing(String activity) implements Command {}

    record Decided(Decision decision) implements Command {}

    private record Expired() implements Command {}

    private final Duration timeout;
    private final ActorRef<RunResult> atTimeout;

    private TimeLimit(Duration timeout, ActorRef<RunResult> atTimeout) {
        this.timeout = timeout;
        this.atTimeout = atTimeout;
    }

    /** Creates the actor. In periodic mode, which has no time limit, it ignores all messages. */
    static Behavior<Command> create(RunPorts ports, ActorRef<RunResult> atTimeout) {
        Duration timeout = ports.settings().timeout();
        return ports.isPeriodic()
                ? Behaviors.ignore()
                : Behaviors.withTimers(timers -> {
                    timers.startSingleTimer(new Expired(), timeout);
                    return new TimeLimit(timeout, atTimeout).undecided(Awaited.DISK, "letting etcd start");
                });
    }

    private Behavior<Command> undecided(Awaited awaited, String activity) {
        return Behaviors.receive(Command.class)
                .onMessage(Awaited.class, next -> undecided(awaited.followedBy(next), activity))
                .onMessage(Doing.class, doing -> undecided(awaited, doing.activity()))
                .onMessage(Decided.class, decided -> decided(decided.decision(), activity))
                .onMessage(Expired.class, expired -> report(RunResult.timedOutUndecided(timeout, awaited)))
                .build();
    }

    private Behavior<Command> decided(Decision last, String activity) {
        return Behaviors.receive(Command.class)
                .onMessage(Awaited.class, awaited -> Behaviors.same())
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
