package io.etcdaws.simulation.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.snapshot.SnapshotWriter;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.etcd.MemberSnapshot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseImageTest {
    @Test
    void theModelAndTheProgramReadWhatWasWritten(@TempDir Path directory) throws IOException {
        Keys keys = Keys.EMPTY
                .write(Map.of("a", "1"))
                .write(Map.of("a", "2", "b", "3".repeat(600)))
                .write(Map.of("a", ""))
                .compact(3);
        DatabaseImage image = new DatabaseImage(keys, 7);
        Path file = directory.resolve("db");

        SnapshotWriter.saveFile(
                new MemberSnapshot(
                        new ClusterId(1),
                        new MemberId(1),
                        List.of(),
                        "3.5.30",
                        4,
                        new ByteArrayInputStream(image.toBytes())),
                file);

        assertEquals(Set.of("b"), keys.values().keySet());
        assertEquals(image, DatabaseImage.of(Files.readAllBytes(file)));
        try (DatabaseFile database = new DatabaseFile(file)) {
            assertEquals(4, database.revision());
            assertEquals(3, database.compacted());
        }
    }
}
