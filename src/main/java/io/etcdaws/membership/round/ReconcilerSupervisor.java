package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.PeerProber;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.BehaviorBuilder;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supervises the actors of a run. It ends the run with exit code 1 and the cause if any of its actors crashes or stops.
 *
 * <p>Only a {@link PeerProber} is restarted, because it can answer "silent". Any other actor would forget a change that is under way, or
 * a notice. systemd starts a new process, which observes everything again.
 */
final class ReconcilerSupervisor {
    private static final Logger log = LoggerFactory.getLogger(ReconcilerSupervisor.class);

    private ReconcilerSupervisor() {}

    /** Creates the parent actor, which passes all messages on to the run, and stops with it. */
    static <T> Behavior<T> of(Class<T> protocol, Behavior<T> run, Consumer<RunResult> onBug) {
        return Behaviors.setup(context -> {
            ActorRef<T> child = context.spawn(run, "run");
            context.watch(child);
            return Behaviors.receive(protocol)
                    .onAnyMessage(message -> {
                        child.tell(message);
                        return Behaviors.same();
                    })
                    .onSignal(ChildFailed.class, failed -> {
                        log.error("unexpected error in a round", failed.getCause());
                        onBug.accept(RunResult.bug(failed.getCause().toString()));
                        return Behaviors.stopped();
                    })
                    .onSignal(Terminated.class, _ -> Behaviors.stopped())
                    .build();
        });
    }

    /** Returns a builder for the handlers of an actor that watches its children, and fails if one of them ends. */
    static <T> BehaviorBuilder<T> escalating(Class<T> protocol) {
        return Behaviors.receive(protocol).onSignal(Terminated.class, ReconcilerSupervisor::escalate);
    }

    /** Fails with the cause of a child that has ended. Each parent does so, until the cause reaches the supervisor. */
    static <T> Behavior<T> escalate(Terminated child) {
        if (child instanceof ChildFailed failed) {
            throw failed.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(failed.getCause());
        }
        throw new IllegalStateException(child.getRef().path().name() + " stopped unexpectedly");
    }
}
