package io.etcdaws.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes a plain {@code java -jar etcd-aws.jar --once} fast. A jar cannot set options for its own Java, so it starts a
 * second one with them, and waits for it.
 */
final class Relaunch {
    private static final String PARENT = "io.etcdaws.parent";
    private static final long BETWEEN_CHECKS_NANOS = 20_000_000;
    private static final int KILLED = 137;
    private static final Set<String> OPTION_VARIABLES =
            Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private Relaunch() {}

    /** Returns the exit code of the second Java, or nothing if this process must do the work. */
    static OptionalInt run(List<String> arguments) throws InterruptedException {
        Long parent = Long.getLong(PARENT);
        if (parent != null) {
            endWith(parent);
            return OptionalInt.empty();
        }
        List<String> commandLine =
                List.of(ProcessHandle.current().info().arguments().orElse(new String[0]));
        if (!applies(commandLine, arguments, System.getenv())) {
            return OptionalInt.empty();
        }
        try {
            return OptionalInt.of(runChild(commandLine.subList(0, commandLine.indexOf("-jar")), arguments));
        } catch (IOException e) {
            return OptionalInt.empty(); // No process was started.
        }
    }

    /** An operator's own options for Java are respected. Only system properties are passed on. */
    static boolean applies(List<String> commandLine, List<String> arguments, Map<String, String> environment) {
        int jar = commandLine.indexOf("-jar");
        if (!arguments.contains("--once") || jar < 0 || commandLine.size() != jar + 2 + arguments.size()) {
            return false;
        }
        // A child process does not inherit open files, such as the one of --config <(...).
        String given = commandLine.toString() + environment.values();
        return commandLine.subList(0, jar).stream().allMatch(option -> option.startsWith("-D"))
                && OPTION_VARIABLES.stream().noneMatch(environment::containsKey)
                && !given.contains("/fd/");
    }

    private static int runChild(List<String> properties, List<String> arguments)
            throws IOException, InterruptedException {
        ClassArchive archive = ClassArchive.ofThisJar();
        List<String> command =
                java("-D" + PARENT + "=" + ProcessHandle.current().pid());
        command.addAll(archive.options());
        command.addAll(properties);
        command.addAll(List.of("-jar", archive.jar().toString()));
        command.addAll(arguments);
        Process child = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            child.destroy(); // Passes SIGTERM on, so that a change that is under way can finish.
            child.onExit().join();
        }));
        int code = child.waitFor();
        if (code == 0) {
            archive.createInBackgroundIfMissing();
        }
        return code;
    }

    /** The command for this Java, with the options for a short run. */
    static List<String> java(String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(
                java,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx96m",
                "-XX:+ExitOnOutOfMemoryError",
                "-Xlog:disable"));
        if (Runtime.version().feature() >= 23) {
            command.add("--sun-misc-unsafe-memory-access=allow");
        }
        command.addAll(List.of(arguments));
        return command;
    }

    /** Whoever kills the first process expects that no member is changed afterwards. */
    private static void endWith(long parent) {
        Thread watcher = new Thread(() -> {
            while (ProcessHandle.current()
                    .parent()
                    .filter(now -> now.pid() == parent)
                    .isPresent()) {
                LockSupport.parkNanos(BETWEEN_CHECKS_NANOS);
            }
            Runtime.getRuntime().halt(KILLED);
        });
        watcher.setDaemon(true);
        watcher.start();
    }
}
