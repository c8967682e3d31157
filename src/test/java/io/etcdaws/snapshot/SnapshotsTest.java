package io.etcdaws.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.etcd.MemberSnapshot;
import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.PeerUrl;
import io.etcdaws.membership.SnapshotId;
import io.etcdaws.snapshot.Snapshot.SnapshotMember;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotsTest {
    private static final SnapshotId ID =
            new SnapshotId(ClusterId.parseHex("cdf818194e3a8c32"), Instant.parse("2026-12-17T12:30:00.7Z"));

    private static final byte[] CONTENT = new byte[20_480];

    static {
        new Random(1).nextBytes(CONTENT);
    }

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void readsTheNameItWrites() {
        assertEquals("cdf818194e3a8c32/2026-12-17T123000Z", ID.toString());
        assertEquals(Optional.of(ID), SnapshotId.parse(ID.toString()));
    }

    @Test
    void readsNoOtherName() {
        for (String text :
                List.of("", "latest", "cdf818194e3a8c32", "x/" + ID, "0" + ID, ID + "/x", "c/2026-13-17T123000Z")) {
            assertEquals(Optional.empty(), SnapshotId.parse(text), text);
        }
    }

    @Test
    void readsTheDescriptionItWrites() {
        Snapshot snapshot = new Snapshot(
                ID, ID.at(), 42, 20480, "ab", "3.5.16", List.of(new SnapshotMember("i-1", "http://10.0.0.1:2380")));

        assertEquals(snapshot, Snapshot.parse(ID, snapshot.toJson()));
        assertThrows(IllegalArgumentException.class, () -> Snapshot.parse(ID, "{}"));
        assertThrows(IllegalArgumentException.class, () -> Snapshot.parse(ID, "<html>"));
    }

    @Test
    void showsAFileOnlyAfterItIsComplete() throws IOException {
        DirectoryStore store = new DirectoryStore(directory.resolve("new"));

        try (SnapshotStore.Upload upload = store.create("g/a")) {
            upload.write("half".getBytes(UTF_8));
            assertEquals(List.of(), store.list("g/"));
        }
        assertEquals(List.of(), store.list("g/"));
        assertThrows(NoSuchFileException.class, () -> store.open("g/a"));
        write(store, "g/a", "whole");

        assertEquals(List.of("g/a"), store.list("g/"));
        assertEquals("whole", read(store, "g/a"));
    }

    @Test
    void neverReplacesAFile() throws IOException {
        DirectoryStore store = new DirectoryStore(directory);

        assertTrue(write(store, "g/a", "first"));
        assertFalse(write(store, "g/a", "second"));

        assertEquals("first", read(store, "g/a"));
    }

    @Test
    void deletesOnlyThisFile() throws IOException {
        DirectoryStore store = new DirectoryStore(directory);
        write(store, "g/a", "1");
        write(store, "g/b", "2");

        store.delete("g/a");
        store.delete("g/a");

        assertEquals(List.of("g/b"), store.list(""));
    }

    @Test
    void savesWhatAMemberStreams() throws IOException {
        Snapshots snapshots = Snapshots.of(new DirectoryStore(directory), "group/1");

        Snapshot saved =
                snapshots.save(member(streamed(CONTENT)), ID.at(), ID.at()).orElseThrow();

        assertEquals(List.of(ID), snapshots.list());
        assertEquals(Optional.of(saved), snapshots.find(ID));
        assertEquals(CONTENT.length, saved.size());
        try (InputStream data = snapshots.open(saved)) {
            assertArrayEquals(streamed(CONTENT), data.readAllBytes());
        }
        assertEquals(
                List.of(), Snapshots.of(new DirectoryStore(directory), "group").list());
    }

    @Test
    void keepsTheFirstOfTwoSnapshotsWithOneName() throws IOException {
        Snapshots snapshots = Snapshots.of(new DirectoryStore(directory), "group");
        Snapshot first =
                snapshots.save(member(streamed(CONTENT)), ID.at(), ID.at()).orElseThrow();

        assertEquals(Optional.empty(), snapshots.save(member(streamed(new byte[7])), ID.at(), Instant.MAX));

        assertEquals(Optional.of(first), snapshots.find(ID));
    }

    @Test
    void leavesNothingBehindIfTheStreamIsDamagedOrBreaks() throws IOException {
        DirectoryStore store = new DirectoryStore(directory);
        byte[] flipped = streamed(CONTENT);
        flipped[4711] ^= 1;
        for (byte[] data : List.of(flipped, Arrays.copyOf(streamed(CONTENT), 5000), new byte[0])) {
            assertThrows(IOException.class, () -> Snapshots.of(store, "group").save(member(data), ID.at(), ID.at()));
        }
        Path file = directory.resolve("some.db");
        assertThrows(IOException.class, () -> Snapshots.saveFile(member(flipped), file));

        try (Stream<Path> files = Files.walk(directory)) {
            assertEquals(List.of(), files.filter(Files::isRegularFile).toList());
        }
    }

    @Test
    void overwritesNoFile() throws IOException {
        Path file = Files.writeString(directory.resolve("some.db"), "another snapshot");

        assertThrows(FileAlreadyExistsException.class, () -> Snapshots.saveFile(member(streamed(CONTENT)), file));

        assertEquals("another snapshot", Files.readString(file));
    }

    @Test
    void readingADamagedSnapshotFails() throws IOException {
        Snapshots snapshots = Snapshots.of(new DirectoryStore(directory), "group");
        Snapshot saved =
                snapshots.save(member(streamed(CONTENT)), ID.at(), ID.at()).orElseThrow();
        Path file = directory.resolve("group").resolve(ID + ".db.gz");
        byte[] damaged = Files.readAllBytes(file);
        damaged[damaged.length / 2] ^= 1;
        Files.write(file, damaged);

        try (InputStream data = snapshots.open(saved)) {
            assertThrows(IOException.class, data::readAllBytes);
        }
    }

    @Test
    void readingTheFileOfAnotherSnapshotFails() throws IOException {
        Snapshots snapshots = Snapshots.of(new DirectoryStore(directory), "group");
        Instant later = ID.at().plusSeconds(60);
        Snapshot saved =
                snapshots.save(member(streamed(CONTENT)), ID.at(), ID.at()).orElseThrow();
        Snapshot other =
                snapshots.save(member(streamed(new byte[7])), later, later).orElseThrow();
        Path files = directory.resolve("group");
        Files.copy(files.resolve(other.id() + ".db.gz"), files.resolve(ID + ".db.gz"), REPLACE_EXISTING);

        try (InputStream data = snapshots.open(saved)) {
            assertThrows(IOException.class, data::readAllBytes);
        }
        Files.copy(files.resolve(other.id() + ".json"), files.resolve(ID + ".json"), REPLACE_EXISTING);
        assertThrows(IOException.class, () -> snapshots.find(ID));
    }

    @Test
    void deletesWhatAKilledWriterHasLeft() throws IOException {
        DirectoryStore store = new DirectoryStore(directory);
        Path left = Files.createFile(directory.resolve(".unfinished-1"));
        Path written = Files.createFile(directory.resolve(".unfinished-2"));
        Files.setLastModifiedTime(left, FileTime.from(Instant.now().minus(Duration.ofHours(25))));

        write(store, "a", "new");

        assertFalse(Files.exists(left));
        assertTrue(Files.exists(written), "another node may be writing it");
    }

    @Test
    void checksTheSnapshotHoweverItIsRead() throws IOException {
        for (int step : List.of(1, 7, 31, 32, 33, 64, 20_000)) {
            CheckedSnapshot checked =
                    new CheckedSnapshot(new ByteArrayInputStream(streamed(CONTENT)), Optional.empty());
            ByteArrayOutputStream read = new ByteArrayOutputStream();
            byte[] buffer = new byte[step];
            for (int count = checked.read(buffer); count >= 0; count = checked.read(buffer)) {
                read.write(buffer, 0, count);
            }
            assertArrayEquals(streamed(CONTENT), read.toByteArray());
            assertEquals(CONTENT.length, checked.databaseSize());
        }
    }

    @Test
    void deletesOnlyWhatHasExpiredAndOnlyOfItsGroup() throws IOException {
        DirectoryStore store = new DirectoryStore(directory);
        for (String group : List.of("group", "group-2")) {
            for (int day = 0; day < 4; day++) {
                Instant at = ID.at().minus(Duration.ofDays(100L * day));
                Snapshots.of(store, group).save(member(streamed(CONTENT)), at, at);
            }
        }
        write(store, "group/notes.json", "not a snapshot");
        SnapshotId abandoned = new SnapshotId(ID.cluster(), ID.at().minus(Duration.ofHours(25)));
        SnapshotId unfinished = new SnapshotId(ID.cluster(), ID.at().minus(Duration.ofHours(1)));
        write(store, "group/" + abandoned + ".db.gz", "its node ended before it wrote the description");
        write(store, "group/" + unfinished + ".db.gz", "its node may be about to write the description");

        List<SnapshotId> deleted = new ArrayList<>();
        Snapshots.of(store, "group").prune(ID.at(), deleted::add);

        assertEquals(List.of(abandoned, new SnapshotId(ID.cluster(), ID.at().minus(Duration.ofDays(300)))), deleted);
        assertTrue(store.list("").contains("group/" + unfinished + ".db.gz"));
        assertEquals(3, Snapshots.of(store, "group").list().size());
        assertEquals(4, Snapshots.of(store, "group-2").list().size());
        assertTrue(store.list("").contains("group/notes.json"));
    }

    @Test
    void deletesTheOthersIfOneCannotBeDeleted() throws IOException {
        Snapshots snapshots = Snapshots.of(new DirectoryStore(directory), "group");
        List<SnapshotId> saved = new ArrayList<>();
        for (int day = 0; day < 5; day++) {
            Instant at = ID.at().minus(Duration.ofDays(100L * day));
            saved.add(snapshots
                    .save(member(streamed(CONTENT)), at, at)
                    .orElseThrow()
                    .id());
        }
        Path locked = directory.resolve("group").resolve(saved.get(3) + ".db.gz");
        Files.delete(locked);
        Files.createDirectories(locked.resolve("not empty"));
        List<SnapshotId> deleted = new ArrayList<>();

        assertThrows(IOException.class, () -> snapshots.prune(ID.at(), deleted::add));

        assertEquals(List.of(saved.get(4)), deleted);
    }

    private static MemberSnapshot member(byte[] data) {
        Member member =
                new Member(new MemberId(1), "i-1", List.of(PeerUrl.parse("http://10.0.0.1:2380")), List.of(), false);
        return new MemberSnapshot(ID.cluster(), List.of(member), "3.5.16", 42, new ByteArrayInputStream(data));
    }

    /** Appends the hash to the content, as etcd does in a snapshot stream. */
    private static byte[] streamed(byte[] content) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(content);
            byte[] all = Arrays.copyOf(content, content.length + hash.length);
            System.arraycopy(hash, 0, all, content.length, hash.length);
            return all;
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean write(SnapshotStore store, String name, String content) throws IOException {
        try (SnapshotStore.Upload upload = store.create(name)) {
            upload.write(content.getBytes(UTF_8));
            return upload.commit();
        }
    }

    private static String read(SnapshotStore store, String name) throws IOException {
        try (InputStream file = store.open(name)) {
            return new String(file.readAllBytes(), UTF_8);
        }
    }
}
