package io.etcdaws.platform.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Runs {@code systemctl} or {@code journalctl} to read something. */
public final class SystemdQuery {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private SystemdQuery() {}

    /** Returns the output, which is empty if systemd does not run. Fails if systemd does not answer. */
    public static String output(String... command) throws IOException {
        return Files.isDirectory(Path.of("/run/systemd/system"))
                ? ChildProcess.run(new ProcessBuilder(command), LIMIT, "Check systemd")
                        .output()
                : "";
    }

    /** Also returns nothing if systemd does not answer. */
    public static String outputOrEmpty(String... command) {
        try {
            return output(command);
        } catch (IOException e) {
            return "";
        }
    }
}
