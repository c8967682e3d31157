package io.etcdaws.platform.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
final class ProcessExitTest {
    /** A process with a thread and a shutdown hook that hang for ever. */
    static final class Stuck {
        public static void main(String[] arguments) {
            Runnable hang = new Semaphore(0)::acquireUninterruptibly;
            new Thread(hang).start();
            Runtime.getRuntime().addShutdownHook(new Thread(hang));
            if (arguments[0].equals("exit")) {
                ProcessExit.exit(ExitCode.DONE, Duration.ofMillis(100));
            } else {
                ProcessExit.after(Duration.ofMillis(100), () -> ProcessExit.halt(Duration.ofMillis(100)));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"exit, 0", "halt, 6"})
    void endsAProcessWhoseThreadsAndHooksHang(String way, int code) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Stuck.class.getName(),
                        way)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertTrue(process.waitFor(60, TimeUnit.SECONDS));
            assertEquals(code, process.exitValue());
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void isCancelledByAnInterrupt() throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        Thread thread = ProcessExit.after(Duration.ofMinutes(1), ended::countDown);

        thread.interrupt();
        thread.join();

        assertFalse(ended.await(0, TimeUnit.SECONDS));
    }
}
