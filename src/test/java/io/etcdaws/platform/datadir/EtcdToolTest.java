package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.model.Describe;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.HangingProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
}
