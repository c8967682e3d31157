package io.etcdaws.sandbox;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A command that an operator runs on a machine, once. */
final class Errand {
    private final Process process;

    private Errand(Process process) {
        this.process = process;
    }

    /**
     * Starts a command.
     *
     * @param told is given each line that it prints
     */
    static Errand start(Path directory, Map<String, String> environment, List<String> command, Consumer<String> told) {
        try {
            Process process = ProcessTree.command(directory, environment, command)
                    .redirectErrorStream(true)
                    .start();
            Thread reader = new Thread(() -> read(process, told), "errand");
            reader.setDaemon(true);
            reader.start();
            return new Errand(process);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void read(Process process, Consumer<String> told) {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            lines.lines().forEach(told);
        } catch (IOException | UncheckedIOException e) {
            // It was killed.
        }
    }

    boolean runs() {
        return process.isAlive();
    }

    List<Long> pids() {
        return ProcessTree.pids(process);
    }

    void kill() {
        ProcessTree.kill(process);
    }
}
