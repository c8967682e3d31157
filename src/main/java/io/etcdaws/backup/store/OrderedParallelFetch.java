package io.etcdaws.backup.store;

import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;

/**
 * Fetches many things in parallel, and delivers them in the order in which they were added. The {@link FetchBudget} bounds the bytes that
 * are under way or wait for their turn. For one thread.
 *
 * <p>It begins with few requests, and adds more only while the answers are quick. On a slow line, many requests would all time out.
 */
public final class OrderedParallelFetch<T> implements AutoCloseable {
    private static final long SMALLEST_WINDOW_BYTES = 4L * FetchBudget.SMALL_BYTES;
    private static final Duration QUICK = Duration.ofSeconds(5);
    private static final Duration TIME_TO_END = Duration.ofMinutes(1);

    /** Runs on a thread of its own. */
    public interface Request<T> {
        T send() throws IOException;
    }

    /** Fetches the result for an item, on a thread of its own. */
    public interface Fetcher<I, T> {
        T fetch(I item) throws IOException;
    }

    private record Answer<T>(T value, Duration took) {}

    private record Pending<T>(long bytes, Threads.Task<Answer<T>> task) {}

    private final FetchBudget budget;
    private final Deque<Pending<T>> pending = new ArrayDeque<>();
    private long pendingBytes;
    private long windowBytes = SMALLEST_WINDOW_BYTES;

    public OrderedParallelFetch(FetchBudget budget) {
        this.budget = budget;
    }

    /** Fetches a small result for each item, and passes both to the receiver. The first failure ends it. */
    public static <I, T> void forEach(
            FetchBudget budget, List<I> items, Fetcher<I, T> fetcher, BiConsumer<I, T> receiver) throws IOException {
        try (OrderedParallelFetch<T> fetch = new OrderedParallelFetch<>(budget)) {
            int added = 0;
            for (I item : items) {
                while (added < items.size()
                        && fetch.tryAdd(FetchBudget.SMALL_BYTES, requestFor(items.get(added), fetcher))) {
                    added++;
                }
                receiver.accept(item, fetch.next());
            }
        }
    }

    private static <I, T> Request<T> requestFor(I item, Fetcher<I, T> fetcher) {
        return () -> fetcher.fetch(item);
    }

    /**
     * Starts a request if there is room for it. An empty fetch always has room for a small one, so no fetch waits for another.
     *
     * @param bytes the most memory that its answer needs
     */
    public boolean tryAdd(long bytes, Request<T> request) {
        boolean fits = isEmpty() || (pending.size() < budget.requests() && pendingBytes + bytes <= windowBytes);
        if (!fits || !budget.tryTake(bytes, isEmpty() && bytes <= FetchBudget.SMALL_BYTES)) {
            return false;
        }
        pendingBytes += bytes;
        pending.add(new Pending<>(bytes, Threads.start("fetch", () -> {
            Stopwatch stopwatch = Threads.stopwatch();
            return new Answer<>(request.send(), stopwatch.elapsed());
        })));
        return true;
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    /** Waits for the oldest request, and fails as it does. */
    public T next() throws IOException {
        Pending<T> oldest = pending.element();
        try {
            Answer<T> answer = Threads.await(oldest.task().result());
            windowBytes = Math.max(
                    SMALLEST_WINDOW_BYTES,
                    answer.took().compareTo(QUICK) < 0 ? pendingBytes + oldest.bytes() : pendingBytes / 2);
            return answer.value();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException unexpected ? unexpected : e;
        } finally {
            if (oldest.task().result().isDone()) {
                release(pending.remove());
            }
        }
    }

    private void release(Pending<T> request) {
        pendingBytes -= request.bytes();
        budget.giveBack(request.bytes());
    }

    /** Cancels the other requests, and waits for their end, so that the caller can delete the files that they write. */
    @Override
    public void close() {
        List<Pending<T>> unwanted = List.copyOf(pending);
        pending.clear();
        for (Pending<T> request : unwanted) {
            request.task().cancel();
            release(request);
        }
        if (!Threads.isCancelled()) {
            unwanted.forEach(request -> Threads.endsWithin(request.task().result(), TIME_TO_END));
        }
    }
}
