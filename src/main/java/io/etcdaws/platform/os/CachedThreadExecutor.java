package io.etcdaws.platform.os;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Runs work on an idle thread, or else on a new one, so it never waits for other work. */
final class CachedThreadExecutor implements Runnable {
    private static final ExecutorService POOL = Executors.newCachedThreadPool(loop -> {
        Thread thread = new Thread(loop);
        thread.setDaemon(true);
        return thread;
    });

    private final String name;
    private final Runnable work;
    private @Nullable Thread thread;
    private boolean interrupted;

    private CachedThreadExecutor(String name, Runnable work) {
        this.name = name;
        this.work = work;
    }

    /** Returns what interrupts this work, and never the next work of its thread. */
    static Runnable start(String name, Runnable work) {
        CachedThreadExecutor pooled = new CachedThreadExecutor(name, work);
        POOL.execute(pooled);
        return pooled::interrupt;
    }

    @Override
    public void run() {
        begin();
        try {
            work.run();
        } finally {
            end();
        }
    }

    private synchronized void begin() {
        thread = Thread.currentThread();
        thread.setName(name);
        if (interrupted) {
            thread.interrupt();
        }
    }

    /** The pool then clears the interrupt. */
    private synchronized void end() {
        Thread.currentThread().setName("idle");
        thread = null;
    }

    private synchronized void interrupt() {
        interrupted = true;
        if (thread != null) {
            thread.interrupt();
        }
    }
}
