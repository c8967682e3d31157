package io.etcdaws.membership.round;

import io.etcdaws.membership.report.Audit;
import io.etcdaws.model.Observation;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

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

    static RoundListener all(List<RoundListener> listeners) {

        List<RoundListener> each = List.copyOf(listeners);
        return new RoundListener() {
            @Override
            public void began(Instant at) {
                each.forEach(listener -> listener.began(at));
            }

            @Override
            public void ended(Round round) {
                each.forEach(listener -> listener.ended(round));
            }

            @Override
            public void onChangeTried(Audit audit) {
                each.forEach(listener -> listener.onChangeTried(audit));
            }
        };
    }
}
