package io.etcdaws.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs programs as child processes with this environment. */
public record Processes(Map<String, String> environment) implements Programs {
    private static final int NOT_FOUND = 127;

    @Override
    public Result run(List<String> command, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().putAll(environment);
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

    private static String read(InputStream stream) throws IOException {
        try (stream) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
