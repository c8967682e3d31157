package io.etcdaws.platform.os;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;

/** A script that does not end by itself. */
public record HangingProgram(Path file) {
    public static final String OPENS_CONFIGURATION =
            "case $1 in --config-file=*) exec 3<\"${1#*=}\"; sleep 600; exit ;; esac\n";

    public static HangingProgram alone(Path file) throws IOException {
        return write(file, "");
    }

    public static HangingProgram withChild(Path file) throws IOException {
        return write(file, "sleep 600 &");
    }

    /** Passes for a script that starts etcd, because it opens the configuration file. */
    public static HangingProgram asEtcd(Path file) throws IOException {
        return write(file, OPENS_CONFIGURATION);
    }

    private static HangingProgram write(Path file, String first) throws IOException {
        Files.writeString(Path.of(file + ".pids"), "");
        Files.writeString(
                file, "#!/bin/sh\n" + first + "\necho \"$@\" >$0.arguments; echo $$ $! >$0.pids; exec sleep 600\n");
        assertTrue(file.toFile().setExecutable(true));
        return new HangingProgram(file);
    }

    /** Waits for its start. */
    public String awaitArguments() throws IOException {
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> Files.size(Path.of(file + ".pids")) > 0);
        return Files.readString(Path.of(file + ".arguments")).strip();
    }

    /** Until then, a {@code kill -9} of its owner would leave it behind. */
    public void awaitGuard(Process owner) throws IOException {
        String pid = Files.readString(Path.of(file + ".pids")).strip();
        Awaitility.await("the guard")
                .until(() -> owner.descendants()
                        .anyMatch(it -> it.info().commandLine().orElse("").endsWith(" " + pid)));
    }

    public void awaitEnd() throws IOException {
        for (String pid : Files.readString(Path.of(file + ".pids")).strip().split(" ", -1)) {
            Awaitility.await().until(() -> ProcessHandle.of(Long.parseLong(pid)).isEmpty());
        }
    }
}
