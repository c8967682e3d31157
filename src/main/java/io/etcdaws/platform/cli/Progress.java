package io.etcdaws.platform.cli;

import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** How far a long step has come. Only those from {@link CommandSession#progress} are shown. Thread-safe. */
public final class Progress {
    private static final int BAR_WIDTH = 20;

    public interface Step<T, E extends Exception> {
        T run() throws IOException, E;
    }

    private record Measure(LongFunction<String> amount, String unit, OptionalLong total) {}

    private final String label;
    private final Stopwatch stopwatch = Threads.stopwatch();
    private final AtomicLong done = new AtomicLong();
    private volatile Measure measure = new Measure(Long::toString, "", OptionalLong.empty());
    private volatile boolean over;

    public Progress(String label) {
        this.label = label;
    }

    public <T, E extends Exception> T during(Step<T, E> step) throws IOException, E {
        try {
            return step.run();
        } finally {
            end();
        }
    }

    /** Says what {@link #advance} counts, such as "files". */
    public Progress counting(String things, OptionalLong total) {
        measure = new Measure(Long::toString, " " + things, total);
        return this;
    }

    public void advance(long count) {
        done.addAndGet(count);
    }

    /** The step ends when the stream is closed. */
    public InputStream reading(InputStream stream, OptionalLong bytes) {
        measure = new Measure(ObservationText::size, "", bytes);
        return new FilterInputStream(stream) {
            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                int count = in.read(into, from, length);
                advance(Math.max(0, count));
                return count;
            }

            @Override
            public void close() throws IOException {
                end();
                in.close();
            }
        };
    }

    public void end() {
        over = true;
    }

    boolean isOver() {
        return over;
    }

    String line() {
        Measure now = measure;
        String of = now.total().isPresent()
                ? " of " + now.amount().apply(now.total().getAsLong())
                : "";
        String amount = done.get() == 0 && of.isEmpty() ? "" : now.amount().apply(done.get()) + of + now.unit() + ", ";
        return label + ": " + amount + stopwatch.elapsed().toSeconds() + " s";
    }

    /** Empty without a total. */
    String bar() {
        OptionalLong total = measure.total();
        if (total.isEmpty()) {
            return "";
        }
        int filled = (int) Math.min(BAR_WIDTH, BAR_WIDTH * done.get() / Math.max(1, total.getAsLong()));
        return "[" + "#".repeat(filled) + " ".repeat(BAR_WIDTH - filled) + "] ";
    }
}
