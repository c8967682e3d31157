package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.sandbox.machine.NodeServices;
import io.etcdaws.sandbox.machine.ProcessTree;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Runs programs. */
public final class Processes {
    private static final List<NodeServices> SUPERVISED = new CopyOnWriteArrayList<>();
    private static final Repeater SUPERVISOR =
            Repeater.start(Duration.ofMillis(100), () -> SUPERVISED.forEach(NodeServices::supervise));

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(Processes::cleanUp));
    }

    private Processes() {}

    /** An interrupted run must not leave etcds on the addresses of the next one. */
    private static void cleanUp() {
        SUPERVISOR.executor().shutdown();
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    /** Keeps the enabled services of a node running. */
    static void supervise(NodeServices services) {
        SUPERVISED.add(services);
    }

    public record Result(int exitCode, String stdout, String stderr, Duration took) {
        /** Asserts success and returns the standard output. */
        public String succeeded() {
            assertEquals(0, exitCode, this::toString);
            return stdout;
        }

        @Override
        public String toString() {
            return "exit code " + exitCode + " after " + took.toMillis() + " ms\nstdout:\n" + stdout + "\nstderr:\n"
                    + stderr;
        }
    }

    /** A program that runs, with its output in files. */
    public record Running(Process process, Path stdout, Path stderr, long startedNanos) {
        /** Waits until the program exits. At the limit, kills it and fails. */
        public Result await(Duration limit) {
            boolean exited = exitsWithin(limit);
            if (!exited) {
                // Makes a JVM print a thread dump to its standard output.
                ProcessTree.signal("QUIT", List.of(process.pid()));
                exitsWithin(Duration.ofSeconds(1));
                ChildProcess.kill(process);
            }
            Duration took = Duration.ofNanos(System.nanoTime() - startedNanos);
            Result result = assertDoesNotThrow(
                    () -> new Result(process.exitValue(), Files.readString(stdout), Files.readString(stderr), took));
            assertTrue(exited, () -> "did not end within " + limit + ": " + result);
            return result;
        }

        private boolean exitsWithin(Duration limit) {
            return assertDoesNotThrow(() -> process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS));
        }
    }

    /** Starts a program with only the given environment and the PATH. */
    public static Running start(Path directory, String name, Map<String, String> environment, List<String> command) {
        Path stdout = directory.resolve(name + ".stdout");
        Path stderr = directory.resolve(name + ".stderr");
        ProcessBuilder builder = ProcessTree.command(directory, environment, command);
        builder.environment().putIfAbsent("PATH", System.getenv("PATH"));
        builder.redirectOutput(stdout.toFile()).redirectError(stderr.toFile());
        return new Running(assertDoesNotThrow(builder::start), stdout, stderr, System.nanoTime());
    }

    /** Runs shell commands until one fails. The result has all their output in {@code stdout}. */
    public static Result shell(String commands) {
        long started = System.nanoTime();
        ProcessBuilder builder = new ProcessBuilder("timeout", "4m", "sh", "-exc", commands);
        return assertDoesNotThrow(() -> {
            Process process = builder.redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.waitFor(), output, "", Duration.ofNanos(System.nanoTime() - started));
        });
    }

    /** Runs shell commands that must succeed. */
    public static void run(String commands) {
        shell(commands).succeeded();
    }
}
