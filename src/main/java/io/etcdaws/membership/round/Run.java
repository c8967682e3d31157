package io.etcdaws.membership.round;

import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.round.Reconciler.Services;
import io.etcdaws.model.Policy;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** What the parts of a {@link Reconciler} share. Only used on its thread. */
record Run(
        Services services,
        Policy policy,
        ReconcileSettings settings,
        ActorContext<Command> context,
        TimerScheduler<Command> timers,
        Narrator narrator,
        Situation situation) {
    boolean isPeriodic() {
        return settings.mode() == Mode.PERIODIC;
    }

    boolean isPlan() {
        return settings.mode() == Mode.PLAN;
    }

    Instant now() {
        return services.clock().instant();
    }

    /** Sends the reconciler a message when the work has ended. */
    <T> Behavior<Command> await(CompletionStage<T> work, Function<Completion<T>, ? extends Command> message) {
        context.pipeToSelf(work, (value, failure) -> message.apply(new Completion<>(value, failure)));
        return Behaviors.same();
    }

    /** Watches the child, because a run would wait for a dead one until it times out. */
    <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        ActorRef<T> child = context.spawn(behavior, name);
        context.watch(child);
        return child;
    }

    /** Works on the disk, on another thread. */
    <T> CompletableFuture<T> onDisk(Callable<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        services.blocking().execute(() -> {
            try {
                done.complete(work.call());
            } catch (Exception | Error e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }
}
