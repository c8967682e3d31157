package io.etcdaws.sandbox.machine;

import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The temporary directory, with a shell that cleans up if the sandbox is killed. */
public record WorkDirectory(ScratchDirectory scratch, Process cleaner) {
    private static final String CLEANER = """
            trap '' INT TERM HUP QUIT
            pids=
            while read -r line; do pids=$line; done
            if [ -n "$pids" ]; then kill -9 $pids; sleep 0.2; fi
            rm -rf "$0"
            printf '%s%s\\n' "$1" "etcd-aws sandbox was killed; removed its processes and files"
            """;

    /** The shell prints the restoration, which restores the terminal. */
    public static WorkDirectory make(String restoration) throws IOException {
        ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.TEMPORARY);
        Process cleaner = new ProcessBuilder("sh", "-c", CLEANER, scratch.top().toString(), restoration)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return new WorkDirectory(scratch, cleaner);
    }

    public Path directory() {
        return scratch.path();
    }

    /** Updates the processes to kill. */
    void killOnExit(Stream<Long> pids) {
        Writer toCleaner = cleaner.outputWriter();
        try {
            toCleaner.write(pids.map(String::valueOf).collect(Collectors.joining(" ")) + "\n");
            toCleaner.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the shell that cleans up has ended", e);
        }
    }

    public void delete() {
        cleaner.destroyForcibly();
        try {
            scratch.close();
        } catch (IOException _) {
            // The next sandbox deletes the rest.
        }
    }
}
