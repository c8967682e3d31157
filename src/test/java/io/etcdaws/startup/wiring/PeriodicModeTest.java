package io.etcdaws.startup.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.round.Reconciler;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeriodicModeTest {
    private record Started(Settings settings, ActorRef<Reconciler.Command> reconciler) {}

    private final ActorTestKit testKit = ActorTestKit.create();
    private final TestProbe<Started> started = testKit.createTestProbe();
    private final Queue<Runnable> loads = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<RunResult> result = new CompletableFuture<>();

    @AfterEach
    void shutdown() {
        testKit.shutdownTestKit();
    }

    @Test
    void theLaterReloadWinsEvenIfTheFirstIsSlow() {
        ActorRef<PeriodicMode.Command> periodic = spawn(this::reconciler);
        Started first = started.receiveMessage();
        periodic.tell(new PeriodicMode.Reload());
        periodic.tell(new PeriodicMode.Reload());
        // Periodic mode handles the end of the reconciler after both reloads.
        first.reconciler().tell(new Reconciler.Finish());
        assertEquals(every(30), started.receiveMessage().settings());

        for (int seconds : List.of(20, 40)) {
            assertEquals(1, loads.size(), "one reload at a time");
            loads.remove().run();
            assertEquals(every(seconds), started.receiveMessage().settings());
        }
        assertEquals(0, loads.size());
    }

    @Test
    void reloadsAFileThatWasEditedBetweenTheFirstReadingAndItsOwnStart(@TempDir Path directory) throws IOException {
        Path edited = Files.writeString(directory.resolve("etcd-aws.conf"), "etcd-aws.reconcile.interval = 20s");
        var parts = new PeriodicMode.Parts(
                Optional.of(edited),
                () -> every(20),
                this::reconciler,
                CompletableFuture::allOf,
                _ -> {},
                Runnable::run);

        testKit.spawn(PeriodicMode.create(parts, every(30), result));

        assertEquals(every(30), started.receiveMessage().settings());
        assertEquals(every(20), started.receiveMessage(Duration.ofSeconds(30)).settings());
    }

    @Test
    void refusesToReloadAnotherAddressForTheMetrics() {
        TestProbe<String> problems = testKit.createTestProbe();
        var parts = new PeriodicMode.Parts(
                Optional.empty(),
                () -> Settings.load(
                        Defaults.PERIODIC_MODE, Map.of("ETCD_AWS_MANAGEMENT_METRICS_ADDRESS", "127.0.0.1:2382")),
                this::reconciler,
                CompletableFuture::allOf,
                problem -> problems.ref().tell(problem.toString()),
                Runnable::run);

        testKit.spawn(PeriodicMode.create(parts, every(30), result)).tell(new PeriodicMode.Reload());

        String problem = problems.receiveMessage();
        assertTrue(problem.contains("a change of management.metrics-address requires a restart"), problem);
    }

    @Test
    void exitsWithTheReasonIfTheReconcilerCannotBeCreated() {
        IllegalStateException reason = new IllegalStateException("no such endpoint");
        assertEquals(reason, failure(outcome -> outcome.completeExceptionally(reason)));
    }

    @Test
    void exitsIfTheReconcilerStops() {
        assertEquals("the reconciler stopped unexpectedly", failure(_ -> {}).getMessage());
    }

    /** The failure of periodic mode after its reconciler runs this action and stops. */
    private Throwable failure(Consumer<CompletableFuture<RunResult>> reconciler) {
        spawn((_, _, outcome) -> Behaviors.setup(_ -> {
            reconciler.accept(outcome);
            return Behaviors.stopped();
        }));
        return Objects.requireNonNull(assertThrows(ExecutionException.class, () -> result.get(10, TimeUnit.SECONDS))
                .getCause());
    }

    /** The interval is 30 s at first, 20 s after one reload, and 40 s after another. */
    private ActorRef<PeriodicMode.Command> spawn(PeriodicMode.Runs reconciler) {
        var reloaded = List.of(every(20), every(40)).iterator();
        var parts = new PeriodicMode.Parts(
                Optional.empty(), reloaded::next, reconciler, CompletableFuture::allOf, _ -> {}, loads::add);
        return testKit.spawn(PeriodicMode.create(parts, every(30), result));
    }

    /** A fake reconciler that reports its start and stops on request. */
    private Behavior<Reconciler.Command> reconciler(
            Settings settings, Optional<ClusterId> seenEarlier, CompletableFuture<RunResult> outcome) {
        return Behaviors.setup(context -> {
            started.ref().tell(new Started(settings, context.getSelf()));
            return Behaviors.receiveMessage(_ -> {
                outcome.complete(new RunResult(ExitCode.DONE, "stopped"));
                return Behaviors.stopped();
            });
        });
    }

    private static Settings every(int seconds) {
        return Settings.load(Defaults.PERIODIC_MODE, Map.of("ETCD_AWS_RECONCILE_INTERVAL", seconds + "s"));
    }
}
