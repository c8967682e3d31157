package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.StartNote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartNoteFileTest {
    @Test
    void aNoteThatIsCutOffCountsForAnyCluster(@TempDir Path directory) throws IOException {
        StartNoteFile file = new StartNoteFile(directory.resolve("peers"), StartNote.Kind.FORCED);
        ClusterId cluster = ClusterId.parseHex("bf00ca05d1e2f3a4");
        file.write(cluster, "");
        assertEquals(Optional.of(cluster), file.read().orElseThrow().cluster());

        Files.writeString(directory.resolve("peers.forced"), "bf00ca05");

        assertEquals(Optional.empty(), file.read().orElseThrow().cluster());
    }

    @Test
    void aDirectoryThatCannotBeSearchedMayHaveANote(@TempDir Path directory) throws IOException {
        Path loop = Files.createSymbolicLink(directory.resolve("loop"), directory.resolve("loop"));

        assertEquals(
                Optional.empty(),
                new StartNoteFile(loop.resolve("peers"), StartNote.Kind.FORCED)
                        .read()
                        .orElseThrow()
                        .cluster());
    }

    @Test
    void aMissingDirectoryHasNoNote(@TempDir Path directory) {
        assertEquals(
                Optional.empty(), new StartNoteFile(directory.resolve("missing/peers"), StartNote.Kind.FORCED).read());
    }
}
