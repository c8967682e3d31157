package io.etcdaws.platform.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AwsRetryPauseTest {

    @ParameterizedTest
    @CsvSource({"1, false, 1, 100", "2, false, 1, 200", "3, false, 1, 400", "10, false, 1, 5000"})
    @CsvSource({"1, true, 200, 400", Integer.MAX_VALUE + ", true, 2500, 5000"})
    void waitsARandomTimeUpToALimitThatDoubles(int failures, boolean throttled, long shortest, long longest) {
        AwsRetryPause backoff = new AwsRetryPause(Duration.ofMillis(100), Duration.ofSeconds(5));
        RandomGenerator random = new SplittableRandom(7);
        LongSummaryStatistics waits = LongStream.range(0, 100_000)
                .map(_ -> backoff.after(failures, throttled, random).toMillis())
                .summaryStatistics();
        assertEquals(shortest, waits.getMin());
        assertEquals(longest, waits.getMax());
    }

    @Test
    void doesNotWaitIfTheBaseIsZero() {
        assertEquals(
                Duration.ZERO, new AwsRetryPause(Duration.ZERO, Duration.ZERO).after(3, true, new SplittableRandom(1)));
    }

    @Test
    void roundsAShortWaitUp() {
        assertEquals("busy; retrying in 0.1 s", AwsRetryPause.describe(new Exception("busy"), Duration.ofMillis(75)));
    }
}
