package io.etcdaws.platform.os;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** A clock that a sleep moves forward at once. Threads and other waits are real. */
public final class FakeClock extends Threads.OfMachine implements InstantSource {
    public Instant now = Instant.now();

    /** Runs work whose sleeps use this clock. */
    public <T, E extends Exception> T run(Retry.Attempt<T, E> work) throws E {
        Runnable end = Threads.use(this);
        try {
            return work.run();
        } finally {
            end.run();
        }
    }

    @Override
    public Instant instant() {
        return now;
    }

    @Override
    public void sleep(Duration time) {
        now = now.plus(time);
    }

    @Override
    public long nanoTime() {
        return Duration.between(Instant.EPOCH, now).toNanos();
    }
}
