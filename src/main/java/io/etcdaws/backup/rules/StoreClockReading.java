package io.etcdaws.backup.rules;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;

/**
 * Holds the date that the store told between a request and its answer. The methods take other clocks as their
 * {@linkplain MonotonicTime#offsetOf offset}.
 */
public record StoreClockReading(MonotonicTime asked, Instant told, MonotonicTime answered) {
    /** S3 tells its time in whole seconds. */
    private static final Duration ROUNDING = Duration.ofSeconds(1);

    private static final Duration TOLERANCE = Duration.ofSeconds(1);
    private static final Duration SLOWEST_ANSWER = Duration.ofSeconds(5);

    /** A slow answer is useless, because it would agree with any clock. */
    public boolean isUsable() {
        return !answered.isAfter(asked.plus(SLOWEST_ANSWER));
    }

    /** Returns the clock that dates changes from now on. A step of the wall clock is ignored if the store shows that it was wrong. */
    public Duration choose(Duration wall, Duration soFar) {
        return agreesWith(soFar) && !agreesWith(wall) ? soFar : wall;
    }

    /** Returns how far the store's clock may be ahead of another one. The result is negative if it is behind, and zero if they agree. */
    public Duration aheadOf(Duration clock) {
        if (agreesWith(clock)) {
            return Duration.ZERO;
        }
        return leastAhead(clock).isNegative() ? leastAhead(clock) : mostAhead(clock);
    }

    private boolean agreesWith(Duration clock) {
        return leastAhead(clock).compareTo(TOLERANCE) <= 0 && mostAhead(clock).compareTo(TOLERANCE.negated()) >= 0;
    }

    private Duration leastAhead(Duration clock) {
        return answered.offsetOf(told).minus(clock);
    }

    private Duration mostAhead(Duration clock) {
        return asked.offsetOf(told.plus(ROUNDING)).minus(clock);
    }
}
