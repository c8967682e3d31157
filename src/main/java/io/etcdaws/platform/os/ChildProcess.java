package io.etcdaws.platform.os;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.model.ObservationText;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Another program. When it is closed, or this process ends, it and its children get SIGTERM, and soon SIGKILL. As in {@link Threads}, an
 * interrupted thread gets a {@link CancellationException}.
 */
public final class ChildProcess implements Closeable {
    private static final Duration POLL = Duration.ofMillis(20);

    /** Shorter than the time that this process has for its own end. */
    private static final Duration TIME_TO_CLEAN_UP = Duration.ofSeconds(2);

    /** A process that waits for a hanging disk cannot die. */
    private static final Duration TIME_TO_DIE = Duration.ofSeconds(10);

    /** A killed orphan counts as alive until init collects it, and a container may have no init. */
    private static final Duration TIME_FOR_ORPHANS = Duration.ofMillis(500);

    private static final int MOST_BYTES = 8 * 1024 * 1024;

    /** Its input ends when this process does. */
    private static final String GUARD = "trap '' HUP INT QUIT TERM; read -r never; kill -9 \"$0\"";

    /** How a program has ended, and what it has printed. */
    public record Ended(int exitCode, String output, String errors) {}

    public static final class TimedOut extends IOException {
        private static final long serialVersionUID = 1;

        private TimedOut(String message) {
            super(message);
        }
    }

    private final String name;
    private final Process process;
    private volatile Duration grace = TIME_TO_CLEAN_UP;

    private ChildProcess(ProcessBuilder command) throws IOException {
        name = command.command().getFirst();
        process = command.start();
        process.getOutputStream().close();
    }

    /**
     * By default, Java starts programs through its {@code jspawnhelper}, which refuses this process after an update of Java. FORK needs no
     * helper, and is not deprecated as VFORK is. Call this first: Java 25 reads the choice as soon as anything reads the environment.
     */
    public static void startWithoutHelper() {
        System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", "FORK");
    }

    /** Runs a program to its end. The advice says what to do if it exceeds the limit. */
    public static Ended run(ProcessBuilder command, Duration limit, String advice) throws IOException {
        return start(command).await(limit, advice);
    }

    /** The input is empty, unless the command redirects it. */
    public static ChildProcess start(ProcessBuilder command) throws IOException {
        cancelIfAsked();
        return AtExit.open(() -> new ChildProcess(command));
    }

    /** For a program that has nothing to clean up. It gets SIGKILL at once, and from a shell if this process dies of {@code kill -9}. */
    public ChildProcess guarded() {
        grace = Duration.ZERO;
        try {
            Process guard = new ProcessBuilder("/bin/sh", "-c", GUARD, String.valueOf(process.pid())).start();
            var _ = process.onExit().thenRun(guard::destroyForcibly);
        } catch (IOException _) {
            // A container may have no shell. Its processes end with it.
        }
        return this;
    }

    public Process process() {
        return process;
    }

    /** Waits for the end, and collects the first megabytes of the output. */
    public Ended await(Duration limit, String advice) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int code = await(limit, advice, into(output), into(errors));
        return new Ended(code, output.toString(UTF_8), errors.toString(UTF_8));
    }

    private static Consumer<byte[]> into(ByteArrayOutputStream kept) {
        return bytes -> kept.write(bytes, 0, Math.min(bytes.length, MOST_BYTES - kept.size()));
    }

    /** Passes the output on as it comes, and returns the exit code. Always closes the program. */
    public int await(Duration limit, String advice, Consumer<byte[]> output, Consumer<byte[]> errors)
            throws IOException {
        Stopwatch stopwatch = Threads.REAL.stopwatch();
        try {
            while (true) {
                boolean ended = !process.isAlive();
                int bytes = pass(process.getInputStream(), output) + pass(process.getErrorStream(), errors);
                cancelIfAsked();
                if (ended) {
                    return process.exitValue();
                }
                if (stopwatch.hasReached(limit)) {
                    throw new TimedOut(name + " did not finish within " + ObservationText.duration(limit)
                            + " and was killed. " + advice);
                }
                try {
                    process.waitFor(bytes > 0 ? 0 : POLL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                }
            }
        } finally {
            close();
        }
    }

    /** Never blocks, because a daemon that the program has started may keep the pipe open. */
    private static int pass(InputStream pipe, Consumer<byte[]> reader) throws IOException {
        byte[] ready = pipe.readNBytes(pipe.available());
        reader.accept(ready);
        return ready.length;
    }

    private static void cancelIfAsked() {
        AtExit.cancelIfBegun();
        if (Thread.currentThread().isInterrupted()) {
            throw Threads.cancelled();
        }
    }

    @Override
    public synchronized void close() {
        end(process, grace);
        AtExit.remove(this);
    }

    /** Kills a process and then its descendants, and waits for their end, even in an interrupted thread. */
    public static void kill(Process root) {
        end(root, Duration.ZERO);
    }

    private static void end(Process root, Duration grace) {
        List<ProcessHandle> tree = new ArrayList<>(root.isAlive() ? List.of(root.toHandle()) : List.of());
        if (!grace.isZero()) {
            signal(tree, ProcessHandle::destroy);
            awaitEnd(root, grace, tree, grace);
        }
        signal(tree, ProcessHandle::destroyForcibly);
        awaitEnd(root, TIME_TO_DIE, tree, TIME_FOR_ORPHANS);
    }

    /** Adds the descendants first, because they cannot be found after the end of their parent. */
    private static void signal(List<ProcessHandle> tree, Consumer<ProcessHandle> signal) {
        for (int i = 0; i < tree.size(); i++) {
            if (tree.get(i).isAlive()) {
                tree.addAll(tree.get(i)
                        .descendants()
                        .filter(it -> !tree.contains(it))
                        .toList());
                signal.accept(tree.get(i));
            }
        }
    }

    private static void awaitEnd(Process root, Duration forRoot, List<ProcessHandle> tree, Duration forAll) {
        Stopwatch stopwatch = Threads.REAL.stopwatch();
        boolean interrupted = Thread.interrupted();
        while ((root.isAlive() && !stopwatch.hasReached(forRoot))
                || (tree.stream().anyMatch(ProcessHandle::isAlive) && !stopwatch.hasReached(forAll))) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
