package io.etcdaws.sandbox;

import io.etcdaws.platform.os.ChildProcess;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;

/** Shows the sandbox: redraws a terminal, or prints new lines elsewhere. */
final class TerminalDisplay {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");
    private static final String ESCAPE = "\u001b";
    private static final String OTHER_SCREEN = ESCAPE + "[?1049h";
    private static final String FIRST_SCREEN = ESCAPE + "[?1049l";
    private static final String HOME = ESCAPE + "[H";
    private static final String CLEAR_LINE = ESCAPE + "[K";
    private static final String CLEAR_BELOW = ESCAPE + "[J";
    private static final String SAVE_CURSOR = ESCAPE + "7";
    private static final String RESTORE_CURSOR = ESCAPE + "8";
    private static final String PROMPT = "> ";

    private static final int ROWS_FOR_TYPING = 2;

    private static final int LEAST_ROWS = 5;
    private static final int LEAST_COLUMNS = 20;

    private static final int MOST_LINES = 200;

    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    record Size(int rows, int columns) {}

    private final PrintStream out;
    private final boolean live;
    private final boolean typedIn;
    private final Supplier<Optional<Size>> measure;
    private final List<String> timeline = new ArrayList<>();

    /** The remaining pages of a long answer. */
    private List<String> answer = List.of();

    private Instant lastTold = Instant.now();
    private Size size = new Size(24, 80);
    private boolean entered;
    private boolean left;
    private boolean prompted;

    /**
     * Creates a terminal.
     *
     * @param live whether it can be redrawn
     * @param typedIn whether somebody may type
     * @param measure reads the current size
     */
    TerminalDisplay(PrintStream out, boolean live, boolean typedIn, Supplier<Optional<Size>> measure) {
        this.out = out;
        this.live = live;
        this.typedIn = typedIn;
        this.measure = measure;
    }

    /** Never redraws if {@code plain}. */
    static TerminalDisplay of(PrintStream out, boolean typedIn, boolean plain) {
        boolean dumb = "dumb".equals(System.getenv("TERM")) || System.getenv("TERM") == null;
        boolean terminal = Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .isPresent();
        return new TerminalDisplay(out, !plain && !dumb && terminal, typedIn, TerminalDisplay::askStty);
    }

    private static Optional<Size> askStty() {
        ProcessBuilder stty = new ProcessBuilder("stty", "size").redirectInput(ProcessBuilder.Redirect.INHERIT);
        try (Scanner numbers = new Scanner(ChildProcess.run(stty, Duration.ofSeconds(10), "Use another terminal")
                .output())) {
            return Optional.of(new Size(numbers.nextInt(), numbers.nextInt()));
        } catch (IOException | NoSuchElementException | CancellationException _) {
            return Optional.empty();
        }
    }

    boolean isLive() {
        return live;
    }

    /** Restores the terminal; empty if nothing was drawn. */
    String restoration() {
        return live ? FIRST_SCREEN : "";
    }

    /** Whether a line is due, because only a write shows whether anybody still reads. */
    synchronized boolean isQuiet() {
        return !live && Instant.now().isAfter(lastTold.plus(LONGEST_SILENCE));
    }

    /** Whether the output was closed. */
    boolean isGone() {
        return out.checkError();
    }

    synchronized void print(String what) {
        lastTold = Instant.now();
        add(TIME.format(lastTold.atZone(ZoneId.systemDefault())) + "  " + what);
    }

    synchronized void remark(String what) {
        add((live ? " ".repeat(10) : "") + what);
    }

    private void add(String line) {
        timeline.add(line);
        if (timeline.size() > MOST_LINES) {
            timeline.removeFirst();
        }
        if (!live) {
            out.println(line);
            out.flush();
        }
    }

    /** Shows a long answer page by page. */
    synchronized void print(List<String> lines) {
        if (live && typedIn) {
            answer = lines;
        } else {
            lines.forEach(this::remark);
        }
    }

    /** Shows lines of the timeline again as an answer, where the screen would cut them. */
    synchronized void showInFull(List<String> lines) {
        if (live && typedIn) {
            answer = lines;
        }
    }

    /** Continues a long answer, or closes it. */
    synchronized void typed(String line) {
        prompted = false;
        answer = line.isBlank()
                ? ScreenFormatter.wrapped(answer, size.columns()).stream()
                        .skip(room() - ScreenFormatter.PAGE_FRAME)
                        .toList()
                : List.of();
    }

    synchronized void draw(SandboxState state) {
        if (!live || left) {
            return;
        }
        StringBuilder text = new StringBuilder(entered ? "" : OTHER_SCREEN);
        entered = true;
        resize();
        List<String> lines = answer.isEmpty()
                ? ScreenFormatter.full(state, timeline, room(), size.columns())
                : ScreenFormatter.page(ScreenFormatter.wrapped(answer, size.columns()), room());
        text.append(prompted ? SAVE_CURSOR : "").append(HOME);
        lines.forEach(line -> text.append(line).append(CLEAR_LINE).append("\r\n"));
        for (int row = lines.size(); row < room(); row++) {
            text.append(CLEAR_LINE).append("\r\n");
        }
        text.append(prompted ? RESTORE_CURSOR : CLEAR_BELOW + PROMPT);
        prompted = true;
        out.print(text);
        out.flush();
    }

    /** Restores the terminal and prints the last state. */
    synchronized void leave(SandboxState state) {
        if (!entered || left) {
            return;
        }
        left = true;
        out.print(FIRST_SCREEN);
        timeline.forEach(out::println);
        out.println();
        ScreenFormatter.state(state).forEach(out::println);
        out.flush();
    }

    private int room() {
        return size.rows() - ROWS_FOR_TYPING;
    }

    private void resize() {
        Size now = measure.get()
                .map(told -> new Size(Math.max(LEAST_ROWS, told.rows()), Math.max(LEAST_COLUMNS, told.columns())))
                .orElse(size);
        if (!now.equals(size)) {
            size = now;
            prompted = false;
        }
    }
}
