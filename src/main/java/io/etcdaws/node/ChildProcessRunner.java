package io.etcdaws.node;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.os.ChildProcess;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs programs as child processes with this environment. */
public record ChildProcessRunner(Map<String, String> environment, Function<List<String>, Duration> limits)
        implements ProgramRunner {
    private static final int NOT_FOUND = 127;
    private static final String ADVICE = Fix.of("Find the cause in the log", ExternalCommand.END_OF_ALL_LOGS)
            .then("then run the command again")
            .toString();

    /** They install, download, format, or wait for etcd and its data. */
    private static final Set<String> SLOW = Set.of("apt-get", "curl", "mkfs.ext4", "systemctl", "etcd-aws");

    public ChildProcessRunner(Map<String, String> environment) {
        this(environment, ChildProcessRunner::limitOf);
    }

    static Duration limitOf(List<String> command) {
        if (command.getFirst().equals("timeout") || command.contains("--timeout")) {
            return Duration.ofDays(7); // It has its own limit, which the operator may have chosen.
        }
        return SLOW.contains(new File(command.getFirst()).getName()) ? Duration.ofHours(2) : Duration.ofMinutes(10);
    }

    @Override
    public Result run(List<String> command, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = builder(command);
        builder.environment().putAll(variables);
        ChildProcess child;
        try {
            child = ChildProcess.start(builder);
        } catch (IOException e) {
            return new Result(NOT_FOUND, "", String.valueOf(e.getMessage()));
        }
        ChildProcess.Ended ended = child.await(limits.apply(command), ADVICE);
        return new Result(ended.exitCode(), ended.output(), ended.errors());
    }

    /** Passes each line on at once, because the program may wait for minutes. */
    @Override
    public Result show(List<String> command, Consumer<String> lines) throws IOException {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        Consumer<byte[]> reader = bytes -> {
            printed.writeBytes(bytes);
            for (byte next : bytes) {
                line.write(next);
                if (next == '\n') {
                    line.toString(StandardCharsets.UTF_8).lines().forEach(lines);
                    line.reset();
                }
            }
        };
        int code = ChildProcess.start(builder(command).redirectErrorStream(true))
                .await(limits.apply(command), ADVICE, reader, reader);
        line.toString(StandardCharsets.UTF_8).lines().forEach(lines);
        return new Result(code, printed.toString(StandardCharsets.UTF_8), "");
    }

    private ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }
}
