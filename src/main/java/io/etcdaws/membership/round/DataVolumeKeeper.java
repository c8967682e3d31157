package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ports.DataVolumes;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.lifecycle.DataVolumeRules;
import io.etcdaws.model.Observation;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.files.FileErrors;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps and releases this node's data volume beside the rounds, as {@link DataVolumeRules} decides. No failure holds a round back. */
final class DataVolumeKeeper {
    private static final Logger log = LoggerFactory.getLogger(DataVolumeKeeper.class);

    /** The group may get its terminate hook later, and the data may move to another volume. */
    private static final Duration BETWEEN_CHECKS = Duration.ofMinutes(10);

    private static final Duration AFTER_FAILURE = Duration.ofMinutes(1);

    private final ReconcilerPorts ports;
    private final DataVolumes volumes;

    /** The calls run one after the other, so the last decision counts. */
    private CompletableFuture<?> calls = CompletableFuture.completedFuture(null);

    private boolean isReleased;
    private MonotonicTime keptAt = MonotonicTime.LONG_AGO;
    private volatile Optional<String> failure = Optional.empty();

    DataVolumeKeeper(ReconcilerPorts ports, DataVolumes volumes) {
        this.ports = ports;
        this.volumes = volumes;
    }

    void decided(Decision decision, Observation seen) {
        if (!ports.isPeriodic()) {
            return;
        }
        if (DataVolumeRules.releases(decision, seen)) {
            if (!isReleased) {
                isReleased = true;
                keptAt = MonotonicTime.LONG_AGO;
                call(
                        () -> volumes.release(seen.self()),
                        "cannot release the data volume, so it may stay, and cost money");
            }
        } else if (DataVolumeRules.keeps(seen) && calls.isDone() && isKeepingDue()) {
            isReleased = false;
            keptAt = ports.now();
            call(
                    () -> volumes.keep(seen.self(), seen.group().name()),
                    "cannot keep the data volume, so EC2 deletes it if this instance ends unexpectedly");
        }
    }

    private boolean isKeepingDue() {
        return !ports.now().isBefore(keptAt.plus(failure.isPresent() ? AFTER_FAILURE : BETWEEN_CHECKS));
    }

    private void call(Supplier<CompletionStage<?>> request, String warning) {
        calls = calls.thenCompose(_ -> request.get().handle((_, thrown) -> {
            Optional<String> now = Optional.ofNullable(thrown).map(_ -> warning);
            if (thrown != null && !now.equals(failure)) {
                log.warn(
                        "{}: {}",
                        warning,
                        FileErrors.describe(
                                thrown instanceof CompletionException
                                        ? Objects.requireNonNullElse(thrown.getCause(), thrown)
                                        : thrown));
            }
            failure = now;
            return now;
        }));
    }

    /** Runs a step when the calls so far have ended. */
    void afterCalls(Runnable step) {
        calls = calls.thenRun(step);
    }
}
