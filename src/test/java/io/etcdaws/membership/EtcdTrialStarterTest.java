package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdTrialStarterTest {
    @Test
    void aTakenPortSaysNothingAboutTheData(@TempDir Path directory) throws IOException {
        Path etcd = Files.writeString(directory.resolve("etcd"), """
                #!/bin/sh
                if mkdir "$0.started" 2>/dev/null; then error="bind: address already in use"; else error="wal: crc mismatch"; fi
                echo '{"level":"fatal","msg":"discovery failed","error":"'"$error"'"}'
                exit 1
                """);
        Files.setPosixFilePermissions(etcd, PosixFilePermissions.fromString("rwx------"));

        Optional<String> error = new EtcdTrialStarter(etcd).errorWith(directory.resolve("data"), Duration.ZERO);

        assertEquals(Optional.of("discovery failed: wal: crc mismatch"), error);
    }
}
