package io.etcdaws.platform.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.platform.os.Threads;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private static final String CLEAR = "\r\u001b[K";

    private final ByteArrayOutputStream results = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private long seconds;

    /** The test ticks the display itself. */
    private final Runnable endScheduler = Threads.use(new Threads.Scheduler() {
        @Override
        public Runnable start(String name, Runnable work) {
            return () -> {};
        }

        @Override
        public void await(CompletableFuture<?> future, Duration limit) {}

        @Override
        public long nanoTime() {
            return Duration.ofSeconds(seconds).toNanos();
        }
    });

    @AfterEach
    void useRealThreads() {
        endScheduler.run();
    }

    private ProgressDisplay display(boolean interactive, OutputFormat format) {
        return new ProgressDisplay(
                new Terminal(
                        InputStream.nullInputStream(),
                        new PrintStream(results, true, StandardCharsets.UTF_8),
                        new PrintStream(errors, true, StandardCharsets.UTF_8),
                        interactive),
                format);
    }

    private void pass(ProgressDisplay display, int time) {
        for (int second = 0; second < time; second++) {
            seconds++;
            display.tick();
        }
    }

    private String shown() {
        return errors.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aTerminalGetsABarThatDisappears() throws IOException {
        ProgressDisplay display = display(true, OutputFormat.TEXT);
        try (InputStream data = display.begin("Reading")
                .reading(new ByteArrayInputStream(new byte[4_000_000]), OptionalLong.of(4_000_000))) {
            assertEquals(2_000_000, data.readNBytes(2_000_000).length);
            pass(display, 1);
        }
        pass(display, 1);

        assertEquals(CLEAR + "[##########          ] Reading: 2 MB of 4 MB, 1 s\r" + CLEAR, shown());
    }

    @Test
    void aFileGetsALineAfterTwoSecondsAndThenEveryTen() {
        ProgressDisplay display = display(false, OutputFormat.TEXT);
        display.begin("Deleting").counting("files", OptionalLong.of(9)).advance(4);

        pass(display, 13);

        assertEquals("Deleting: 4 of 9 files, 2 s\nDeleting: 4 of 9 files, 12 s\n", shown());
    }

    @Test
    void shortStepsAddUpAndTheInnermostIsShown() {
        ProgressDisplay display = display(false, OutputFormat.TEXT);
        display.begin("Outer");
        Progress first = display.begin("First");
        pass(display, 1);
        first.end();
        Progress second = display.begin("Second");
        pass(display, 1);
        second.end();
        pass(display, 10);

        assertEquals("Second: 1 s\nOuter: 12 s\n", shown());
    }

    @Test
    void aProgramThatReadsJsonGetsNothingOnStandardOutputAndNoEarlyLine() {
        ProgressDisplay display = display(false, OutputFormat.JSON);
        display.begin("Reading");

        pass(display, 10);

        assertEquals("Reading: 10 s\n", shown());
        assertEquals(0, results.size());
    }

    @Test
    void aResultRemovesTheBarAndAQuestionKeepsItAway() {
        ProgressDisplay display = display(true, OutputFormat.TEXT);
        display.begin("Working");
        pass(display, 1);

        display.sharedTerminal().results().print("Go on? ");
        pass(display, 5);
        display.answered();
        pass(display, 1);
        display.close();

        assertEquals(CLEAR + "Working: 1 s\r" + CLEAR + CLEAR + "Working: 7 s\r" + CLEAR, shown());
        assertEquals("Go on? ", results.toString(StandardCharsets.UTF_8));
    }
}
