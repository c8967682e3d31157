package io.etcdaws.platform.os;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;

public final class Cancelling {
    private Cancelling() {}

    /** Cancels the task, and checks that it soon ends for that reason. */
    public static void assertEnds(Threads.Task<?> task) {
        task.cancel();
        assertThrows(CancellationException.class, () -> task.result().get(15, TimeUnit.SECONDS));
    }
}
