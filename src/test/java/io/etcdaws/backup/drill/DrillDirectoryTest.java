package io.etcdaws.backup.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.backup.snapshot.RestoreDrill;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DrillDirectoryTest {

    @TempDir
    Path data = Path.of("unset");

    @Test
    void takesEtcdsDiskOnlyAsASecondChoiceAndLeavesEtcdItsRoom() throws Exception {
        Path temporary = data.resolve("temporary");
        long free = Files.getFileStore(data).getUsableSpace();
        assertEquals(data, DrillDirectory.find(1, temporary, data).directory());
        assertThrows(RestoreDrill.Skipped.class, () -> DrillDirectory.find(free / 3, temporary, data));

        Files.createDirectory(temporary);
        assertEquals(temporary, DrillDirectory.find(1, temporary, data).directory());
        assertEquals(temporary, DrillDirectory.find(free / 3, temporary, data).directory());
        assertThrows(RestoreDrill.Skipped.class, () -> DrillDirectory.find(free, temporary, data));
    }
}
