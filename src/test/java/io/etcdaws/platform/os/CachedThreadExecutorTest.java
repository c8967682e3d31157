package io.etcdaws.platform.os;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CachedThreadExecutorTest {
    @Test
    void aCancellationReachesItsOwnWorkHoweverEarlyAndNoOtherHoweverLate() {
        for (int i = 0; i < 200; i++) {
            Threads.Task<Object> first = Threads.start("first", () -> Threads.await(new CompletableFuture<>()));
            first.cancel();
            assertTrue(Threads.endsWithin(first.result(), Duration.ofMinutes(1)));

            Threads.Task<Boolean> next = Threads.start("next", () -> {
                first.cancel();
                return Threads.isCancelled();
            });
            assertFalse(Threads.await(next.result()));
        }
    }
}
