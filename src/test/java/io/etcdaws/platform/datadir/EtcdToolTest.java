package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.model.Describe;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.HangingProgram;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Keys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdToolTest {
    @Test
    void aHangingToolIsKilledAndProvesNoDamage(@TempDir Path directory) throws IOException {
        HangingProgram etcdutl = HangingProgram.withChild(directory.resolve("etcdutl"));
        EtcdTool tool = new EtcdTool(etcdutl.file(), Duration.ofSeconds(1));

        IOException failure =
                assertThrows(ChildProcess.TimedOut.class, () -> tool.revision("it", directory.resolve("db")));

        assertEquals(
                etcdutl.file() + " did not finish within " + Describe.duration(Duration.ofSeconds(1))
                        + " and was killed. Check the disk and the memory of this node, or use another node",
                failure.getMessage());
        etcdutl.awaitEnd();
    }

    @Test
    void aLastChangeThatACompactionHasRemovedCountsForTheRevision(@TempDir Path directory) throws IOException {
        Keys keys = Keys.EMPTY
                .write(Map.of("a", "1"))
                .write(Map.of("b", "1"))
                .write(Map.of("b", ""))
                .compact(4);
        Path database = Files.write(directory.resolve("db"), new DatabaseImage(keys, 0).toBytes());
        Path etcdutl =
                Files.writeString(directory.resolve("etcdutl"), "#!/bin/sh\necho '{\"hash\":1,\"revision\":2}'\n");
        Files.setPosixFilePermissions(etcdutl, PosixFilePermissions.fromString("rwx------"));

        assertEquals(4, new EtcdTool(etcdutl).revision("it", database));
    }
}
