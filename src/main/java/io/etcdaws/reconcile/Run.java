package io.etcdaws.reconcile;

import io.etcdaws.model.Policy;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.reconcile.Reconciler.Services;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** What the parts of a {@link Reconciler} share. Only used on its thread. */
record Run(
        Services services,
        Policy policy,
        ReconcileSettings settings,
        Mailbox mailbox,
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
