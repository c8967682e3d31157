package io.etcdaws.changes;

import io.etcdaws.etcd.ChangeSource;
import io.etcdaws.model.Agreement;
import io.etcdaws.model.Observation;
import io.etcdaws.rules.backup.RecorderState;
import io.etcdaws.snapshot.SnapshotStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that records the changes in periodic mode. It only listens to rounds, and its steps run on threads of its own. So a store that
 * hangs delays neither the rounds nor their end.
 */
public final class ChangeRecorder extends AbstractBehavior<ChangeRecorder.Command> {
    /** For the last changes, when the process ends or reloads its configuration. */
    private static final Duration TIME_TO_FINISH = Duration.ofSeconds(3);

    private static final Duration AFTER_ERROR = Duration.ofSeconds(5);

    public sealed interface Command {}

    public record Observed(Observation observation) implements Command {}

    private record StepDue() implements Command {}

    private record StepEnded(Duration pause) implements Command {}

    /**
     * The collaborators of the recorder.
     *
     * @param store opens the store of the snapshots
     * @param member this node's member
     * @param interval how often the changes are saved
     * @param monotonic a clock that never steps
     * @param state receives it after each step
     */
    public record Parts(
            Function<Observation, SnapshotStore> store,
            Function<Observation, ChangeSource> member,
            Supplier<Agreement> agreement,
            Duration interval,
            Duration snapshotInterval,
            InstantSource clock,
            InstantSource monotonic,
            Consumer<RecorderState> state) {}

    private final TimerScheduler<Command> timers;
    private final ExecutorService stepThread = thread("etcd-aws-recorder");
    private final ExecutorService snapshotThread = thread("etcd-aws-extra-snapshot");
    private final RecorderSteps steps;
    private Optional<Observation> seen = Optional.empty();

    private ChangeRecorder(ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
        super(context);
        this.timers = timers;
        this.steps = new RecorderSteps(parts, snapshotThread, Overflow.Limits.USUAL);
    }

    /** A recorder that begins with the first observation. */
    public static Behavior<Command> create(Parts parts) {
        return Behaviors.withTimers(timers -> Behaviors.setup(context -> new ChangeRecorder(context, timers, parts)));
    }

    /** It waits for a moment when it stops. */
    public static DispatcherSelector dispatcher() {
        return DispatcherSelector.blocking();
    }

    private static ExecutorService thread(String name) {
        return Executors.newSingleThreadExecutor(work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observed.class, this::onObserved)
                .onMessage(StepDue.class, due -> step())
                .onMessage(StepEnded.class, this::onStepEnded)
                .onSignal(PostStop.class, this::onStopped)
                .build();
    }

    private Behavior<Command> onObserved(Observed message) {
        boolean first = seen.isEmpty();
        seen = Optional.of(message.observation());
        return first ? step() : this;
    }

    private Behavior<Command> step() {
        Observation latest = seen.orElseThrow();
        getContext()
                .pipeToSelf(
                        CompletableFuture.supplyAsync(() -> steps.step(latest), stepThread),
                        (pause, failure) -> new StepEnded(failure == null ? pause : AFTER_ERROR));
        return this;
    }

    private Behavior<Command> onStepEnded(StepEnded ended) {
        timers.startSingleTimer(new StepDue(), ended.pause());
        return this;
    }

    private Behavior<Command> onStopped(PostStop stopped) throws InterruptedException {
        seen.ifPresent(latest -> stepThread.execute(() -> steps.finish(latest)));
        stepThread.shutdown();
        snapshotThread.shutdown();
        stepThread.awaitTermination(TIME_TO_FINISH.toMillis(), TimeUnit.MILLISECONDS);
        return this;
    }
}
