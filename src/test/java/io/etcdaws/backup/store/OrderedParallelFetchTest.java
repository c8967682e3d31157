package io.etcdaws.backup.store;

import static io.etcdaws.backup.store.FetchBudget.SMALL_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.os.FakeClock;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OrderedParallelFetchTest {
    private final FetchBudget budget = new FetchBudget(32, 64L * SMALL_BYTES);

    /** Keeps the fetch as full as it allows, and returns how many requests it held before each delivery. */
    private static List<Integer> held(OrderedParallelFetch<Integer> fetch, int bytes, int deliveries, Runnable request)
            throws IOException {
        List<Integer> held = new ArrayList<>();
        for (int count = 0; held.size() < deliveries; count--) {
            while (fetch.tryAdd(bytes, () -> {
                request.run();
                return 0;
            })) {
                count++;
            }
            held.add(count);
            fetch.next();
        }
        return held;
    }

    private int heldAtLast(int bytes, int deliveries) throws IOException {
        try (OrderedParallelFetch<Integer> fetch = new OrderedParallelFetch<>(budget)) {
            return held(fetch, bytes, deliveries, () -> {}).get(deliveries - 1);
        }
    }

    @Test
    void deliversInOrderAlthoughEachEvenRequestWaitsForTheNextOne() throws IOException {
        List<Integer> items = IntStream.range(0, 200).boxed().toList();
        List<CompletableFuture<Integer>> begun =
                items.stream().map(_ -> new CompletableFuture<Integer>()).toList();
        List<Integer> delivered = new ArrayList<>();

        OrderedParallelFetch.forEach(
                budget,
                items,
                item -> {
                    begun.get(item).complete(item);
                    assertTrue(Threads.endsWithin(begun.get(item | 1), Duration.ofMinutes(1)));
                    return item;
                },
                (_, result) -> delivered.add(result));

        assertEquals(items, delivered);
    }

    @Test
    void smallRequestsAreBoundedByTheirNumberAndLargeOnesByTheirBytes() throws IOException {
        assertEquals(4, heldAtLast(SMALL_BYTES, 1));
        assertEquals(32, heldAtLast(SMALL_BYTES, 100));
        assertEquals(1, heldAtLast(8 * SMALL_BYTES, 1));
        assertEquals(8, heldAtLast(8 * SMALL_BYTES, 100));
    }

    @Test
    void allFetchesShareTheBytesButNoneStarves() throws IOException {
        try (OrderedParallelFetch<Integer> other = new OrderedParallelFetch<>(budget);
                OrderedParallelFetch<Integer> fetch = new OrderedParallelFetch<>(budget)) {
            assertTrue(other.tryAdd(64L * SMALL_BYTES, () -> 0));

            assertFalse(fetch.tryAdd(2L * SMALL_BYTES, () -> 0));
            assertEquals(List.of(1, 1, 1), held(fetch, SMALL_BYTES, 3, () -> {}));
        }
        assertEquals(8, heldAtLast(8 * SMALL_BYTES, 100));
    }

    @Test
    void aSlowLineGetsOneRangeAtATime() throws IOException {
        List<Integer> held = new FakeClock().run(() -> {
            try (OrderedParallelFetch<Integer> fetch = new OrderedParallelFetch<>(budget)) {
                return held(fetch, 8 * SMALL_BYTES, 4, () -> Threads.sleep(Duration.ofSeconds(20)));
            }
        });

        assertEquals(List.of(1, 1, 1, 1), held);
    }

    @Test
    void slowDownHalvesTheRequestsUntilEnoughHaveSucceeded() throws IOException {
        budget.slowDown();
        budget.slowDown();
        assertEquals(8, heldAtLast(SMALL_BYTES, 100));

        IntStream.range(0, 1000).forEach(_ -> budget.succeeded());
        assertEquals(32, heldAtLast(SMALL_BYTES, 100));
    }

    @Test
    void aFailureIsDeliveredInItsTurnAndEndsTheOtherRequests() {
        IOException failure = new IOException("refused");
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        AtomicBoolean ended = new AtomicBoolean();
        List<Integer> delivered = new ArrayList<>();
        OrderedParallelFetch.Fetcher<Integer, Integer> fetcher = item -> {
            if (item == 1) {
                Threads.await(begun);
                throw failure;
            }
            if (item == 2) {
                try {
                    begun.complete(true);
                    Threads.sleep(Duration.ofHours(1));
                } finally {
                    ended.set(true);
                }
            }
            return item;
        };

        assertSame(
                failure,
                assertThrows(
                        IOException.class,
                        () -> OrderedParallelFetch.forEach(
                                budget, List.of(0, 1, 2), fetcher, (_, it) -> delivered.add(it))));
        assertEquals(List.of(0), delivered);
        assertTrue(ended.get());
    }
}
