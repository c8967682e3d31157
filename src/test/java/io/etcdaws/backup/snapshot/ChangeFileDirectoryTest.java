package io.etcdaws.backup.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.store.DirectoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeFileDirectoryTest {
    @TempDir
    Path directory;

    private ChangeFileDirectory files;

    @BeforeEach
    void open() {
        files = SnapshotRepository.of(new DirectoryStore(directory), "etcd").changesOf(Samples.CLUSTER);
    }

    private static ChangeFileName of(long revision) {
        return new ChangeFileName(revision, revision, Instant.EPOCH, 0, false);
    }

    private void write(long revision) throws IOException {
        files.write(of(revision), _ -> {});
    }

    private void writeAsEarlierVersion(long revision) throws IOException {
        new DirectoryStore(directory).writeText("@changes/etcd/" + Samples.CLUSTER + "/" + of(revision), "");
    }

    private List<Long> recentAfter(long revision) throws IOException {
        List<Long> found = new ArrayList<>();
        files.visitRecentAfter(revision, file -> found.add(file.last()));
        return found;
    }

    @Test
    void regularChecksListTheDirectoryOnlyIfTheNoteHasAHole() throws IOException {
        writeAsEarlierVersion(2);
        assertEquals(List.of(2L), recentAfter(1));

        write(3);
        writeAsEarlierVersion(4);
        assertEquals(List.of(3L), recentAfter(2));

        write(5);
        assertEquals(List.of(3L, 4L, 5L), recentAfter(2));
    }

    @Test
    void aNotedFileThatHasVanishedDoesNotCount() throws IOException {
        write(2);
        write(3);
        files.delete(List.of(of(3)), _ -> {});

        assertEquals(List.of(2L), recentAfter(1));
    }

    @Test
    void recordsAlthoughTheNoteCannotBeWritten() throws IOException {
        Files.createFile(directory.resolve("@recent"));
        write(2);

        assertEquals(List.of(2L), recentAfter(1));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2, 3, 4, 50_000, Long.MAX_VALUE})
    void findsTheLastFileFromAnyRevision(long revision) throws IOException {
        assertEquals(Optional.empty(), files.lastNear(revision));
        write(2);
        write(3);

        assertEquals(Optional.of(of(3)), files.lastNear(revision));
    }
}
