package io.etcdaws.it;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assertions;

/** Repeats a step in the background. */
public record Repeater(ScheduledExecutorService executor, Future<?> steps) {
    public static Repeater start(Duration pause, Runnable step) {
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
        return new Repeater(
                executor, executor.scheduleWithFixedDelay(step, 0, pause.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Waits until the current step is over. Fails if a step has failed. */
    public void stop() {
        executor.shutdown();
        Awaitility.await("the last step").until(executor::isTerminated);
        if (!steps.isCancelled()) {
            Assertions.assertDoesNotThrow(() -> steps.get());
        }
    }
}
