package io.etcdaws.backup.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.Samples;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a snapshot leaves in a store that loses files or uploads. */
class SnapshotWriterTest {
    private static final SnapshotId ID = new SnapshotId(Samples.CLUSTER, Samples.T0);
    private static final String DATA = "etcd/" + ID + ".db.gz";

    private final FaultyStore store;
    private final SnapshotRepository snapshots;

    SnapshotWriterTest(@TempDir Path directory) {
        store = new FaultyStore(directory);
        store.clock = () -> Samples.T0;
        snapshots = SnapshotRepository.of(store, "etcd");
    }

    @Test
    void anInterruptedSaveLeavesNoDataBesideTheDescriptionOfOtherData() throws IOException {
        save(1);
        store.delete(DATA);
        store.failOnce(".json", new IOException("503"));

        assertThrows(IOException.class, () -> save(2));

        assertFalse(store.has(DATA));
    }

    @Test
    void keepsTheSnapshotThatAnotherNodeHasSavedUnderTheNameOfLostData() throws IOException {
        store.create = name -> {
            if (name.endsWith(".json")) {
                store.create = _ -> {};
                store.delete(DATA);
                save(1);
            }
        };

        Snapshot own = save(2);

        assertNotEquals(ID, own.id());
        try (InputStream other = snapshots.open(snapshots.find(ID).orElseThrow())) {
            assertEquals(1, other.readAllBytes()[0]);
        }
    }

    @Test
    void aRepeatedUploadIsDatedByThePresentTimeOfTheStore() throws IOException {
        Instant jumped = Samples.T0.plus(Duration.ofDays(30));
        store.clock = () -> jumped;
        store.failOnce(".db.gz", new SnapshotStore.UploadLost(new IOException("NoSuchUpload")));

        assertEquals(jumped, save(1).takenAt());
    }

    /** The only byte of its database is the revision. */
    private Snapshot save(int revision) throws IOException {
        return snapshots
                .writer()
                .saveFrom(() -> FaultyStore.member(revision, new byte[] {(byte) revision}), Samples.T0, Samples.T0)
                .orElseThrow();
    }
}
