package io.etcdaws.peersfile;

import io.etcdaws.peersfile.ChangeCommand.CouldNotStart;
import io.etcdaws.peersfile.ChangeCommand.Ran;
import io.etcdaws.peersfile.ChangeCommand.Result;
import io.etcdaws.peersfile.ChangeCommand.TimedOut;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One run of a {@link ChangeCommand}. At its timeout, or when etcd-aws stops, it is killed with its child processes. */
final class ChangeExecution {
    private static final Duration LOOK_EVERY = Duration.ofMillis(50);

    private static final int LAST_LOOKS = 20;

    private final ChangeCommand command;
    private final OutputTail output = new OutputTail();
    private Optional<Process> process = Optional.empty();
    private boolean ended;

    ChangeExecution(ChangeCommand command) {
        this.command = command;
    }

    /** Blocks until the end or the timeout. Used once. */
    Result run() {
        long started = System.nanoTime();
        // If the process exits without stopping its actors.
        Thread lastResort = new Thread(this::end, "end-change-command");
        try {
            Runtime.getRuntime().addShutdownHook(lastResort);
        } catch (IllegalStateException e) {
            return new CouldNotStart(command.argv().get(0) + " was not started, because etcd-aws is stopping");
        }
        try {
            Optional<Process> begun = start();
            return begun.isPresent()
                    ? await(begun.get(), started)
                    : new CouldNotStart(command.argv().get(0) + " was not started, because it timed out first");
        } catch (IOException e) {
            return new CouldNotStart(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            end();
            return new TimedOut(since(started), output.text());
        } finally {
            forget(lastResort);
        }
    }

    /** Kills it with its child processes, or prevents its start. Thread-safe. */
    void end() {
        Optional<Process> begun;
        synchronized (this) {
            ended = true;
            begun = process;
        }
        begun.map(Process::toHandle).ifPresent(ChangeExecution::killTree);
    }

    private synchronized Optional<Process> start() throws IOException {
        if (ended) {
            return Optional.empty();
        }
        ProcessBuilder builder = new ProcessBuilder(command.argv()).redirectErrorStream(true);
        builder.environment()
                .put(ChangeCommand.PATH_VARIABLE, command.peersFile().toString());
        Process begun = builder.start();
        process = Optional.of(begun);
        return process;
    }

    private Result await(Process begun, long started) throws IOException, InterruptedException {
        begun.getOutputStream().close();
        boolean over = false;
        while (!over && since(started).compareTo(command.deadline()) < 0) {
            over = begun.waitFor(drain(begun) ? 0 : LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
        }
        if (!over) {
            killTree(begun.toHandle());
            begun.waitFor();
        }
        Duration took = since(started);
        for (int i = 0; i < LAST_LOOKS && drain(begun); i++) {
            // The rest of the output, unless somebody keeps writing.
        }
        return over ? new Ran(begun.exitValue(), took, output.text()) : new TimedOut(command.deadline(), output.text());
    }

    /** Never blocks, because child processes may keep the pipe open. */
    private boolean drain(Process begun) throws IOException {
        int ready = begun.getInputStream().available();
        output.add(begun.getInputStream().readNBytes(ready));
        return ready > 0;
    }

    /** Starts at the top, so that no new child processes appear. */
    private static void killTree(ProcessHandle top) {
        List<ProcessHandle> below = top.descendants().toList();
        top.destroyForcibly();
        for (ProcessHandle process : below) {
            List<ProcessHandle> since = process.descendants().toList();
            process.destroyForcibly();
            since.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static Duration since(long started) {
        return Duration.ofNanos(System.nanoTime() - started);
    }

    private static void forget(Thread lastResort) {
        try {
            Runtime.getRuntime().removeShutdownHook(lastResort);
        } catch (IllegalStateException e) {
            // The process is already exiting.
        }
    }

    private static final class OutputTail {
        private static final int MOST_BYTES = 2048;

        private byte[] kept = new byte[0];
        private boolean cut;

        void add(byte[] more) {
            byte[] both = Arrays.copyOf(kept, kept.length + more.length);
            System.arraycopy(more, 0, both, kept.length, more.length);
            cut |= both.length > MOST_BYTES;
            kept = Arrays.copyOfRange(both, Math.max(0, both.length - MOST_BYTES), both.length);
        }

        String text() {
            return (cut ? "…" : "") + new String(kept, StandardCharsets.UTF_8).strip();
        }
    }
}
