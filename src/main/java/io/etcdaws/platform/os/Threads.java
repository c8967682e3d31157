package io.etcdaws.platform.os;

import io.etcdaws.model.time.MonotonicTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts threads, lets them wait, and tells them the time. Code that blocks only here can be cancelled, and runs in the simulator.
 *
 * <p>Each wait of an interrupted thread throws {@link CancellationException}. The thread stays interrupted, so a handler that goes on
 * cannot wait again.
 */
public final class Threads {
    private static final Duration FOREVER = Duration.ofDays(365 * 100);

    /** The real threads and the real clock. All actors and jobs of a process share this clock, so their readings can be compared. */
    public static final Scheduler REAL = new OfMachine();

    private static final ThreadLocal<Scheduler> SCHEDULER = ThreadLocal.withInitial(() -> REAL);

    /** Runs threads, lets time pass, and is their clock. The simulator has its own. */
    public interface Scheduler extends MonotonicClock {
        /** Returns what interrupts the new thread. */
        Runnable start(String name, Runnable work);

        /** Returns when the future is done, or the limit has passed. */
        void await(CompletableFuture<?> future, Duration limit) throws InterruptedException;

        default void sleep(Duration time) {
            endsWithin(new CompletableFuture<>(), time);
        }

        /** The time since any fixed origin. */
        long nanoTime();

        @Override
        default Instant wallClock() {
            return Instant.now();
        }

        @Override
        default MonotonicTime now() {
            return new MonotonicTime(Duration.ofNanos(nanoTime()));
        }

        @Override
        default Instant toWallClock(MonotonicTime time) {
            return wallClock().plus(now().until(time));
        }
    }

    /** Work on a thread of its own. The result is complete only when the work has ended, also after {@link #cancel}. */
    public record Task<T>(CompletableFuture<T> result, Runnable interrupt) {
        public void cancel() {
            interrupt.run();
        }
    }

    private Threads() {}

    /** Gives the current thread another scheduler, until the returned action runs. */
    public static Runnable use(Scheduler scheduler) {
        Scheduler before = SCHEDULER.get();
        SCHEDULER.set(scheduler);
        return () -> SCHEDULER.set(before);
    }

    /** Starts work on a thread of its own, which does not keep the process alive. */
    public static <T> Task<T> start(String name, Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        return new Task<>(result, SCHEDULER.get().start(name, () -> {
            try {
                result.complete(work.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        }));
    }

    /** Waits for a call that has its own deadline. Fails like {@link CompletableFuture#join}. */
    public static <T> T await(CompletionStage<T> call) {
        CompletableFuture<T> future = call.toCompletableFuture();
        endsWithin(future, FOREVER);
        return future.join();
    }

    /** Waits until the future has succeeded or failed, but no longer than the limit. */
    public static boolean endsWithin(CompletableFuture<?> future, Duration limit) {
        try {
            SCHEDULER.get().await(future, limit);
            return future.isDone();
        } catch (InterruptedException _) {
            throw cancelled();
        }
    }

    /**
     * Runs work that may hang on a thread of its own, and cancels it after the limit.
     *
     * @param late the message in that case
     * @throws IOException also for each failure of the work
     */
    public static <T> T within(String name, Duration limit, String late, Callable<T> work) throws IOException {
        Task<T> task = start(name, work);
        try {
            if (!endsWithin(task.result(), limit)) {
                throw new IOException(late);
            }
            return await(task.result());
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } finally {
            if (!task.result().isDone()) {
                task.cancel();
            }
        }
    }

    /** Restores the interrupt that has ended a wait, and returns what to throw. */
    public static CancellationException cancelled() {
        Thread.currentThread().interrupt();
        return new CancellationException("the work was cancelled");
    }

    public static void sleep(Duration time) {
        SCHEDULER.get().sleep(time);
    }

    /** Whether this thread's work is cancelled, or the process ends. Any exception may follow from that. */
    public static boolean isCancelled() {
        return Thread.currentThread().isInterrupted() || AtExit.hasBegun();
    }

    /** The date and time of this machine. It may be wrong, and it may jump in both directions. */
    public static Instant wallClock() {
        return SCHEDULER.get().wallClock();
    }

    /** Measures the time from now on, with a monotonic clock. That clock may stop while the machine is suspended. */
    public static Stopwatch stopwatch() {
        return SCHEDULER.get().stopwatch();
    }

    /** Measures the age of something that expires, such as a lock. It is the longer time of both clocks, so a suspension counts. */
    public static Stopwatch stopwatchWithSuspensions() {
        return SCHEDULER.get().stopwatchWithSuspensions();
    }

    static class OfMachine implements Scheduler {
        private final long origin = System.nanoTime();

        @Override
        public Runnable start(String name, Runnable work) {
            return CachedThreadExecutor.start(name, work);
        }

        @Override
        public void await(CompletableFuture<?> future, Duration limit) throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                future.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | CancellationException | TimeoutException _) {
                // The caller reads the outcome from the future.
            }
        }

        @Override
        public long nanoTime() {
            return System.nanoTime() - origin;
        }
    }
}
