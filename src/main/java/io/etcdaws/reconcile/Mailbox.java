package io.etcdaws.reconcile;

import io.etcdaws.reconcile.Reconciler.Command;
import io.etcdaws.reconcile.Reconciler.Then;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Brings replies, results and timers to the reconciler's thread, so that its parts need no locks. */
record Mailbox(ActorContext<Command> context, TimerScheduler<Command> timers) {
    /** The next step, which needs a value that arrives later. */
    interface Handler<T> extends Function<T, Behavior<Command>> {}

    <T> Behavior<Command> await(CompletionStage<T> work, Handler<T> done, Handler<Throwable> failed) {
        context.pipeToSelf(
                work,
                (result, failure) -> new Then(() -> failure == null ? done.apply(result) : failed.apply(failure)));
        return Behaviors.same();
    }

    /** An address for replies. The latest handler of a type receives all replies of that type. */
    <T> ActorRef<T> replyTo(Class<T> type, Handler<T> handler) {
        return context.messageAdapter(type, reply -> new Then(() -> handler.apply(reply)));
    }

    /** An address for one reply. A late reply is dropped, so that nobody takes it for the reply to another request. */
    <T> ActorRef<T> replyWithin(Duration limit, Handler<T> handler, Supplier<Behavior<Command>> timedOut) {
        Object timer = new Object();
        schedule(timer, limit, timedOut);
        return context.spawnAnonymous(Behaviors.receiveMessage(reply -> {
            context.getSelf().tell(new Then(() -> cancel(timer) ? handler.apply(reply) : Behaviors.same()));
            return Behaviors.stopped();
        }));
    }

    /** Cancels a timer, and returns whether it was still running. */
    boolean cancel(Object key) {
        boolean running = timers.isTimerActive(key);
        timers.cancel(key);
        return running;
    }

    /** Replaces an earlier timer with the same key. */
    void schedule(Object key, Duration delay, Supplier<Behavior<Command>> step) {
        timers.startSingleTimer(key, new Then(step), delay);
    }

    /** Watches the child, because a run would wait for a dead one until it times out. */
    <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        ActorRef<T> child = context.spawn(behavior, name);
        context.watch(child);
        return child;
    }
}
