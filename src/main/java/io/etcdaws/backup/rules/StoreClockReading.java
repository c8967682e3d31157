package io.etcdaws.backup.rules;

import java.time.Duration;
import java.time.Instant;

/** The time that the store told between two moments of the monotonic clock. Other clocks are given by how far they are ahead of that one. */
public record StoreClockReading(Instant asked, Instant told, Instant answered) {
    /** S3 tells its time in whole seconds. */
    private static final Duration ROUNDING = Duration.ofSeconds(1);

    private static final Duration TOLERANCE = Duration.ofSeconds(1);
    private static final Duration SLOWEST_ANSWER = Duration.ofSeconds(5);

    /** A slow answer would agree with any clock. */
    public boolean isUsable() {
        return !answered.isAfter(asked.plus(SLOWEST_ANSWER));
    }

    /** The clock that dates changes from now on. A step of the wall clock is ignored if the store shows that it was wrong. */
    public Duration choose(Duration wall, Duration soFar) {
        return agreesWith(soFar) && !agreesWith(wall) ? soFar : wall;
    }

    /** How far the store's clock may be ahead of another one; negative if it is behind, and zero if they agree. */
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
        return Duration.between(answered.plus(clock), told);
    }

    private Duration mostAhead(Duration clock) {
        return Duration.between(asked.plus(clock), told.plus(ROUNDING));
    }
}
