package io.etcdaws.backup.store;

import io.etcdaws.platform.files.SizeLimitedReader;

/** Limits the memory of all {@link OrderedParallelFetch}es from one store together, and the requests of each. Thread-safe. */
public final class FetchBudget {
    /** What a small file counts as. Of a larger one, the first request gets this much. */
    public static final int SMALL_BYTES = 256 * SizeLimitedReader.KIB;

    /** More than all fetches of a store can use, so that an upload never waits for a connection. */
    static final int CONNECTIONS = 128;

    /** A process with a smaller heap gets the small budget. */
    private static final long HEAP_FOR_LARGE = 80L * SizeLimitedReader.MIB;

    private static final int LARGEST_RANGE_BYTES = 2 * SizeLimitedReader.MIB;

    private final int mostRequests;
    private final long mostBytes;
    private int requests;
    private int successes;
    private long bytes;

    FetchBudget(int mostRequests, long mostBytes) {
        this.mostRequests = mostRequests;
        this.mostBytes = mostBytes;
        this.requests = mostRequests;
    }

    /** For periodic mode, which shares the machine's memory with etcd for months. */
    public static FetchBudget small() {
        return new FetchBudget(4, 4L * SizeLimitedReader.MIB);
    }

    /** For a command, which an operator waits for. */
    public static FetchBudget ofCommand() {
        return Runtime.getRuntime().maxMemory() < HEAP_FOR_LARGE
                ? small()
                : new FetchBudget(32, 16L * SizeLimitedReader.MIB);
    }

    /** How much of a large file one request gets. */
    int rangeBytes() {
        return (int) Math.min(LARGEST_RANGE_BYTES, mostBytes / 4);
    }

    synchronized int requests() {
        return requests;
    }

    synchronized boolean tryTake(long wanted, boolean mayExceed) {
        boolean granted = mayExceed || bytes + wanted <= mostBytes;
        if (granted) {
            bytes += wanted;
        }
        return granted;
    }

    synchronized void giveBack(long taken) {
        bytes -= taken;
    }

    /** The store has asked for fewer requests. */
    synchronized void slowDown() {
        requests = Math.max(1, requests / 2);
        successes = 0;
    }

    /** After each round of successful requests, one more is allowed again. */
    synchronized void succeeded() {
        if (requests < mostRequests && ++successes >= requests) {
            requests++;
            successes = 0;
        }
    }
}
