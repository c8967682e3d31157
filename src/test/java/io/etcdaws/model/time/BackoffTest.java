package io.etcdaws.model.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private static final Duration FIRST = Duration.ofMillis(100);
    private static final Duration LONGEST = Duration.ofMillis(500);

    private static void assertPauses(List<Long> millis, Backoff backoff) {
        List<Duration> expected = millis.stream().map(Duration::ofMillis).toList();
        assertEquals(
                expected,
                IntStream.rangeClosed(1, millis.size()).mapToObj(backoff::after).toList());
        assertEquals(
                expected,
                Stream.iterate(backoff.first(), backoff::next)
                        .limit(millis.size())
                        .toList());
    }

    @Test
    void thePausesGrowUpToTheLimit() {
        assertPauses(List.of(100L, 200L, 400L, 500L, 500L), Backoff.doubling(FIRST, LONGEST));
        assertPauses(List.of(100L, 150L, 225L, 300L, 300L), Backoff.growingByHalf(FIRST, Duration.ofMillis(300)));
    }

    @Test
    void theLimitAlsoHoldsAfterTheFirstFailure() {
        assertEquals(
                FIRST,
                Backoff.doubling(/* first= */ LONGEST, /* longest= */ FIRST).after(1));
    }

    @Test
    void noNumberOfFailuresOverflows() {
        assertEquals(LONGEST, Backoff.doubling(FIRST, LONGEST).after(Integer.MAX_VALUE));
        assertEquals(Duration.ZERO, Backoff.doubling(Duration.ZERO, LONGEST).after(Integer.MAX_VALUE));
    }
}
