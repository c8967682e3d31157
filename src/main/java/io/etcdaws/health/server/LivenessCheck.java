package io.etcdaws.health.server;

import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.util.List;

/**
 * Answers {@code /health/live}: whether rounds continue. Their results do not matter, because a restart would not
 * improve them.
 */
public final class LivenessCheck implements RoundListener {
    private final MonotonicClock clock;
    private final Duration limit;

    /** This is when the current round began, or when the next one must begin. */
    private volatile MonotonicTime expected;

    /** The limit is how long a round may last, and how late it may begin. */
    public LivenessCheck(MonotonicClock clock, Duration limit) {
        this.clock = clock;
        this.limit = limit;
        this.expected = clock.now();
    }

    @Override
    public void began(MonotonicTime at) {
        expected = at;
    }

    @Override
    public void ended(RoundResult round) {
        expected = round.endedAt().plus(round.timing().nextIn());
    }

    List<String> problems() {
        Duration late = expected.until(clock.now());
        String problem = "the next round is " + ObservationText.duration(late) + " late; the limit is ";
        return late.compareTo(limit) > 0 ? List.of(problem + ObservationText.duration(limit)) : List.of();
    }
}
