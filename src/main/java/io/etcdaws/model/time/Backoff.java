package io.etcdaws.model.time;

import java.time.Duration;

/**
 * Pauses that grow with each failure, up to a limit. The caller counts the failures, adds any jitter, and waits.
 *
 * @param percent the length of a pause, compared with the one before it
 */
public record Backoff(Duration first, int percent, Duration longest) {
    public static Backoff doubling(Duration first, Duration longest) {
        return new Backoff(first, 200, longest);
    }

    public static Backoff growingByHalf(Duration first, Duration longest) {
        return new Backoff(first, 150, longest);
    }

    /** The pause that follows this one. */
    public Duration next(Duration pause) {
        return limited(pause.multipliedBy(percent).dividedBy(100));
    }

    /** The pause after so many failures in a row. */
    public Duration after(int failures) {
        Duration pause = limited(first);
        for (int failure = 1; failure < failures && !next(pause).equals(pause); failure++) {
            pause = next(pause);
        }
        return pause;
    }

    private Duration limited(Duration pause) {
        return pause.compareTo(longest) < 0 ? pause : longest;
    }
}
