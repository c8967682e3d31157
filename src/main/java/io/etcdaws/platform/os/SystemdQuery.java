package io.etcdaws.platform.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Runs {@code systemctl} or {@code journalctl} to read something. */
public final class SystemdQuery {
    public static final Duration LIMIT = Duration.ofSeconds(2);

    private SystemdQuery() {}

    public static boolean runs() {
        return Files.isDirectory(Path.of("/run/systemd/system"));
    }

    /** Returns the output, or empty unless systemd runs, and the command has succeeded within the limit. */
    public static Optional<String> answer(Duration limit, String... command) {
        if (!runs()) {
            return Optional.empty();
        }
        try {
            return Optional.of(ChildProcess.run(new ProcessBuilder(command), limit, "Check systemd"))
                    .filter(ended -> ended.exitCode() == 0)
                    .map(ChildProcess.Ended::output);
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
