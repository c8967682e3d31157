package io.etcdaws.backup.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.platform.etcd.MemberSnapshot;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The store takes nothing until the test calls {@code transferTo}. */
@Timeout(30)
@Tag("thorough")
class SnapshotStreamSpoolerTest {
    private static final Duration SHORT = Duration.ofMillis(100);

    private final byte[] content = new byte[3_000_000];
    private final CompletableFuture<Boolean> streamClosed = new CompletableFuture<>();
    private final Path directory;

    /** Not in the usual temporary directory, which may be in memory. */
    SnapshotStreamSpoolerTest() throws IOException {
        directory = Files.createTempDirectory(Path.of("target"), "spool");
        new Random(1).nextBytes(content);
    }

    /** Fails if a file is left. */
    @AfterEach
    void deleteDirectory() throws IOException {
        Files.delete(directory);
    }

    @Test
    void closesTheStreamWhileTheStoreTakesNothingAndLosesNoByte() throws IOException {
        try (SnapshotStreamSpooler spool = start(limits(0))) {
            streamClosed.join();
            assertEquals(0, Objects.requireNonNull(directory.toFile().list()).length);
            assertArrayEquals(content, stored(spool));
        }
    }

    @Test
    void keepsTheOrderWhileTheFileFillsAndEmpties() throws IOException {
        try (SnapshotStreamSpooler spool =
                start(new SnapshotStreamSpooler.Limits(Duration.ZERO, Optional.empty(), directory, 0))) {
            assertArrayEquals(content, stored(spool));
        }
    }

    @Test
    void givesUpRatherThanUseTheReserve() throws IOException {
        try (SnapshotStreamSpooler spool =
                start(limits(Files.getFileStore(directory).getTotalSpace()))) {
            streamClosed.join();
            String message = String.valueOf(
                    assertThrows(IOException.class, () -> stored(spool)).getMessage());
            assertTrue(message.contains("the store is too slow") && message.contains(directory.toString()), message);
        }
    }

    @Test
    void aLastSnapshotWaitsForTheStore() throws IOException {
        try (SnapshotStreamSpooler spool =
                start(limits(Files.getFileStore(directory).getTotalSpace()).withoutTimeout())) {
            assertThrows(TimeoutException.class, () -> streamClosed.get(1, TimeUnit.SECONDS));
            assertArrayEquals(content, stored(spool));
        }
    }

    @Test
    void closesTheStreamIfTheUploadFails() throws IOException {
        start(new SnapshotStreamSpooler.Limits(Duration.ofDays(1), Optional.empty(), directory, 0))
                .close();

        assertTrue(streamClosed.join());
    }

    private SnapshotStreamSpooler.Limits limits(long reserve) {
        return new SnapshotStreamSpooler.Limits(SHORT, Optional.of(SHORT.multipliedBy(2)), directory, reserve);
    }

    private SnapshotStreamSpooler start(SnapshotStreamSpooler.Limits limits) {
        InputStream data = new BufferedInputStream(new ByteArrayInputStream(content)) {
            @Override
            public void close() {
                streamClosed.complete(true);
            }
        };
        return SnapshotStreamSpooler.start(
                new MemberSnapshot(Samples.CLUSTER, Samples.A.id(), List.of(), "3.6.7", 1, data), limits, spool -> {
                    while (data.available() > 0) {
                        spool.write(data.readNBytes(200_000));
                    }
                });
    }

    private static byte[] stored(SnapshotStreamSpooler spool) throws IOException {
        ByteArrayOutputStream store = new ByteArrayOutputStream();
        spool.transferTo(store);
        return store.toByteArray();
    }
}
