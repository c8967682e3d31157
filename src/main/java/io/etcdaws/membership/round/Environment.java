package io.etcdaws.membership.round;

import io.etcdaws.model.Agreement;
import io.etcdaws.model.Policy;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The settings, the clock and the disk, which the actors of a run share. It has no state of the run.
 *
 * @param blocking where files are read and written
 * @param agreement the latest verdict on this member's data; only periodic mode asks for it
 */
public record Environment(
        Policy policy,
        ReconcileSettings settings,
        MonotonicClock clock,
        LocalFiles files,
        Executor blocking,
        Supplier<Agreement> agreement) {
    boolean isPeriodic() {
        return settings.mode() == ReconcileSettings.Mode.PERIODIC;
    }

    boolean isPlan() {
        return settings.mode() == ReconcileSettings.Mode.PLAN;
    }

    Instant now() {
        return clock.instant();
    }

    /** Works on the disk, on another thread. */
    <T> CompletionStage<T> onDisk(Callable<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        blocking.execute(() -> {
            try {
                done.complete(work.call());
            } catch (Exception | Error e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }
}
