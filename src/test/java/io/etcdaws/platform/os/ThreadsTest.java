package io.etcdaws.platform.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ThreadsTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void workWithinALimitGivesItsResultOrItsFailure() throws IOException {
        assertEquals("done", Threads.within("test", LONG, "late", () -> "done"));
        IOException denied = new IOException("denied");
        assertSame(denied, failureOf(LONG, () -> {
            throw denied;
        }));
        RuntimeException other = new IllegalStateException();
        assertSame(
                other,
                failureOf(LONG, () -> {
                            throw other;
                        })
                        .getCause());
    }

    @Test
    void workThatHangsFailsAfterTheLimit() {
        assertEquals(
                "late",
                failureOf(Duration.ofMillis(1), () -> Threads.await(new CompletableFuture<>()))
                        .getMessage());
    }

    private static IOException failureOf(Duration limit, Callable<?> work) {
        return assertThrows(IOException.class, () -> Threads.within("test", limit, "late", work));
    }
}
