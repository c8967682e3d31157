package io.etcdaws.sandbox.machine;

import io.etcdaws.platform.os.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Starts and signals a process with its descendants. */
public final class ProcessTree {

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

        return root.isAlive()
                ? Stream.concat(Stream.of(root.toHandle()), root.descendants())
                        .map(ProcessHandle::pid)
                        .toList()
                : List.of();
    }

    /** Sends a signal such as {@code STOP} to all of them at once. Ignores those that have exited. */
    public static void signal(String signal, List<Long> pids) {
        if (pids.isEmpty()) {
            return;
        }
        Stream<String> kill =
                Stream.concat(Stream.of("kill", "-" + signal), pids.stream().map(String::valueOf));
        try {
            ChildProcess.run(new ProcessBuilder(kill.toList()), Duration.ofSeconds(30), "Try again");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Process start(ProcessBuilder command) {
        try {
            return command.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
