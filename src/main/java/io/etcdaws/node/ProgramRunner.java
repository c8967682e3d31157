package io.etcdaws.node;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs other programs, without a shell. Tests replace it. */
public interface ProgramRunner {
    /** How a program has ended, and what it has printed. */
    record Result(int exitCode, String output, String errors) {
        public boolean succeeded() {
            return exitCode == 0;
        }
    }

    /**
     * Waits for the end of a program, whose input is empty. A missing program has the exit code 127, as in a shell.
     *
     * @param variables are added to its environment
     */
    Result run(List<String> command, Map<String, String> variables) throws IOException;

    default Result run(String... command) throws IOException {
        return run(List.of(command), Map.of());
    }

    /** Also passes on each line that the program prints. The output of the result includes the errors. */
    default Result show(List<String> command, Consumer<String> lines) throws IOException {
        Result result = run(command, Map.of());
        String printed = result.output() + result.errors();
        printed.lines().forEach(lines);
        return new Result(result.exitCode(), printed, "");
    }

    default boolean succeeds(String... command) throws IOException {
        return run(command).succeeded();
    }

    /** The output without the space around it. Fails with the program's own words unless it succeeds. */
    default String require(String... command) throws IOException {
        Result result = run(command);
        if (!result.succeeded()) {
            String said = result.errors().strip();
            throw new IOException(String.join(" ", command) + " failed with exit code " + result.exitCode()
                    + (said.isEmpty() ? "" : ": " + said));
        }
        return result.output().strip();
    }
}
