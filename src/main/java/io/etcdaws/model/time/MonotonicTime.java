package io.etcdaws.model.time;

import java.time.Duration;
import java.time.Instant;

/**
 * Holds a reading of the monotonic clock, which a change of the system time does not move. It is no date, and means nothing to another process. Its
 * origin is arbitrary, but the same for all readings of one clock.
 */
public record MonotonicTime(Duration sinceOrigin) implements Comparable<MonotonicTime> {
    private static final Duration MILLION_YEARS = Duration.ofDays(365_000_000);

    public static final MonotonicTime LONG_AGO = new MonotonicTime(MILLION_YEARS.negated());
    public static final MonotonicTime NEVER = new MonotonicTime(MILLION_YEARS);

    public MonotonicTime plus(Duration time) {
        return new MonotonicTime(sinceOrigin.plus(time));
    }

    public MonotonicTime minus(Duration time) {
        return new MonotonicTime(sinceOrigin.minus(time));
    }

    /** Returns the time from this reading to the other one. It is negative if the other one is earlier. */
    public Duration until(MonotonicTime other) {
        return other.sinceOrigin.minus(sinceOrigin);
    }

    public boolean isBefore(MonotonicTime other) {
        return compareTo(other) < 0;
    }

    public boolean isAfter(MonotonicTime other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(MonotonicTime other) {
        return sinceOrigin.compareTo(other.sinceOrigin);
    }

    /** Returns the offset of a clock that has shown the date at this reading. */
    public Duration offsetOf(Instant date) {
        return Duration.between(Instant.EPOCH, date).minus(sinceOrigin);
    }

    /** Returns the date that a clock with this {@linkplain #offsetOf offset} shows at this reading. */
    public Instant toDate(Duration offset) {
        return Instant.EPOCH.plus(offset).plus(sinceOrigin);
    }
}
