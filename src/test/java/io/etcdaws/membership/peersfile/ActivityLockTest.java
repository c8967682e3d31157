package io.etcdaws.membership.peersfile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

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
        Process reader = startReader(lock);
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

    @Test
    void warnsAndGoesOnIfAnotherProcessKeepsIt() throws IOException {
        ActivityLock lock = ActivityLock.ofRestore(directory.resolve("peers"));
        Process reader = startReader(lock);
        Logger logger = (Logger) LoggerFactory.getLogger(ActivityLock.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        logger.setLevel(Level.WARN);
        Runnable reset = Threads.use(sleepingRuns(() -> {}));
        try {
            assertEquals("reading", reader.inputReader().readLine());

            lock.take().close();

            assertEquals(1, logged.list.size());
            assertTrue(logged.list
                    .getFirst()
                    .getFormattedMessage()
                    .startsWith("another process has locked " + lock.path()));
        } finally {
            reset.run();
            logger.setLevel(null);
            logger.detachAppender(logged);
            reader.destroy();
        }
    }

    @Test
    void onlyAHolderButNoReaderKeepsAnActivityFromRunningAlone() throws IOException {
        ActivityLock lock = ActivityLock.ofRestore(directory.resolve("peers"));
        Process reader = startReader(lock);
        Runnable reset = Threads.use(sleepingRuns(() -> {}));
        try {
            assertEquals("reading", reader.inputReader().readLine());

            ActivityLock.Taken first = assertInstanceOf(ActivityLock.Taken.class, lock.takeAlone("first"));
            assertEquals(new ActivityLock.HeldBy("first"), lock.takeAlone("second"));
            first.lock().close();

            assertEquals(Optional.empty(), lock.holder());
        } finally {
            reset.run();
            reader.destroy();
        }
    }

    private Process startReader(ActivityLock lock) throws IOException {
        lock.take().close();
        return new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName(),
                        lock.path().toString())
                .start();
    }

    private static Threads.Scheduler sleepingRuns(Runnable action) {
        return new Threads.Scheduler() {
            private long now;

            @Override
            public Runnable start(String name, Runnable work) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void await(CompletableFuture<?> future, Duration limit) {
                now += limit.toNanos();
                action.run();
            }

            @Override
            public long nanoTime() {
                return now;
            }
        };
    }
}
