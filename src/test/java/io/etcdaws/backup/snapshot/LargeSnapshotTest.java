package io.etcdaws.backup.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.Samples;
import io.etcdaws.backup.store.AgedBucket;
import io.etcdaws.backup.store.MemoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.simulation.etcd.DatabaseImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The snapshot is large enough to be hashed and written in the background. */
@Tag("thorough")
class LargeSnapshotTest {
    private static final int SIZE = 3 << 20;

    @TempDir
    Path directory = Path.of("unset");

    private final byte[] content = new byte[SIZE + 32];

    LargeSnapshotTest() {
        new Random(1).nextBytes(content);
        byte[] head = new DatabaseImage(AgedBucket.keysAt(20), 0).toBytes();
        System.arraycopy(head, 0, content, 0, head.length);
        System.arraycopy(SnapshotStore.sha256Digest().digest(Arrays.copyOf(content, SIZE)), 0, content, SIZE, 32);
    }

    private SnapshotFile unpack(boolean isStored) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(content);
        }
        SnapshotId id = new SnapshotId(Samples.CLUSTER, Samples.T0);
        String name = "etcd/" + id + ".db.gz";
        MemoryStore store = new MemoryStore();
        store.files.put(name, packed.toByteArray());
        Snapshot snapshot = new Snapshot(
                id, id.at(), 20, SIZE, HexFormat.of().formatHex(content, SIZE, content.length), "3.6.7", List.of());
        Path file = directory.resolve("db");
        return isStored
                ? SnapshotFile.copyVerified(
                        name, SnapshotRepository.of(store, "etcd").open(snapshot), file, SIZE)
                : SnapshotFile.unpack(name, store.open(name), file, SIZE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itArrivesWhole(boolean isStored) throws Exception {
        assertEquals(new SnapshotFile(directory.resolve("db"), true, SIZE), unpack(isStored));

        assertArrayEquals(content, Files.readAllBytes(directory.resolve("db")));
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "true, 1000000", "false, 1", "false, 1000000"})
    void oneWrongBitIsFound(boolean isStored, int beforeEnd) {
        content[SIZE - beforeEnd] ^= 1;

        assertThrows(DamagedSnapshotException.class, () -> unpack(isStored));

        assertFalse(Files.exists(directory.resolve("db")));
    }
}
