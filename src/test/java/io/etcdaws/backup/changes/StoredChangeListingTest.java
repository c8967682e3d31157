package io.etcdaws.backup.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.MemoryStore;
import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StoredChangeListingTest {
    @Test
    void theEndOfALongBackupIsFoundWithOneListing() throws IOException {
        MemoryStore store = new MemoryStore();
        ClusterId cluster = new ClusterId(0xc1);
        Instant at = Instant.parse("2026-01-01T00:00:00Z");
        LongStream.rangeClosed(2, 5_000)
                .forEach(revision -> store.changes(cluster, new ChangeFileName(revision, revision, at, 0, false)));
        SnapshotPosition newest = new SnapshotPosition(store.snapshot(cluster, at, at, 4_900), at, 4_900);

        RestorableRanges restorable = StoredChangeListing.since(newest, SnapshotRepository.of(store, "etcd"))
                .restorable(List.of());

        assertEquals(5_000, restorable.last().orElseThrow().lastRevision());
        assertEquals(1, store.listings);
    }
}
