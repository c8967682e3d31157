package io.etcdaws.backup.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.restore.BackupCase;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The drill of snapshot 10 has read the catalog before snapshot 20 was saved. The recording begins at revision 21. */
class ChangeReplayDrillTest {
    @TempDir
    Path directory = Path.of("unset");

    private BackupReader backup;
    private Snapshot first;

    private Path laterDescription() {
        return directory.resolve("store/etcd/" + BackupCase.idOf(20) + ".json");
    }

    @BeforeEach
    void beginTheDrill() throws IOException {
        SnapshotRepository files = SnapshotRepository.of(BackupCase.INTACT.create(directory.resolve("store")), "etcd");
        var changes = files.changesOf(BackupCase.idOf(10).cluster());
        changes.visitAfter(0, file -> {
            if (file.last() <= 20) {
                changes.delete(List.of(file), _ -> {});
            }
            return true;
        });
        Files.move(laterDescription(), directory.resolve("later"));
        backup = new BackupReader(files);
        first = backup.find(BackupCase.idOf(10)).orElseThrow();
    }

    private Optional<String> drill() throws Exception {
        ChangeReplayer unused = new ChangeReplayer(
                new EtcdSnapshotTool(Path.of("etcdutl")), (_, _, _, _) -> fail("nothing is replayed"));
        return new ChangeReplayDrill(
                        unused, new BackupInventoryBuilder(backup), new DrillDirectory(directory, false), directory)
                .around(first, directory.resolve("snapshot.db"));
    }

    @Test
    void aRecordingThatBeginsAtASnapshotSavedMeanwhileLacksNoFile() throws Exception {
        Files.move(directory.resolve("later"), laterDescription());

        assertEquals(Optional.empty(), drill());
    }

    @Test
    void withoutThatSnapshotTheFileIsMissing() {
        assertThrows(RestoreDrill.WrongData.class, this::drill);
    }
}
