package io.etcdaws.commands;

import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import java.time.Duration;

/** Limits how long a command waits for the cluster. */
final class Patience {
    private static final int PAUSE_MILLIS = 1_000;

    private final Duration limit;
    private long since = System.nanoTime();

    Patience(Duration limit) {
        this.limit = limit;
    }

    /** Waits a moment. Fails with the reason if the limit has passed. */
    void pause(String reason) throws CommandFailed, InterruptedException {
        if (Duration.ofNanos(System.nanoTime() - since).compareTo(limit) >= 0) {
            throw new CommandFailed(ExitCode.REFUSED, reason);
        }
        Thread.sleep(PAUSE_MILLIS);
    }

    /** Starts again, after the command has made progress. */
    void renew() {
        since = System.nanoTime();
    }
}
