package io.etcdaws.platform.os;

import java.time.Duration;
import java.time.Instant;

/** A clock that a sleep moves forward at once. Threads and other waits are real, and a new thread has the same clock. */
public class FakeClock extends Threads.OfMachine {
    public volatile Instant now = Instant.now();

    /** Runs work that tells the time and sleeps with this clock. */
    public <T, E extends Exception> T run(Retry.Attempt<T, E> work) throws E {
        Runnable end = Threads.use(this);
        try {
            return work.run();
        } finally {
            end.run();
        }
    }

    @Override
    public Runnable start(String name, Runnable work) {
        return super.start(
                name,
                () -> run(() -> {
                    work.run();
                    return this;
                }));
    }

    @Override
    public Instant wallClock() {
        return now;
    }

    @Override
    public synchronized void sleep(Duration time) {
        now = now.plus(time);
    }

    @Override
    public long nanoTime() {
        return Duration.between(Instant.EPOCH, now).toNanos();
    }
}
