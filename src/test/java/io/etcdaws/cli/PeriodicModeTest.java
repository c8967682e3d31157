package io.etcdaws.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.reconcile.Outcome;
import io.etcdaws.reconcile.Reconciler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PeriodicModeTest {
    private final ActorTestKit testKit = ActorTestKit.create();
    private final TestProbe<Duration> started = testKit.createTestProbe();

    @AfterEach
    void shutdown() {
        testKit.shutdownTestKit();
    }

    @Test
    void theLaterReloadWinsEvenIfTheFirstIsSlow() {
        CountDownLatch reading = new CountDownLatch(1);
        AtomicInteger loads = new AtomicInteger();
        List<Settings> versions = List.of(every(20), every(40));
        PeriodicMode.Parts parts = new PeriodicMode.Parts(
                Optional.empty(),
                () -> {
                    int load = loads.getAndIncrement();
                    if (load == 0) {
                        await(reading);
                    }
                    return versions.get(load);
                },
                this::run,
                problem -> {},
                Optional.empty());
        ActorRef<PeriodicMode.Command> periodic =
                testKit.spawn(PeriodicMode.create(parts, every(30), new CompletableFuture<>()));
        started.expectMessage(Duration.ofSeconds(30));
        periodic.tell(new PeriodicMode.Reload());
        periodic.tell(new PeriodicMode.Reload());
        started.expectNoMessage(Duration.ofMillis(300));
        reading.countDown();
        // The second reload may finish before a reconciler starts with the settings of the first.
        if (!started.receiveMessage().equals(Duration.ofSeconds(40))) {
            started.expectMessage(Duration.ofSeconds(40));
        }
        started.expectNoMessage(Duration.ofMillis(300));
    }

    @Test
    void exitsWithTheReasonIfTheReconcilerCannotBeCreated() {
        IllegalStateException reason = new IllegalStateException("no such endpoint");
        assertEquals(reason, failure(outcome -> outcome.completeExceptionally(reason)));
    }

    @Test
    void exitsIfTheReconcilerStops() {
        assertEquals(
                "the reconciler stopped unexpectedly", failure(outcome -> {}).getMessage());
    }

    /** The failure of periodic mode after its reconciler runs this action and stops. */
    private Throwable failure(Consumer<CompletableFuture<Outcome>> reconciler) {
        PeriodicMode.Parts parts = new PeriodicMode.Parts(
                Optional.empty(),
                () -> every(30),
                (settings, outcome) -> Behaviors.setup(context -> {
                    reconciler.accept(outcome);
                    return Behaviors.stopped();
                }),
                problem -> {},
                Optional.empty());
        CompletableFuture<Outcome> result = new CompletableFuture<>();
        testKit.spawn(PeriodicMode.create(parts, every(30), result));
        return Objects.requireNonNull(assertThrows(ExecutionException.class, () -> result.get(10, TimeUnit.SECONDS))
                .getCause());
    }

    /** A fake reconciler that reports its interval and stops on request. */
    private Behavior<Reconciler.Command> run(Settings settings, CompletableFuture<Outcome> outcome) {
        started.ref().tell(settings.reconcile().interval());
        return Behaviors.receiveMessage(finish -> {
            outcome.complete(new Outcome(ExitCode.DONE, "stopped", Optional.empty(), Optional.empty()));
            return Behaviors.stopped();
        });
    }

    private static Settings every(int seconds) {
        return Settings.load(
                CommandLineParserTest.invocation(""), Map.of("ETCD_AWS_RECONCILE_INTERVAL", seconds + "s"));
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
