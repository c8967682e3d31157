package io.etcdaws.startup.wiring;

import io.etcdaws.backup.EarlierBackupSearch;
import io.etcdaws.membership.ActorAssembly;
import io.etcdaws.membership.round.Reconciler;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.model.ObservationText;
import io.etcdaws.node.reports.CloudWatchReports;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.AtExit;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sun.misc.Signal;

/** Runs a reconciler or {@link PeriodicMode} in its own actor system. */
public final class ReconcilerRunner {
    private static final Logger log = LoggerFactory.getLogger(ReconcilerRunner.class);

    private static final Duration TIME_TO_STOP = Duration.ofSeconds(5);

    /** For a membership change when a signal arrives. The process exits within 5 s, or 8 s if CloudWatch is slow. */
    private static final Duration TIME_TO_FINISH = Duration.ofSeconds(3);

    private static final Duration TIME_TO_STOP_BY_SIGNAL = Duration.ofMillis(1500);

    private ReconcilerRunner() {}

    /** Runs one-shot mode, or makes a plan. Stops everything that it started before it returns. */
    public static RunResult runOnce(Settings settings) throws Exception {
        CompletableFuture<RunResult> result = new CompletableFuture<>();
        Behavior<Reconciler.Command> reconciler = Behaviors.setup(context -> ActorAssembly.of(
                        settings,
                        system -> new HttpEtcdClient(system, settings.etcd(), Credentials.none()),
                        RoundListener.NONE,
                        new OpenConditions(),
                        EarlierBackupSearch.of(settings, context.getSystem()))
                .reconciler(Optional.empty(), result));
        return run(settings.start(reconciler), new Reconciler.Finish(), false, result, () -> {});
    }

    /** Runs periodic mode until a signal ends it. A reload reads the settings again from the same sources. */
    public static RunResult runPeriodically(
            Settings settings, CommandLineOverrides overrides, Map<String, String> environment) throws Exception {
        CompletableFuture<RunResult> result = new CompletableFuture<>();
        ActorSystem<PeriodicMode.Command> system =
                settings.start(PeriodicAssembly.behavior(overrides, environment, settings, result));
        Signal.handle(new Signal("HUP"), _ -> system.tell(new PeriodicMode.Reload()));
        CloudWatchReports reports =
                CloudWatchReports.start(environment, () -> new AwsClients(system, settings.aws()), log::warn);
        return run(system, new PeriodicMode.Stop(), true, result, reports::close);
    }

    /** Waits for the end of the run. With {@code untilSignal}, a signal is the normal end. The last step can still use the system. */
    private static <C> RunResult run(
            ActorSystem<C> system, C stop, boolean untilSignal, CompletableFuture<RunResult> result, Runnable lastStep)
            throws Exception {
        system.getWhenTerminated()
                .whenComplete((_, _) -> result.completeExceptionally(
                        new IllegalStateException("the actor system stopped unexpectedly")));
        Thread hook = new Thread(() -> endBySignal(system, stop, untilSignal, result, lastStep), "end-by-signal");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return result.get();
        } catch (ExecutionException e) {
            Settings.throwIfPekkoIsMisconfigured(e);
            throw e;
        } finally {
            lastStep.run();
            removeHook(hook);
            system.terminate();
            boolean stopped = Threads.endsWithin(system.getWhenTerminated().toCompletableFuture(), TIME_TO_STOP);
            log.debug("the actor system has stopped: {}", stopped);
            if (!stopped) {
                log.warn("stopping with open connections after {}", ObservationText.duration(TIME_TO_STOP));
            }
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The hook is already running.
        }
    }

    private static <C> void endBySignal(
            ActorSystem<C> system,
            C stop,
            boolean untilSignal,
            CompletableFuture<RunResult> result,
            Runnable lastStep) {
        log.info("stopping after a signal");
        system.tell(stop);
        if (!Threads.endsWithin(result, TIME_TO_FINISH)) {
            log.warn(
                    "stopping before the current change has finished, after {}; the next run checks its result",
                    ObservationText.duration(TIME_TO_FINISH));
        }
        lastStep.run();
        system.terminate();
        Threads.endsWithin(system.getWhenTerminated().toCompletableFuture(), TIME_TO_STOP_BY_SIGNAL);
        if (untilSignal) {
            AtExit.closeAll();
            // Java would exit with 143, which service managers treat as a failure.
            Runtime.getRuntime().halt(ExitCode.DONE.code());
        }
    }
}
