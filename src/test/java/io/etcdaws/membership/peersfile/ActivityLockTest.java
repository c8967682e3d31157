package io.etcdaws.membership.peersfile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.platform.os.Threads;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActivityLockTest {
    @TempDir
    Path directory;

    /** Holds the lock as a reader does, until it gets a line. Then it prints the state. */
    public static void main(String[] arguments) throws IOException {
        Path path = Path.of(arguments[0]);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (FileChannel channel = FileChannel.open(path)) {
            channel.lock(0, Long.MAX_VALUE, true);
            System.out.println("reading");
            input.readLine();
        }
        System.out.println("done");
        input.readLine();
        System.out.println(new ActivityLock(path).state());
    }

    @Test
    void isHeldAlthoughAnotherProcessWasReadingItsState() throws IOException {
        ActivityLock lock = ActivityLock.ofRestore(directory.resolve("peers"));
        lock.take().close();
        Process reader = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName(),
                        lock.path().toString())
                .start();
        PrintStream toReader = new PrintStream(reader.getOutputStream(), true, UTF_8);
        Iterator<String> said = reader.inputReader().lines().iterator();
        Runnable reset = Threads.use(sleepingRuns(() -> {
            toReader.println();
            assertEquals("done", said.next());
        }));
        try {
            assertEquals("reading", said.next());
            Closeable held = lock.take();
            try (held) {
                toReader.close();
                List<String> rest = new ArrayList<>();
                said.forEachRemaining(rest::add);
                assertEquals(List.of("HELD"), rest);
            }
        } finally {
            reset.run();
            reader.destroy();
        }
    }

    private static Threads.Scheduler sleepingRuns(Runnable action) {
        return new Threads.Scheduler() {
            @Override
            public Runnable start(String name, Runnable work) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void await(CompletableFuture<?> future, Duration limit) {
                action.run();
            }

            @Override
            public long nanoTime() {
                return 0;
            }
        };
    }
}
