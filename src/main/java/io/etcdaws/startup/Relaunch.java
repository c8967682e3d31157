package io.etcdaws.startup;

import io.etcdaws.platform.os.ProcessUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Makes a plain {@code java -jar etcd-aws.jar --once} fast. A jar cannot set options for its own Java, so it starts a
 * second one with them, and waits for it. Linux kills the second one when the first one ends.
 */
final class Relaunch {
    private static final String PARENT = "io.etcdaws.parent";
    private static final List<String> END_WITH_PARENT = List.of("/usr/bin/setpriv", "--pdeathsig", "KILL");
    private static final int KILLED = 137;
    private static final Set<String> OPTION_VARIABLES =
            Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private Relaunch() {}

    /** Returns the exit code of the second Java, or nothing if this process must do the work. */
    static OptionalInt run(List<String> arguments) throws InterruptedException {
        Long parent = Long.getLong(PARENT);
        if (parent != null) {
            // The parent may have been killed before setpriv ran.
            return isChildOf(parent) ? OptionalInt.empty() : OptionalInt.of(KILLED);
        }
        List<String> commandLine =
                List.of(ProcessHandle.current().info().arguments().orElse(new String[0]));
        if (!applies(commandLine, arguments, System.getenv())) {
            return OptionalInt.empty();
        }
        try {
            List<String> properties = commandLine.subList(0, commandLine.indexOf("-jar"));
            return canEndWithParent() ? OptionalInt.of(runChild(properties, arguments)) : OptionalInt.empty();
        } catch (IOException _) {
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
        return commandLine.subList(0, jar).stream().allMatch(Relaunch::isPlainProperty)
                && OPTION_VARIABLES.stream().noneMatch(environment::containsKey)
                && !given.contains("/fd/");
    }

    /** A JMX agent would open its port in both processes. */
    private static boolean isPlainProperty(String option) {
        return option.startsWith("-D") && !option.startsWith("-Dcom.sun.management");
    }

    /** Whoever kills the first process expects that nothing is changed afterwards. Old versions of setpriv cannot ensure that. */
    private static boolean canEndWithParent() throws IOException, InterruptedException {
        // Linux drops the signal when it starts a Java that has file capabilities.
        boolean capable = !Files.readString(Path.of("/proc/self/status")).contains("CapPrm:\t0000000000000000");
        if (capable && !ProcessUser.isRoot()) {
            return false;
        }
        List<String> trial = new ArrayList<>(END_WITH_PARENT);
        trial.add("/bin/true");
        return ClassArchive.silently(trial).start().waitFor() == 0;
    }

    private static int runChild(List<String> properties, List<String> arguments)
            throws IOException, InterruptedException {
        ClassArchive archive = ClassArchive.ofThisJar();
        List<String> command =
                java("-D" + PARENT + "=" + ProcessHandle.current().pid());
        command.addAll(0, END_WITH_PARENT);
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
        List<String> command = new ArrayList<>(
                List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx96m", "-Xlog:disable"));
        // The class archive must have no machine code, which may crash on another processor. See scripts/etcd-aws.
        command.addAll(List.of(
                "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching"));
        command.addAll(List.of(arguments));
        return command;
    }

    private static boolean isChildOf(long parent) {
        return ProcessHandle.current().parent().filter(it -> it.pid() == parent).isPresent();
    }
}
