package io.etcdaws.platform.aws;

import io.etcdaws.model.ObservationText;
import io.etcdaws.model.time.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The pause before a retry: random, below a limit that doubles with every failure ("full jitter"), so that nodes do not
 * retry at once.
 *
 * @param base the limit after the first failure
 * @param max the highest limit
 */
public record AwsRetryPause(Duration base, Duration max) {
    /** How much higher the limit is after throttling. */
    private static final int THROTTLING_FACTOR = 4;

    private static final Logger log = LoggerFactory.getLogger(AwsRetryPause.class);

    /**
     * Chooses the pause after so many failures, and logs the first one. Empty if another attempt cannot help, or none is left.
     *
     * @param isKnown whether the caller has already reported this failure for an earlier call
     */
    public static Optional<Duration> beforeRetry(
            AwsSettings settings, int failures, AwsCallException last, boolean isKnown, RandomGenerator random) {
        if (!last.retryable() || failures >= settings.calls().maxAttempts()) {
            return Optional.empty();
        }
        Duration wait = new AwsRetryPause(
                        settings.calls().backoffBase(), settings.calls().backoffMax())
                .after(failures, last.kind() == AwsCallException.Kind.THROTTLED, random);
        log.atLevel(failures == 1 && !isKnown ? Level.INFO : Level.DEBUG).log("{}", describe(last, wait));
        return Optional.of(wait);
    }

    Duration after(int failures, boolean throttled, RandomGenerator random) {
        Duration first = Duration.ofMillis(base.toMillis()).multipliedBy(throttled ? THROTTLING_FACTOR : 1);
        long limit = Backoff.doubling(first, max).after(failures).toMillis();
        long least = throttled ? limit / 2 : Math.min(1, limit);
        return Duration.ofMillis(least + random.nextLong(limit - least + 1));
    }

    /** Says what failed, and when it is retried. Rounded up to tenths of a second, so that no wait looks like 0. */
    static String describe(Throwable failure, Duration wait) {
        return failure.getMessage() + "; retrying in " + ObservationText.duration(wait.plusMillis(99));
    }
}
