package io.etcdaws.platform.cli;

import io.etcdaws.model.Describe;
import io.etcdaws.platform.os.Threads;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Shows that a long step goes on: with a bar in a terminal, and elsewhere with a line now and then. A short step shows nothing. */
public final class Progress {
    private static final Duration BAR_INTERVAL = Duration.ofMillis(500);
    private static final Duration LINE_INTERVAL = Duration.ofSeconds(10);
    private static final int BAR_WIDTH = 20;
    private static final String CLEAR_LINE = "\r\u001b[K";

    public interface Step<T, E extends Exception> {
        T run() throws IOException, E;
    }

    private final String label;
    private final PrintStream output;
    private final boolean terminal;
    private final Supplier<Duration> elapsed = Threads.stopwatch();
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();
    private final AtomicLong done = new AtomicLong();
    private volatile OptionalLong total = OptionalLong.empty();
    private boolean drawn;

    public Progress(String label, PrintStream output, boolean terminal) {
        this.label = label;
        this.output = output;
        this.terminal = terminal;
    }

    /** Shows it from now on, until the step ends. */
    public Progress start() {
        Threads.start("progress", () -> {
            while (!Threads.endsWithin(over, terminal ? BAR_INTERVAL : LINE_INTERVAL)) {
                show();
            }
            return this;
        });
        return this;
    }

    public <T, E extends Exception> T during(Step<T, E> step) throws IOException, E {
        try {
            return step.run();
        } finally {
            end();
        }
    }

    /** The step ends when the stream is closed. */
    public InputStream reading(InputStream stream, OptionalLong bytes) {
        total = bytes;
        return new FilterInputStream(stream) {
            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                int count = in.read(into, from, length);
                done.addAndGet(Math.max(0, count));
                return count;
            }

            @Override
            public void close() throws IOException {
                end();
                in.close();
            }
        };
    }

    synchronized void show() {
        if (over.isDone()) {
            return;
        }
        String line = label + ": " + amount() + elapsed.get().toSeconds() + " s";
        output.print(terminal ? CLEAR_LINE + bar() + line : line + "\n");
        output.flush();
        drawn = terminal;
    }

    private String amount() {
        String of = total.isPresent() ? " of " + Describe.megabytes(total.getAsLong()) : "";
        return done.get() == 0 ? "" : Describe.megabytes(done.get()) + of + ", ";
    }

    private String bar() {
        if (total.isEmpty()) {
            return "";
        }
        int filled = (int) Math.min(BAR_WIDTH, BAR_WIDTH * done.get() / Math.max(1, total.getAsLong()));
        return "[" + "#".repeat(filled) + " ".repeat(BAR_WIDTH - filled) + "] ";
    }

    public synchronized void end() {
        over.complete(true);
        if (drawn) {
            output.print(CLEAR_LINE);
            output.flush();
        }
    }
}
