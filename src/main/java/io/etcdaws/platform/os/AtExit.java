package io.etcdaws.platform.os;

import java.io.Closeable;
import java.io.IOException;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** Closes what is still open when this process ends. The newest is first, so a program dies before its directory is deleted. */
public final class AtExit {
    private static final Deque<Closeable> OPEN = new ConcurrentLinkedDeque<>();

    /** The end waits for all that is being opened. */
    private static final ReadWriteLock OPENING = new ReentrantReadWriteLock();

    private static volatile boolean begun;

    static {
        try {
            Runtime.getRuntime().addShutdownHook(new Thread(AtExit::closeAll, "at-exit"));
        } catch (IllegalStateException _) {
            begun = true;
        }
    }

    interface Opener<T> {
        T open() throws IOException;
    }

    private AtExit() {}

    static <T extends Closeable> T open(Opener<T> opener) throws IOException {
        OPENING.readLock().lock();
        try {
            cancelIfBegun();
            T opened = opener.open();
            add(opened);
            return opened;
        } finally {
            OPENING.readLock().unlock();
        }
    }

    public static void add(Closeable open) {
        OPEN.push(open);
    }

    static void remove(Closeable closed) {
        OPEN.remove(closed);
    }

    public static boolean hasBegun() {
        return begun;
    }

    /** Work that loses its programs or files at the end is cancelled. It has not failed. */
    public static void cancelIfBegun() {
        if (begun) {
            throw new CancellationException("etcd-aws is stopping");
        }
    }

    /** Call it before {@link Runtime#halt}, which waits for no shutdown hook. */
    public static synchronized void closeAll() {
        ExitDelay.awaitAll();
        OPENING.writeLock().lock();
        try {
            begun = true;
        } finally {
            OPENING.writeLock().unlock();
        }
        for (Closeable open : OPEN) {
            try {
                open.close();
            } catch (IOException | RuntimeException e) {
                System.err.println("etcd-aws cannot clean up: " + e);
            }
        }
    }
}
