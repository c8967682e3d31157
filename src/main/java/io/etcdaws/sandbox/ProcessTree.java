package io.etcdaws.sandbox;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts, signals and kills a process with its descendants. */
public final class ProcessTree {
    private static final int SECONDS_TO_END = 30;

    private ProcessTree() {}

    /** A command that has no input, and only the given environment. */
    public static ProcessBuilder command(Path directory, Map<String, String> environment, List<String> words) {
        ProcessBuilder builder =
                new ProcessBuilder(words).directory(directory.toFile()).redirectInput(new File("/dev/null"));
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }

    static List<Long> pids(Process root) {
        return handles(root).stream().map(ProcessHandle::pid).toList();
    }

    private static List<ProcessHandle> handles(Process root) {
        return root.isAlive()
                ? Stream.concat(Stream.of(root.toHandle()), root.descendants()).toList()
                : List.of();
    }

    /** Sends a signal such as {@code STOP} to all of them at once. Ignores those that have exited. */
    public static void signal(String signal, List<Long> pids) {
        if (pids.isEmpty()) {
            return;
        }
        Stream<String> kill =
                Stream.concat(Stream.of("kill", "-" + signal), pids.stream().map(String::valueOf));
        awaitEnd(start(new ProcessBuilder(kill.toList())));
    }

    static Process start(ProcessBuilder command) {
        try {
            return command.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns when the root has exited. */
    public static void kill(Process root) {
        handles(root).forEach(ProcessHandle::destroyForcibly);
        awaitEnd(root);
    }

    private static void awaitEnd(Process process) {
        try {
            process.waitFor(SECONDS_TO_END, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
