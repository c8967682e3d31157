package io.etcdaws.it;

import io.etcdaws.sandbox.NodeServices;
import io.etcdaws.sandbox.ProcessTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;

/** Runs programs. */
final class Processes {
    private static final Timer SUPERVISOR = new Timer("supervisor", true);

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(Processes::cleanUp));
    }

    private Processes() {}

    /** An interrupted run must not leave etcds or firewall rules on the addresses of the next one. */
    private static void cleanUp() {
        SUPERVISOR.cancel();
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Firewall.remove();
    }

    /** Keeps the enabled services of a node running. */
    static void supervise(NodeServices services) {
        TimerTask task = new TimerTask() {
            @Override
            public void run() {
                services.supervise();
            }
        };
        SUPERVISOR.schedule(task, 0, 100);
    }

    record Result(int exitCode, String stdout, String stderr, Duration took) {
        /** Asserts success and returns the standard output. */
        String succeeded() {
            if (exitCode != 0) {
                throw new AssertionError(toString());
            }
            return stdout;
        }

        @Override
        public String toString() {
            return "exit code " + exitCode + " after " + took.toMillis() + " ms\nstdout:\n" + stdout + "\nstderr:\n"
                    + stderr;
        }
    }

    /** A program that runs, with its output in files. */
    record Running(Process process, Path stdout, Path stderr, long startedNanos) {
        /** Waits until the program exits. At the limit, kills it and fails. */
        Result await(Duration limit) {
            try {
                if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                    // Makes a JVM print a thread dump to its standard output.
                    ProcessTree.signal("QUIT", List.of(process.pid()));
                    process.waitFor(1, TimeUnit.SECONDS);
                    process.destroyForcibly();
                    throw new AssertionError("did not end within " + limit + "\nstdout:\n" + Files.readString(stdout)
                            + "\nstderr:\n" + Files.readString(stderr));
                }
                Duration took = Duration.ofNanos(System.nanoTime() - startedNanos);
                return new Result(process.exitValue(), Files.readString(stdout), Files.readString(stderr), took);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                process.destroyForcibly();
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    /** Starts a program with only the given environment and the PATH. */
    static Running start(Path directory, String name, Map<String, String> environment, List<String> command) {
        try {
            Files.createDirectories(directory);
            Path stdout = directory.resolve(name + ".stdout");
            Path stderr = directory.resolve(name + ".stderr");
            ProcessBuilder builder = ProcessTree.command(directory, environment, command);
            builder.environment().putIfAbsent("PATH", System.getenv("PATH"));
            Process process = builder.redirectOutput(stdout.toFile())
                    .redirectError(stderr.toFile())
                    .start();
            return new Running(process, stdout, stderr, System.nanoTime());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a short command without output files. Returns its output if it fails; otherwise empty. */
    static Optional<String> tell(String command) {
        try {
            Process process =
                    new ProcessBuilder(words(command)).redirectErrorStream(true).start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.waitFor() == 0 ? Optional.empty() : Optional.of(command + ": " + said);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Runs a program that must succeed, and returns its standard output. */
    static String run(Path directory, String command) {
        return start(directory, "run-" + System.nanoTime(), Map.of(), words(command))
                .await(Duration.ofSeconds(30))
                .succeeded();
    }

    private static List<String> words(String command) {
        return List.of(command.split(" ", -1));
    }
}
