package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.etcd.FreeDiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFilesTest {
    @TempDir
    Path directory;

    private static Optional<FreeDiskSpace> freeSpace(Path data, Optional<Path> log) {
        return new EtcdData(data, EtcdData.Origin.SETTING, log).files().freeSpace();
    }

    @Test
    void aDirectoryThatEtcdHasYetToCreateHasTheSpaceOfTheDiskAboveIt() {
        FreeDiskSpace free =
                freeSpace(directory.resolve("new/etcd"), Optional.empty()).orElseThrow();

        assertTrue(free.bytes() > 0 && free.hasLog(), free::toString);
    }

    @Test
    void aLogOnAnotherDiskTakesNoSpaceFromTheDatabase() {
        assertFalse(freeSpace(directory, Optional.of(Path.of("/dev/wal")))
                .orElseThrow()
                .hasLog());
    }

    @Test
    void aDiskThatIsMissingHasNoFigure() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("etcd"), directory.resolve("not-mounted"));

        assertEquals(Optional.empty(), freeSpace(link, Optional.empty()));
    }
}
