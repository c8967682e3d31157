package io.etcdaws.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.etcd.MemberSnapshot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImmediateSnapshotTest {
    @ParameterizedTest
    @CsvSource({"41, 42, 2", "42, 42, 1", "43, 43, 1"})
    void theSnapshotOfAnotherNodeInTheSameSecondCountsOnlyIfItLacksNothing(
            long ofOther, long saved, int count, @TempDir Path directory) throws IOException {
        Instant second = Instant.parse("2026-01-01T12:00:00Z");
        Snapshots snapshots = Snapshots.of(new SteppingStore(directory, second), "etcd");
        snapshots.save(member(ofOther), second, second);

        Snapshot snapshot = ImmediateSnapshot.save(snapshots, () -> CompletableFuture.completedFuture(member(42)));

        assertEquals(saved, snapshot.revision());
        assertEquals(count, snapshots.list().size());
    }

    private static MemberSnapshot member(long revision) {
        // The SHA-256 of an empty database.
        byte[] hash = HexFormat.of().parseHex("e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
        return new MemberSnapshot(
                Samples.CLUSTER, List.of(Samples.A), "3.5.16", revision, new ByteArrayInputStream(hash));
    }

    /** A store whose clock advances by a second each time it is read. */
    private static final class SteppingStore implements SnapshotStore {
        private final SnapshotStore files;
        private Instant next;

        SteppingStore(Path directory, Instant first) {
            this.files = new DirectoryStore(directory);
            this.next = first;
        }

        @Override
        public Instant tryToWrite() {
            Instant now = next;
            next = next.plusSeconds(1);
            return now;
        }

        @Override
        public List<String> list(String prefix) throws IOException {
            return files.list(prefix);
        }

        @Override
        public InputStream open(String name) throws IOException {
            return files.open(name);
        }

        @Override
        public Upload create(String name) throws IOException {
            return files.create(name);
        }

        @Override
        public void delete(String name) throws IOException {
            files.delete(name);
        }

        @Override
        public void close() {}
    }
}
