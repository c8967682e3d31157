package io.etcdaws.health.server;

import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.ObservationText;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/**
 * Answers {@code /health/live}: whether rounds continue. Their results do not matter, because a restart would not
 * improve them.
 */
public final class LivenessCheck implements RoundListener {
    private final InstantSource clock;
    private final Duration limit;

    /** When the current round began, or the next one must begin. */
    private volatile Instant expected;

    /** The limit is how long a round may last, and how late it may begin. */
    public LivenessCheck(InstantSource clock, Duration limit) {
        this.clock = clock;
        this.limit = limit;
        this.expected = clock.instant();
    }

    @Override
    public void began(Instant at) {
        expected = at;
    }

    @Override
    public void ended(RoundResult round) {
        expected = round.endedAt().plus(round.timing().nextIn());
    }

    /** Empty if rounds continue. */
    List<String> problems() {
        Duration late = Duration.between(expected, clock.instant());
        String problem = "the next round is " + ObservationText.duration(late) + " late; the limit is ";
        return late.compareTo(limit) > 0 ? List.of(problem + ObservationText.duration(limit)) : List.of();
    }
}
