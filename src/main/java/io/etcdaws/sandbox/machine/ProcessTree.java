package io.etcdaws.sandbox.machine;

import io.etcdaws.platform.os.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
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

    /** Runs a command, which stays in {@code running} until all of its output is shown. */
    static void run(ProcessBuilder command, Set<Process> running, Consumer<String> output, IntConsumer exitCode) {
        Process process = start(command.redirectErrorStream(true));
        running.add(process);
        BackgroundIo.readLines(process.getInputStream(), output)
                .handle((_, _) -> process) // A kill may close the output first.
                .thenCompose(Process::onExit)
                .thenAccept(ended -> exitCode.accept(ended.exitValue()))
                .whenComplete((_, _) -> running.remove(process));
    }
}
