package io.etcdaws.platform.cli;

import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** Shows the innermost step of a command that takes long: with a bar in a terminal, and elsewhere with a line now and then. Thread-safe. */
final class ProgressDisplay implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration UNTIL_BAR = Duration.ofSeconds(1);
    private static final Duration UNTIL_FIRST_LINE = Duration.ofSeconds(2);
    private static final Duration BETWEEN_LINES = Duration.ofSeconds(10);
    private static final String CLEAR_LINE = "\r\u001b[K";

    private final Terminal terminal;
    private final Stopwatch stopwatch = Threads.stopwatch();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Deque<Progress> steps = new ArrayDeque<>();
    private Duration due;
    private boolean isTicking;
    private boolean isDrawn;
    private boolean isInLine;

    /** A program that reads JSON may have joined both streams, so its first line comes late. */
    ProgressDisplay(Terminal terminal, OutputFormat format) {
        this.terminal = terminal;
        Duration firstLine = format == OutputFormat.TEXT ? UNTIL_FIRST_LINE : BETWEEN_LINES;
        this.due = terminal.isInteractive() ? UNTIL_BAR : firstLine;
    }

    /** The same streams. What is printed to them removes the bar first. */
    Terminal sharedTerminal() {
        return terminal.isInteractive()
                ? new Terminal(terminal.input(), shared(terminal.results()), shared(terminal.errors()), true)
                : terminal;
    }

    private PrintStream shared(PrintStream stream) {
        OutputStream output = new OutputStream() {
            @Override
            public void write(int oneByte) {
                write(new byte[] {(byte) oneByte}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                print(stream, bytes, from, length);
            }
        };
        return new PrintStream(output, true, StandardCharsets.UTF_8);
    }

    private synchronized void print(PrintStream stream, byte[] bytes, int from, int length) {
        if (length > 0) {
            removeBar();
            stream.write(bytes, from, length);
            stream.flush();
            isInLine = bytes[from + length - 1] != '\n';
        }
    }

    /** The operator has ended the line of a question. No bar is drawn over an unfinished line. */
    synchronized void answered() {
        isInLine = false;
    }

    synchronized Progress begin(String label) {
        if (!isTicking) {
            isTicking = true;
            Threads.start("progress", () -> {
                while (!Threads.endsWithin(closed, TICK)) {
                    tick();
                }
                return this;
            });
        }
        steps.push(new Progress(label));
        return steps.element();
    }

    synchronized void tick() {
        steps.removeIf(Progress::isOver);
        if (steps.isEmpty() || closed.isDone() || isInLine || !stopwatch.hasReached(due)) {
            removeBar();
            return;
        }
        Progress step = steps.element();
        if (terminal.isInteractive()) {
            // The log knows nothing of the bar, so the cursor returns to where its next line would begin.
            terminal.errors().print(CLEAR_LINE + step.bar() + step.line() + "\r");
            isDrawn = true;
        } else {
            terminal.errors().println(step.line());
            due = stopwatch.elapsed().plus(BETWEEN_LINES);
        }
        terminal.errors().flush();
    }

    private void removeBar() {
        if (isDrawn) {
            terminal.errors().print(CLEAR_LINE);
            terminal.errors().flush();
            isDrawn = false;
        }
    }

    @Override
    public synchronized void close() {
        closed.complete(true);
        removeBar();
    }
}
