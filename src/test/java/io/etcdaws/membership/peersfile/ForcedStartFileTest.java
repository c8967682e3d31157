package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForcedStartFileTest {
    @Test
    void aNoteThatIsCutOffCountsForAnyCluster(@TempDir Path directory) throws IOException {
        ForcedStartFile file = new ForcedStartFile(directory.resolve("peers"));
        ClusterId cluster = ClusterId.parseHex("bf00ca05d1e2f3a4");
        file.write(cluster);
        assertEquals(Optional.of(cluster), file.read().orElseThrow().cluster());

        Files.writeString(directory.resolve("peers.forced"), "bf00ca05");

        assertEquals(Optional.empty(), file.read().orElseThrow().cluster());
    }

    @Test
    void aDirectoryThatCannotBeSearchedMayHaveANote(@TempDir Path directory) throws IOException {
        Path loop = Files.createSymbolicLink(directory.resolve("loop"), directory.resolve("loop"));

        assertEquals(
                Optional.empty(),
                new ForcedStartFile(loop.resolve("peers")).read().orElseThrow().cluster());
    }

    @Test
    void aMissingDirectoryHasNoNote(@TempDir Path directory) {
        assertEquals(Optional.empty(), new ForcedStartFile(directory.resolve("missing/peers")).read());
    }
}
