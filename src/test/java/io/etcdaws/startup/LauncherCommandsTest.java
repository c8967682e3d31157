package io.etcdaws.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.startup.wiring.CommandRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** scripts/etcd-aws chooses the heap and the user by the name of the command. A new command needs both choices. */
final class LauncherCommandsTest {
    private record Choice(int heapMegabytes, boolean staysRoot, List<String> commands) {
        Choice(int heapMegabytes, boolean staysRoot, String commands) {
            this(heapMegabytes, staysRoot, List.of(commands.split(", ")));
        }
    }

    private static final List<Choice> CHOICES = List.of(
            new Choice(96, false, "status, doctor, plan, pause, resume, defrag, restart-etcd"),
            new Choice(96, false, "iam-policy, manual, completion, metrics"),
            new Choice(72, false, "sandbox"),
            new Choice(56, false, "snapshot save"),
            new Choice(216, false, "snapshot list"),
            new Choice(144, false, "usage, history, undo"),
            new Choice(104, false, "snapshot, snapshot inspect, snapshot verify, snapshot prune, snapshot delete"),
            new Choice(104, false, "snapshot restore, snapshot bootstrap, snapshot export"),
            new Choice(96, true, "setup, setup for-deploy, tls, tls enable, tls disable"),
            new Choice(72, true, "audit"),
            new Choice(96, true, "endpoints, data-id"),
            new Choice(96, true, "certificates, certificates refresh, certificates renew, certificates restart-etcd"),
            new Choice(96, true, "certificates restrict, certificates offer, certificates rotate"),
            new Choice(96, true, "certificates authority, certificates client, certificates check"));

    private static final Pattern HEAP = Pattern.compile("-Xmx(\\d+)m");

    @TempDir
    Path directory;

    @BeforeEach
    void createAJavaThatPrintsItsOptions() throws IOException {
        script("jdk/bin/java", "echo \"$@\"");
        script("bin/setpriv", "echo dropped");
        Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25\"");
        Files.createFile(directory.resolve("etcd-aws.jar"));
        Files.createFile(directory.resolve("env"));
    }

    @Test
    void theLauncherKnowsEachCommand() {
        Set<String> known =
                CHOICES.stream().flatMap(it -> it.commands().stream()).collect(Collectors.toCollection(TreeSet::new));
        Set<String> registered = CommandRegistry.ALL.all().stream()
                .filter(it -> !it.equals(CommandRegistry.ALL.root()))
                .map(it -> it.usage().name())
                .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(known, registered, "Choose the heap and the user in scripts/etcd-aws, and add them to CHOICES");
    }

    @Test
    void eachCommandGetsItsHeap() throws Exception {
        for (Choice choice : CHOICES) {
            for (String command : choice.commands()) {
                String last = HEAP.matcher(launch(command, "/dev/null"))
                        .results()
                        .map(it -> it.group(1))
                        .reduce("none", (_, later) -> later);
                assertEquals(String.valueOf(choice.heapMegabytes()), last, command);
            }
        }
    }

    @Test
    @Tag("root")
    void eachCommandGetsItsUser() throws Exception {
        for (Choice choice : CHOICES) {
            for (String command : choice.commands()) {
                // The script setup starts the launcher again without the settings.
                String settings = command.startsWith("setup") ? "/dev/null" : directory + "/env";
                assertEquals(choice.staysRoot(), !launch(command, settings).equals("dropped\n"), command);
            }
        }
    }

    @Test
    void aCommandForAGroupIsShortWhateverItsName() throws Exception {
        for (String line : List.of(
                "--group etcd setup --again",
                "--instance i-1 --group=etcd snapshot restore latest",
                "--group undo status")) {
            assertTrue(launch(line, directory + "/env").matches("(?s).*-Xmx96m .* -jar \\S+ " + line + "\n"), line);
        }
    }

    private String launch(String command, String settings) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(Stream.concat(Stream.of("scripts/etcd-aws"), Stream.of(command.split(" ")))
                        .toList());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH", directory + "/bin:/usr/bin:/bin",
                        "ETCD_AWS_JAVA_HOME", directory + "/jdk",
                        "JVM_JAR", directory + "/etcd-aws.jar",
                        "JVM_ARCHIVE", "/dev/null/archive",
                        "JVM_SETTINGS", settings));
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    private void script(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
