package io.etcdaws.backup.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.platform.etcd.MemberSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class OnDemandSnapshotSaverTest {
    @ParameterizedTest
    @CsvSource({"41, 6, 42, 2", "42, 6, 42, 1", "43, 8, 43, 1", "42, 4, 42, 2"})
    void theSnapshotOfAnotherNodeInTheSameSecondCountsOnlyIfItLacksNothing(
            long ofOther, long usersOfOther, long saved, int count, @TempDir Path directory) throws IOException {
        Instant second = Instant.parse("2026-01-01T12:00:00Z");
        FaultyStore store = new FaultyStore(directory);
        store.clock = Stream.iterate(second, time -> time.plusSeconds(1)).iterator()::next;
        SnapshotRepository snapshots = SnapshotRepository.of(store, "etcd");
        snapshots
                .writer()
                .saveFrom(() -> member(ofOther).withUsersVersion(OptionalLong.of(usersOfOther)), second, second);

        Snapshot snapshot =
                OnDemandSnapshotSaver.save(snapshots.writer(), () -> CompletableFuture.completedFuture(member(42)));

        assertEquals(saved, snapshot.revision());
        assertEquals(count, snapshots.list().size());
    }

    @Test
    void repeatsAnUploadThatTheStoreHasLost(@TempDir Path directory) throws IOException {
        FaultyStore store = new FaultyStore(directory);
        store.failOnce(".db.gz", new SnapshotStore.UploadLost(new IOException("NoSuchUpload")));
        SnapshotRepository snapshots = SnapshotRepository.of(store, "etcd");

        Snapshot saved =
                OnDemandSnapshotSaver.save(snapshots.writer(), () -> CompletableFuture.completedFuture(member(42)));

        assertEquals(List.of(saved), snapshots.catalog().readable());
    }

    private static MemberSnapshot member(long revision) {
        return FaultyStore.member(revision, new byte[0]).withUsersVersion(OptionalLong.of(6));
    }
}
