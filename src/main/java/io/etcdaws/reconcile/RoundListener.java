package io.etcdaws.reconcile;

import io.etcdaws.model.Condition;
import io.etcdaws.model.Observation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Is notified of rounds, on the reconciler's thread. Must not block or fail. */
@FunctionalInterface
public interface RoundListener {
    RoundListener NONE = all(List.of());

    default void began(Instant at) {}

    void ended(Round round);

    /** A membership change was tried. */
    default void onChangeTried(Audit audit) {}

    /** Passes on each round's observation, if it is complete. */
    static RoundListener ofObservations(Consumer<Observation> observer) {
        return round -> round.observation().ifPresent(observer);
    }

    /** Gives the latest observation after each round, also after one that failed because AWS did not answer. */
    static RoundListener ofLatestObservation(Consumer<Observation> observer) {
        AtomicReference<Optional<Observation>> latest = new AtomicReference<>(Optional.empty());
        return round -> latest.updateAndGet(known -> round.observation().or(() -> known))
                .ifPresent(observer);
    }

    /** Passes on everything, and adds these conditions to each round. */
    default RoundListener withConditions(Supplier<List<Condition>> more) {
        return all(List.of(this), round -> round.with(more.get()));
    }

    static RoundListener all(List<RoundListener> listeners) {
        return all(listeners, UnaryOperator.identity());
    }

    private static RoundListener all(List<RoundListener> listeners, UnaryOperator<Round> change) {
        List<RoundListener> each = List.copyOf(listeners);
        return new RoundListener() {
            @Override
            public void began(Instant at) {
                each.forEach(listener -> listener.began(at));
            }

            @Override
            public void ended(Round round) {
                each.forEach(listener -> listener.ended(change.apply(round)));
            }

            @Override
            public void onChangeTried(Audit audit) {
                each.forEach(listener -> listener.onChangeTried(audit));
            }
        };
    }
}
