package io.etcdaws.peersfile;

import io.etcdaws.model.Describe;
import io.etcdaws.peersfile.ChangeCommand.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One run of a {@link ChangeCommand}. At its timeout, or when etcd-aws stops, it is killed with its child processes. */
final class ChangeExecution {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private static final int READS_AFTER_EXIT = 20;

    private final ChangeCommand command;
    private final OutputTail output = new OutputTail();
    private Optional<Process> process = Optional.empty();
    private boolean killed;

    ChangeExecution(ChangeCommand command) {
        this.command = command;
    }

    /** Blocks until the end or the timeout. Used once. */
    Result run() {
        long started = System.nanoTime();
        // If the process exits without stopping its actors.
        Thread shutdownHook = new Thread(this::kill, "end-change-command");
        try {
            Runtime.getRuntime().addShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            return Result.notStarted(command.argv().get(0) + " was not started, because etcd-aws is stopping");
        }
        try {
            Optional<Process> begun = start();
            return begun.isPresent()
                    ? await(begun.get(), started)
                    : Result.notStarted(command.argv().get(0) + " was not started, because it timed out first");
        } catch (IOException e) {
            return Result.notStarted(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            kill();
            return timedOut(since(started));
        } finally {
            remove(shutdownHook);
        }
    }

    /** Kills it with its child processes, or prevents its start. Thread-safe. */
    synchronized void kill() {
        killed = true;
        process.map(Process::toHandle).ifPresent(ChangeExecution::killTree);
    }

    private synchronized Optional<Process> start() throws IOException {
        if (killed) {
            return Optional.empty();
        }
        ProcessBuilder builder = new ProcessBuilder(command.argv()).redirectErrorStream(true);
        builder.environment()
                .put(ChangeCommand.PATH_VARIABLE, command.peersFile().toString());
        process = Optional.of(builder.start());
        return process;
    }

    private Result await(Process begun, long started) throws IOException, InterruptedException {
        begun.getOutputStream().close();
        boolean over = false;
        while (!over && since(started).compareTo(command.deadline()) < 0) {
            over = begun.waitFor(drain(begun) ? 0 : POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
        if (!over) {
            killTree(begun.toHandle());
            begun.waitFor();
        }
        Duration took = since(started);
        for (int i = 0; i < READS_AFTER_EXIT && drain(begun); i++) {
            // The rest of the output, unless somebody keeps writing.
        }
        return over ? exited(begun.exitValue(), took) : timedOut(command.deadline());
    }

    private Result exited(int code, Duration took) {
        String after = " after " + Describe.duration(took);
        return code == 0
                ? new Result(true, "succeeded" + after)
                : new Result(false, "failed with exit code " + code + after + ": " + output.text());
    }

    private Result timedOut(Duration after) {
        return new Result(false, "timed out and was killed after " + Describe.duration(after) + ": " + output.text());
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

    private static void remove(Thread shutdownHook) {
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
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
