package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdProcessTest {
    private static final Path LOG = Path.of("/data/member/wal");

    @TempDir
    private Path process;

    /** A descriptor without its file in {@code fdinfo} was closed during the listing. */
    @Test
    void findsTheLockAfterADescriptorThatWasJustClosed() throws IOException {
        Path descriptors = Files.createDirectory(process.resolve("fd"));
        Path details = Files.createDirectory(process.resolve("fdinfo"));
        for (String number : List.of("3", "4")) {
            Files.createSymbolicLink(descriptors.resolve(number), LOG.resolve(number + ".wal"));
        }
        assertFalse(EtcdProcess.hasLocked(process, LOG));

        try (Stream<Path> listed = Files.list(descriptors)) {
            Files.writeString(details.resolve(listed.toList().get(1).getFileName()), "lock:\t1: OFDLCK\n");
        }

        assertTrue(EtcdProcess.hasLocked(process, LOG));
    }
}
