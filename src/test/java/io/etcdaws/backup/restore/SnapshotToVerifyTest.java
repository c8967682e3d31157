package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which snapshot {@code snapshot verify} tests if the operator names none. */
class SnapshotToVerifyTest {
    @TempDir
    Path store = Path.of("unset");

    private Optional<SnapshotId> toVerify() throws IOException {
        return new BackupInventoryBuilder(new BackupReader(SnapshotRepository.of(new DirectoryStore(store), "etcd")))
                .toVerify(Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "INTACT, 20",
        "NEWEST_LACKS_ITS_DATA, 20",
        "NEWEST_DESCRIPTION_IS_DAMAGED, 20",
        "NEWEST_IS_SUSPECT, 10",
        "SAVED_BEFORE_A_RESTORE_AT_32, 20"
    })
    void takesTheSnapshotThatARestoreMeansEvenIfItIsDamaged(BackupCase backup, long revision) throws IOException {
        backup.create(store);

        assertEquals(Optional.of(BackupCase.idOf(revision)), toVerify());
    }

    @Test
    void takesTheStateBeforeARestoreIfThereIsNoOtherSnapshot() throws IOException {
        BackupCase.SAVED_BEFORE_A_RESTORE_AT_32.create(store);
        Files.delete(store.resolve("etcd/" + BackupCase.idOf(10) + ".json"));
        Files.delete(store.resolve("etcd/" + BackupCase.idOf(20) + ".json"));

        assertEquals(Optional.of(BackupCase.idOf(32)), toVerify());
    }

    @Test
    void failsIfAClusterThatMayBeLaterCannotBeListed() throws IOException {
        BackupCase.INTACT.create(store);
        // Permissions would not stop root, but a path that is too long does.
        Path deep = Path.of(("d".repeat(250) + "/").repeat(10));
        Path outer = store.resolve("inner");
        Path inner =
                Files.createDirectories(store.resolve("etcd/c9").resolve(deep)).resolve("inner");
        Files.createDirectories(outer.resolve(deep));
        Files.move(outer, inner);
        try {
            assertThrows(IOException.class, this::toVerify);
        } finally {
            Files.move(inner, outer);
        }
    }
}
