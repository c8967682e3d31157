package io.etcdaws.platform.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RetryTest {
    private final FakeClock clock = new FakeClock();
    private final Instant start = clock.now;
    private final List<Long> seconds = new ArrayList<>();

    private String failAfterASecond() throws IOException {
        seconds.add(Duration.between(start, clock.now).toSeconds());
        clock.sleep(Duration.ofSeconds(1));
        throw new IOException("failure " + seconds.size());
    }

    private IOException exhaust(Supplier<Retry> retry, boolean temporary) {
        return assertThrows(
                IOException.class, () -> clock.run(() -> retry.get().call(this::failAfterASecond, _ -> temporary)));
    }

    @Test
    void takesEachPauseAndThrowsTheLastFailure() {
        IOException last = exhaust(() -> Retry.after(List.of(Duration.ofSeconds(2), Duration.ofSeconds(5))), true);
        assertEquals("failure 3", last.getMessage());
        assertEquals(List.of(0L, 3L, 9L), seconds);
    }

    @Test
    void countsTheAttemptsTowardsTheLimit() {
        exhaust(() -> Retry.within(Duration.ofSeconds(5), Duration.ofSeconds(1)), true);
        assertEquals(List.of(0L, 2L, 4L), seconds);
    }

    @Test
    void doesNotRepeatAPermanentFailure() {
        exhaust(() -> Retry.within(Duration.ofSeconds(5), Duration.ofSeconds(1)), false);
        assertEquals(List.of(0L), seconds);
    }

    @Test
    void endsWhenItIsCancelled() {
        Cancelling.assertEnds(Threads.start(
                "retry", () -> Retry.after(List.of(Duration.ofDays(1))).call(this::failAfterASecond, _ -> true)));
        assertEquals(List.of(0L), seconds);
    }
}
