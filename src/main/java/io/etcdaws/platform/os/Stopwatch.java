package io.etcdaws.platform.os;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Measures the time since its creation. Thread-safe. */
public final class Stopwatch {
    private final MonotonicClock clock;
    private final MonotonicTime start;
    private final Optional<Instant> startOnWall;

    Stopwatch(MonotonicClock clock, boolean countsSuspensions) {
        this.clock = clock;
        this.start = clock.now();
        this.startOnWall = countsSuspensions ? Optional.of(clock.wallClock()) : Optional.empty();
    }

    public Duration elapsed() {
        Duration monotonic = start.until(clock.now());
        // Only the wall clock shows the time for which the machine was suspended.
        return startOnWall
                .map(it -> Duration.between(it, clock.wallClock()))
                .filter(onWall -> onWall.compareTo(monotonic) > 0)
                .orElse(monotonic);
    }

    /** The clock's reading at the start, plus the elapsed time. */
    public MonotonicTime now() {
        return start.plus(elapsed());
    }

    public boolean hasReached(Duration limit) {
        return elapsed().compareTo(limit) >= 0;
    }

    public boolean hasExceeded(Duration limit) {
        return elapsed().compareTo(limit) > 0;
    }
}
