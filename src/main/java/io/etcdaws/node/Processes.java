package io.etcdaws.node;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/** Runs programs as child processes with this environment. */
public record Processes(Map<String, String> environment) implements Programs {
    private static final int NOT_FOUND = 127;

    @Override
    public Result run(List<String> command, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = builder(command);
        builder.environment().putAll(variables);
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            return new Result(NOT_FOUND, "", String.valueOf(e.getMessage()));
        }
        process.getOutputStream().close();
        // Both are read at once, because a program blocks if either pipe is full.
        FutureTask<String> errors = new FutureTask<>(() -> read(process.getErrorStream()));
        new Thread(errors, "errors of " + command.get(0)).start();
        try {
            String output = read(process.getInputStream());
            return new Result(process.waitFor(), output, errors.get());
        } catch (ExecutionException e) {
            throw new IOException("cannot read the errors of " + command.get(0), e);
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(command.get(0) + " was interrupted");
        }
    }

    /** Passes each line on at once, because the program may wait for minutes. */
    @Override
    public Result show(List<String> command, Consumer<String> lines) throws IOException {
        Process process = builder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        StringBuilder printed = new StringBuilder();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.accept(line);
                printed.append(line).append('\n');
            }
        }
        return new Result(process.onExit().join().exitValue(), printed.toString(), "");
    }

    private ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }

    private static String read(InputStream stream) throws IOException {
        try (stream) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
