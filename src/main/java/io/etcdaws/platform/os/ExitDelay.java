package io.etcdaws.platform.os;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** While it is open, a signal interrupts the thread that opened it, and this process ends only afterwards. So that thread can still run programs. */
public final class ExitDelay implements AutoCloseable {
    private static final Duration LONGEST = Duration.ofMinutes(10);
    private static final Set<ExitDelay> OPEN = ConcurrentHashMap.newKeySet();

    private final Thread thread = Thread.currentThread();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private boolean interruptible = true;
    private volatile boolean signalled;

    private ExitDelay() {}

    public static ExitDelay open() {
        AtExit.cancelIfBegun();
        ExitDelay delay = new ExitDelay();
        OPEN.add(delay);
        return delay;
    }

    static void awaitAll() {
        for (ExitDelay delay : OPEN) {
            delay.interrupt();
            Threads.endsWithin(delay.closed, LONGEST);
        }
    }

    private synchronized void interrupt() {
        signalled = true;
        if (interruptible) {
            thread.interrupt();
        }
    }

    /** Lets the thread clean up undisturbed. Returns whether it was interrupted. */
    public synchronized boolean stopInterrupts() {
        interruptible = false;
        return Thread.interrupted();
    }

    /** Whether this process ends as soon as the delay is closed. */
    public boolean isSignalled() {
        return signalled;
    }

    @Override
    public void close() {
        OPEN.remove(this);
        closed.complete(true);
    }
}
