package io.etcdaws.backup.changes;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class FetchedChangesTest {
    @TempDir
    Path directory = Path.of("unset");

    /** Revision N writes one key, N seconds after T0. */
    public static byte[] content(long first, long last) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ChangeFileWriter writer = new ChangeFileWriter(bytes, Samples.CLUSTER)) {
            for (long revision = first; revision <= last; revision++) {
                writer.beginRevision(revision, Samples.T0.plusSeconds(revision));
                writer.lease(7, OptionalLong.of(60));
                writer.change(new KeyChange(
                        revision, ByteString.fromString("key"), ByteString.fromString("value"), revision % 2, 0));
            }
            writer.hash(new RecordedKeyHash(last, -1, 99));
            writer.end();
        }
        return bytes.toByteArray();
    }

    private ChangeFileDirectory files() {
        return SnapshotRepository.of(new DirectoryStore(directory.resolve("store")), "etcd")
                .changesOf(Samples.CLUSTER);
    }

    private void store(long first, long last, byte[] content) throws IOException {
        files().write(new ChangeFileName(first, last, Samples.T0.plusSeconds(last), 0, false), to -> to.write(content));
    }

    private void store(long first, long last) throws IOException {
        store(first, last, content(first, last));
    }

    private FetchedChanges fetch(PointInTime until) throws IOException {
        return FetchedChanges.from(files(), 1, until, Long.MAX_VALUE, directory);
    }

    private static List<Long> revisionsIn(FetchedChanges changes) throws IOException {
        List<Long> revisions = new ArrayList<>();
        changes.read(changes.after(), new ChangeFileListener() {
            @Override
            public void changed(KeyChange change) {
                revisions.add(change.revision());
            }
        });
        return revisions;
    }

    @Test
    void passesEachRevisionOnceAlthoughTheFilesOfTwoRecordersOverlap() throws IOException {
        store(1, 3);
        store(2, 4);
        store(6, 6);
        store(4, 7);

        assertEquals(List.of(2L, 3L, 4L, 5L, 6L, 7L), revisionsIn(fetch(PointInTime.LATEST)));
        assertEquals(Optional.empty(), fetch(PointInTime.LATEST).stop());
    }

    @Test
    void endsAtTheMomentAndTakesNoLaterHash() throws IOException {
        store(2, 3);
        store(4, 6);
        store(9, 9);

        FetchedChanges changes = fetch(PointInTime.atRevision(5));
        assertEquals(List.of(2L, 3L, 4L, 5L), revisionsIn(changes));
        assertEquals(3, changes.hash().orElseThrow().revision());
        assertEquals(Optional.empty(), changes.stop());
    }

    @Test
    void stopsBeforeADamagedFileUnlessAnotherHasItsChanges() throws IOException {
        byte[] damaged = content(4, 5);
        damaged[damaged.length - 6] ^= 1;
        store(2, 3);
        store(4, 5, damaged);
        store(6, 7);

        assertEquals(List.of(2L, 3L), revisionsIn(fetch(PointInTime.LATEST)));
        assertTrue(fetch(PointInTime.LATEST).stop().orElseThrow().why().contains("is damaged"));

        store(3, 6);
        assertEquals(7, fetch(PointInTime.LATEST).revision());
    }

    @Test
    void tellsAMissingFileFromChangesThatHaveExpired() throws IOException {
        store(6, 7);

        assertTrue(fetch(PointInTime.LATEST).stop().orElseThrow().why().contains("revisions 2 to 5 is missing"));
        assertEquals(
                Optional.empty(),
                FetchedChanges.from(files(), 1, PointInTime.LATEST, 7, directory)
                        .stop());
    }

    @Test
    void ignoresARevisionThatWasIncompleteWhenTheWatchEnded() throws IOException {
        store(2, 3, content(2, 4));

        assertEquals(List.of(2L, 3L), revisionsIn(fetch(PointInTime.LATEST)));
    }

    @Test
    void keepsInMemoryWhatTheDiskHasNoRoomForAndSaysThatItIsFull() throws IOException {
        UploadSpillBuffer bytes = new UploadSpillBuffer(new UploadSpillBuffer.Limits(2, directory, 4, 0));
        ByteArrayOutputStream copy = new ByteArrayOutputStream();

        bytes.write(new byte[] {1, 2, 3});
        bytes.write(new byte[] {4, 5, 6});
        bytes.copyTo(copy);

        assertTrue(bytes.isFull());
        assertArrayEquals(new byte[] {1, 2, 3, 4, 5, 6}, copy.toByteArray());
        bytes.discard();
    }
}
