package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.platform.os.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdLogTailTest {
    @TempDir
    Path directory = Path.of("unset");

    private List<String> read(String log) throws IOException {
        return new EtcdLogTail(Optional.of(Files.writeString(directory.resolve("log"), log))).manyRecentLines();
    }

    @Test
    void keepsOnlyTheNewestOfManyShortLines() throws IOException {
        List<String> lines = read("x\n".repeat(4_000_000) + "panic: last\n");

        assertEquals(10_000, lines.size());
        assertEquals("panic: last", lines.get(9_999));
    }

    @Test
    void cutsALongLine() throws IOException {
        assertEquals(List.of("(".repeat(4096), "next"), read("(".repeat(200_000) + "\nnext\n"));
    }

    /** A private journald gets the lines. Root may name the unit that a line is about. */
    @Test
    @Tag("root")
    void readsTheNewestLinesOfARealJournal() throws IOException {
        String script = """
                mount -t tmpfs none /run; mount -t tmpfs none /var/log; mount -t tmpfs none /dev/shm
                /lib/systemd/systemd-journald & trap 'kill $!' EXIT
                until [ -S /run/systemd/journal/socket ]; do sleep 0.1; done
                for line in $(seq 20) panic; do
                    printf 'MESSAGE=%s\\nSYSLOG_IDENTIFIER=etcd\\nOBJECT_SYSTEMD_UNIT=etcd.service\\n' "$line" | logger --journald
                done
                until journalctl --output=cat | grep -qx panic; do sleep 0.1; done
                cp /run/log/journal/*/*.journal "$0"
                """;
        var journald = new ProcessBuilder("unshare", "--mount", "sh", "-ec", script, directory.toString());
        ChildProcess.Ended ended = ChildProcess.run(journald, Duration.ofMinutes(1), "");
        assertEquals(0, ended.exitCode(), ended::toString);

        assertEquals(List.of("19", "20", "panic"), EtcdLogTail.fromJournal(3, "--directory=" + directory));
    }
}
