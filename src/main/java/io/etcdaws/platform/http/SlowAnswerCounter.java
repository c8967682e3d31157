package io.etcdaws.platform.http;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that arrive long after their request. While the count grows, the line works, and more requests would only slow it down. Thread-safe. */
public final class SlowAnswerCounter {
    private static final Duration SLOW = Duration.ofSeconds(1);

    private final AtomicLong bytes = new AtomicLong();

    void arrived(int count, Duration sinceRequest) {
        if (sinceRequest.compareTo(SLOW) > 0) {
            bytes.addAndGet(count);
        }
    }

    public long bytes() {
        return bytes.get();
    }
}
