package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.os.HangingProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchEtcdProcessTest {
    @TempDir
    private Path directory;

    private ScratchEtcdProcess start(String commands) throws IOException {
        Path program = Files.writeString(
                directory.resolve("etcd"), "#!/bin/sh\n" + HangingProgram.OPENS_CONFIGURATION + commands);
        assertTrue(program.toFile().setExecutable(true));
        return ScratchEtcdProcess.start(program, directory.resolve("data"));
    }

    @Test
    void runsInAPrivateDirectoryThatEndsWithIt() throws IOException {
        Path top;
        try (ScratchEtcdProcess etcd = start("touch scratch.invalid:1; exec sleep 600")) {
            etcd.await(etcd::listens, Duration.ofMinutes(4), "no start");
            top = etcd.sockets().resolve("..").normalize();
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(top)));
        }
        assertFalse(Files.exists(top));
    }

    @Test
    void givesUpWithEtcdsReason() throws IOException {
        try (ScratchEtcdProcess etcd = start("""
                echo '{"level":"fatal","msg":"discovery failed","error":"unknown version"}'
                exit 1
                """)) {
            IOException failure =
                    assertThrows(IOException.class, () -> etcd.await(etcd::listens, Duration.ofMinutes(4), "no start"));
            assertEquals("no start: discovery failed: unknown version", failure.getMessage());
        }
    }
}
