package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScratchEtcdProcessTest {
    @TempDir
    private Path directory;

    /** A program that ends like etcd so many times, and then runs. */
    private ScratchEtcdProcess failing(int times, String error) throws IOException {
        Path program = Files.writeString(directory.resolve("etcd"), """
                #!/bin/sh
                cd "$(dirname "$0")"
                echo "$@" >>starts
                [ "$(wc -l <starts)" -gt %d ] && touch runs && exec sleep 600
                echo '{"level":"fatal","msg":"discovery failed","error":"%s"}'
                exit 1
                """.formatted(times, error));
        assertTrue(program.toFile().setExecutable(true));
        return ScratchEtcdProcess.start(program, directory.resolve("data"));
    }

    private void awaitRunning(ScratchEtcdProcess etcd) throws IOException {
        etcd.await(() -> Files.exists(directory.resolve("runs")), Duration.ofMinutes(4), "no start");
    }

    @Test
    void takesOtherPortsIfOneIsInUse() throws IOException {
        try (ScratchEtcdProcess etcd = failing(2, "listen tcp 127.0.0.1:34665: bind: address already in use")) {
            awaitRunning(etcd);

            String last = Files.readAllLines(directory.resolve("starts")).get(2);
            assertTrue(last.endsWith("--listen-client-urls=" + etcd.endpoint().clientUrl()), last);
        }
    }

    @Test
    void aProcessThatRunsHasItsEndpointOnlyWhenItSaysSo() throws IOException {
        try (ScratchEtcdProcess etcd = failing(0, "")) {
            awaitRunning(etcd);
            assertFalse(etcd.hasItsEndpoint());

            Files.writeString(directory.resolve("log"), "serving client traffic insecurely");
            assertTrue(etcd.hasItsEndpoint());
        }
    }

    @ParameterizedTest
    @CsvSource({"bind: address already in use, 3", "unknown version, 1"})
    void givesUpWithEtcdsReason(String error, int starts) throws IOException {
        try (ScratchEtcdProcess etcd = failing(3, error)) {
            IOException failure = assertThrows(IOException.class, () -> awaitRunning(etcd));

            assertEquals("no start: discovery failed: " + error, failure.getMessage());
            assertEquals(starts, Files.readAllLines(directory.resolve("starts")).size());
        }
    }
}
