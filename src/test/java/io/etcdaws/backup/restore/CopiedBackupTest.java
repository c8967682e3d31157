package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.etcd.SnapshotId;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** A restore from a copy of the group's own backup, whose snapshots have the same ids. */
class CopiedBackupTest extends RestoreFixture {
    @Test
    void theCopyIsRestoredAlthoughTheOwnBackupHasLostThatSnapshot() throws Exception {
        SnapshotId id = store("etcd", "c1/2026-01-01T000000Z", 8);
        store("copy", id.toString(), 8);
        Files.delete(directory.resolve("store/etcd/" + id + ".db.gz"));

        restore(directory.resolve("store/copy").toUri().toString(), false);

        assertEquals("restored", inPlace());
    }
}
