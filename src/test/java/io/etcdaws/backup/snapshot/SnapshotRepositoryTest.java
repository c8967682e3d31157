package io.etcdaws.backup.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.snapshot.Snapshot.SnapshotMember;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class SnapshotRepositoryTest {
    private static final SnapshotId ID =
            new SnapshotId(ClusterId.parseHex("cdf818194e3a8c32"), Instant.parse("2026-12-17T12:30:00.7Z"));

    private static final byte[] CONTENT = new byte[20_480];

    static {
        new Random(1).nextBytes(CONTENT);
    }

    private final Path directory;
    private final DirectoryStore store;
    private final SnapshotRepository snapshots;

    SnapshotRepositoryTest(@TempDir Path directory) {
        this.directory = directory;
        this.store = new DirectoryStore(directory);
        this.snapshots = SnapshotRepository.of(store, "group");
    }

    @Test
    void refusesAHugeOrDeepDescriptionByName() throws IOException {
        Path file = directory.resolve("group/" + ID + ".json");
        Files.createDirectories(file.resolveSibling(""));
        for (int size : List.of(5000, 300_000)) {
            Files.writeString(file, "[".repeat(size));
            String message = String.valueOf(
                    assertThrows(IOException.class, () -> snapshots.find(ID)).getMessage());
            assertTrue(
                    message.contains(ID + ".json")
                            && message.contains(size == 5000 ? "not valid JSON" : "limit of 256 KiB"),
                    message);
        }
    }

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
        DirectoryStore fresh = new DirectoryStore(directory.resolve("new"));

        try (SnapshotStore.Upload upload = fresh.create("g/a")) {
            upload.write("half".getBytes(UTF_8));
            assertEquals(List.of(), fresh.list("g/"));
        }
        assertEquals(List.of(), fresh.list("g/"));
        assertThrows(NoSuchFileException.class, () -> fresh.open("g/a"));
        write(fresh, "g/a", "whole");

        assertEquals(List.of("g/a"), fresh.list("g/"));
        assertEquals("whole", Files.readString(directory.resolve("new/g/a")));
    }

    @Test
    void deletesOnlyThisFile() throws IOException {
        write(store, "g/a", "1");
        write(store, "g/b", "2");

        store.delete("g/a");
        store.delete("g/a");

        assertEquals(List.of("g/b"), store.list(""));
    }

    @Test
    void savesWhatAMemberStreams() throws IOException {
        SnapshotRepository nested = SnapshotRepository.of(store, "group/1");

        Snapshot saved = save(nested, CONTENT, 0);

        assertEquals(List.of(ID), nested.list());
        assertEquals(Optional.of(saved), nested.find(ID));
        assertEquals(CONTENT.length, saved.size());
        try (InputStream data = nested.open(saved)) {
            assertArrayEquals(streamed(CONTENT), data.readAllBytes());
        }
        assertEquals(List.of(), SnapshotRepository.of(store, "group").list());
    }

    @Test
    void keepsTheFirstOfTwoSnapshotsWithOneName() throws IOException {
        Snapshot first = save(snapshots, CONTENT, 0);

        assertEquals(
                Optional.empty(),
                snapshots.writer().saveFrom(() -> member(streamed(new byte[7])), ID.at(), Instant.now()));

        assertEquals(Optional.of(first), snapshots.find(ID));
    }

    @ParameterizedTest
    @ValueSource(strings = {".json", ".db.gz"})
    void takesAnotherNameIfHalfASnapshotHasIt(String missing) throws IOException {
        save(snapshots, new byte[7], 0);
        store.delete("group/" + ID + missing);

        Snapshot saved = save(snapshots, CONTENT, 0);

        assertEquals(ID.at().plusSeconds(1), saved.id().at());
        assertEquals(saved, snapshots.catalog().readable().getFirst());
        try (InputStream data = snapshots.open(saved)) {
            assertArrayEquals(streamed(CONTENT), data.readAllBytes());
        }
    }

    @Test
    void aSnapshotThatHasLostItsDataDoesNotCountAsABackup() throws IOException {
        save(snapshots, CONTENT, 0);
        assertEquals(List.of(ID), snapshots.unmarked().toList());

        store.delete("group/" + ID + ".db.gz");

        assertEquals(List.of(), snapshots.unmarked().toList());
    }

    @Test
    void namesTheFixOfADirectoryThatItCannotWrite() {
        IOException readOnly = store.explain("write", new FileSystemException("/x", null, "Read-only file system"));
        IOException denied = store.explain("write", new AccessDeniedException("/x"));

        assertTrue(String.valueOf(readOnly.getMessage()).contains("ReadWritePaths=" + directory + " "));
        assertTrue(String.valueOf(denied.getMessage()).contains("has no permission for /x. Make that user the owner"));
    }

    /** This only proves something if the user is not root. */
    @Test
    void anUnreadableLostAndFoundHidesNothing() throws IOException {
        Files.createDirectory(directory.resolve("lost+found"), PosixFilePermissions.asFileAttribute(Set.of()));
        save(snapshots, CONTENT, 0);

        assertEquals(List.of(ID), snapshots.list());
        assertEquals(List.of("group"), groups(store));
    }

    @Test
    void leavesNothingBehindIfTheStreamIsDamagedOrBreaks() throws IOException {
        byte[] flipped = streamed(CONTENT);
        flipped[4711] ^= 1;
        for (byte[] data : List.of(flipped, Arrays.copyOf(streamed(CONTENT), 5000), new byte[0])) {
            assertThrows(IOException.class, () -> snapshots.writer().saveFrom(() -> member(data), ID.at(), ID.at()));
        }
        Path file = directory.resolve("some.db");
        assertThrows(IOException.class, () -> SnapshotWriter.saveFile(member(flipped), file));

        try (Stream<Path> files = Files.walk(directory)) {
            assertEquals(List.of(), files.filter(Files::isRegularFile).toList());
        }
    }

    @Test
    void overwritesNoFile() throws IOException {
        Path file = Files.writeString(directory.resolve("some.db"), "another snapshot");

        assertThrows(FileAlreadyExistsException.class, () -> SnapshotWriter.saveFile(member(streamed(CONTENT)), file));

        assertEquals("another snapshot", Files.readString(file));
    }

    @Test
    void readingADamagedSnapshotFails() throws IOException {
        Snapshot saved = save(snapshots, CONTENT, 0);
        Path file = directory.resolve("group").resolve(ID + ".db.gz");
        byte[] damaged = Files.readAllBytes(file);
        damaged[damaged.length / 2] ^= 1;
        Files.write(file, damaged);

        assertUnreadable(saved);
    }

    @Test
    void callsDataDamagedThatIsCutOffOrMissing() throws IOException {
        Snapshot saved = save(snapshots, CONTENT, 0);
        Path file = directory.resolve("group").resolve(ID + ".db.gz");
        byte[] whole = Files.readAllBytes(file);

        for (int length : List.of(0, 5, whole.length / 2, whole.length - 1)) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertEquals("file://" + file + " is damaged: it is empty or cut off", assertUnreadable(saved));
        }
        Files.writeString(file, "<html>");
        assertTrue(assertUnreadable(saved).endsWith("is corrupt"));
        Files.delete(file);
        assertTrue(assertUnreadable(saved).endsWith(file + " is missing"));
    }

    @Test
    void stopsReadingAtTheRecordedSize() throws IOException {
        Snapshot saved = save(snapshots, CONTENT, 0);
        Snapshot large = save(snapshots, new byte[10_000_000], 1);
        Path files = directory.resolve("group");
        Files.copy(files.resolve(large.id() + ".db.gz"), files.resolve(ID + ".db.gz"), REPLACE_EXISTING);
        ByteArrayOutputStream read = new ByteArrayOutputStream();

        try (InputStream data = snapshots.open(saved)) {
            assertThrows(DamagedSnapshotException.class, () -> data.transferTo(read));
        }

        assertTrue(read.size() <= CONTENT.length + 32);
    }

    @Test
    void namesTheGroupsThatHaveSnapshots() throws IOException {
        save(snapshots, CONTENT, 0);
        save(snapshots, CONTENT, 1);
        save(SnapshotRepository.of(store, "etcd prod/1"), CONTENT, 0);
        write(store, "other/notes.json", "not a snapshot");
        write(store, "100%/" + ID + ".json", "not of etcd-aws");

        assertEquals(List.of("etcd prod/1", "group"), groups(store));
    }

    @Test
    void listsWhatItSavedBehindASymbolicLink() throws IOException {
        Path link =
                Files.createSymbolicLink(directory.resolve("link"), Files.createDirectory(directory.resolve("disk")));
        DirectoryStore linked = new DirectoryStore(link);

        save(SnapshotRepository.of(linked, "group"), CONTENT, 0);

        assertEquals(List.of(ID), SnapshotRepository.of(linked, "group").list());
        assertEquals(List.of("group"), groups(linked));
    }

    @Test
    void readingTheFileOfAnotherSnapshotFails() throws IOException {
        Snapshot saved = save(snapshots, CONTENT, 0);
        Snapshot other = save(snapshots, new byte[7], 1);
        Path files = directory.resolve("group");
        Files.copy(files.resolve(other.id() + ".db.gz"), files.resolve(ID + ".db.gz"), REPLACE_EXISTING);

        assertUnreadable(saved);
        Files.copy(files.resolve(other.id() + ".json"), files.resolve(ID + ".json"), REPLACE_EXISTING);
        assertThrows(IOException.class, () -> snapshots.find(ID));
    }

    @Test
    void deletesWhatAKilledWriterHasLeft() throws IOException {
        Path left = Files.createFile(directory.resolve(".unfinished-1"));
        Path written = Files.createFile(directory.resolve(".unfinished-2"));
        Files.setLastModifiedTime(left, FileTime.from(Instant.now().minus(Duration.ofHours(25))));

        write(store, "a", "new");

        assertFalse(Files.exists(left));
        assertTrue(Files.exists(written), "another node may be writing it");
    }

    /** A link without a target is listed, and then not found, like a file whose writer has just finished. */
    @Test
    void skipsTheUnfinishedFileOfAnotherWriterIfItVanishes() throws IOException {
        Files.createSymbolicLink(directory.resolve(".unfinished-1"), directory.resolve("finished"));
        Path left = Files.createFile(directory.resolve(".unfinished-2"));
        Files.setLastModifiedTime(left, FileTime.from(Instant.now().minus(Duration.ofHours(25))));

        write(store, "a", "new");

        assertEquals(List.of("a"), store.list(""));
        assertFalse(Files.exists(left));
    }

    @Test
    void checksTheSnapshotHoweverItIsRead() throws IOException {
        for (int step : List.of(1, 7, 31, 32, 33, 64, 20_000)) {
            ChecksumVerifyingStream checked =
                    new ChecksumVerifyingStream("it", new ByteArrayInputStream(streamed(CONTENT)), Optional.empty());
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
        for (String group : List.of("group", "group-2")) {
            for (int day = 0; day < 4; day++) {
                save(SnapshotRepository.of(store, group), CONTENT, 100 * day);
            }
        }
        write(store, "group/notes.json", "not a snapshot");
        SnapshotId abandoned = new SnapshotId(ID.cluster(), ID.at().minus(Duration.ofHours(25)));
        SnapshotId unfinished = new SnapshotId(ID.cluster(), ID.at().minus(Duration.ofHours(1)));
        write(store, "group/" + abandoned + ".db.gz", "its node ended before it wrote the description");
        write(store, "group/" + unfinished + ".db.gz", "its node may be about to write the description");

        List<SnapshotId> deleted = new ArrayList<>();
        prune(deleted);

        assertEquals(List.of(abandoned, new SnapshotId(ID.cluster(), ID.at().minus(Duration.ofDays(300)))), deleted);
        assertTrue(store.list("").contains("group/" + unfinished + ".db.gz"));
        assertEquals(3, snapshots.list().size());
        assertEquals(4, SnapshotRepository.of(store, "group-2").list().size());
        assertTrue(store.list("").contains("group/notes.json"));
    }

    @Test
    void ignoresNewFieldsOfItsOwnFormat() throws IOException {
        Snapshot saved = save(snapshots, CONTENT, 0);
        assertEquals(saved, Snapshot.parse(ID, saved.toJson().replace("\"format\": 1", "\"zone\": \"a\"")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            .json    | "format": 1 | "format": 2 | it has format 2, not 1
            .json    | "revision"  | "version"   | it has no field revision
            .json    | "members"   | {{          | it is not valid JSON
            .json    | :2380       | ' 2380'     | 10.0.0.1 2380
            .v2.json | "format": 1 | "format": 2 | its ending is unknown
            """)
    void keepsAndReportsSnapshotsThatItCannotReadAndDoesNotCountThem(String ending, String from, String to, String said)
            throws IOException {
        List<Snapshot> saved = new ArrayList<>();
        for (int day = 0; day < 6; day++) {
            saved.add(save(snapshots, CONTENT, 100 * day));
        }
        for (Snapshot changed : List.of(saved.get(0), saved.get(5))) {
            store.delete("group/" + changed.id() + ".json");
            write(store, "group/" + changed.id() + ending, changed.toJson().replace(from, to));
        }

        assertEquals(saved.subList(1, 5), snapshots.catalog().readable());
        assertEquals(Optional.of(saved.get(1).id()), snapshots.newest(ID.cluster(), ID.at()));
        assertThrows(IOException.class, () -> snapshots.find(ID));

        List<SnapshotId> deleted = new ArrayList<>();
        String message = String.valueOf(
                assertThrows(IOException.class, () -> prune(deleted)).getMessage());
        assertTrue(message.contains(ID + ending + ": ") && message.contains(said), message);
        assertEquals(List.of(saved.get(4).id()), deleted);
        assertEquals(10, store.list("").size());
    }

    @Test
    void keepsTheDataOfAnExpiredSnapshotThatAFileOfALaterVersionMayNeed() throws IOException {
        for (int day = 0; day < 3; day++) {
            save(snapshots, CONTENT, 100 * day);
        }
        SnapshotId expired = save(snapshots, CONTENT, 300).id();
        assertEquals(List.of(expired), new SnapshotDeleter(snapshots).unneeded(snapshots.catalog(), ID.at()));

        write(store, "group/" + expired + ".v2.json", "{}");

        assertEquals(List.of(), new SnapshotDeleter(snapshots).unneeded(snapshots.catalog(), ID.at()));
    }

    @Test
    void deletesTheOthersIfOneCannotBeDeleted() throws IOException {
        List<SnapshotId> saved = new ArrayList<>();
        for (int day = 0; day < 5; day++) {
            saved.add(save(snapshots, CONTENT, 100 * day).id());
        }
        Path locked = directory.resolve("group").resolve(saved.get(3) + ".db.gz");
        Files.delete(locked);
        Files.createDirectories(locked.resolve("not empty"));
        List<SnapshotId> deleted = new ArrayList<>();

        assertThrows(IOException.class, () -> prune(deleted));

        assertEquals(List.of(saved.get(4)), deleted);
    }

    private void prune(List<SnapshotId> deleted) throws IOException {
        new BackupPruning(snapshots, Duration.ofHours(24), ID.at()).delete(deleted::add, _ -> {});
    }

    private static Snapshot save(SnapshotRepository in, byte[] content, int daysAgo) throws IOException {
        Instant at = ID.at().minus(Duration.ofDays(daysAgo));
        return in.writer().saveFrom(() -> member(streamed(content)), at, at).orElseThrow();
    }

    private String assertUnreadable(Snapshot snapshot) {
        return String.valueOf(assertThrows(DamagedSnapshotException.class, () -> {
                    try (InputStream data = snapshots.open(snapshot)) {
                        data.readAllBytes();
                    }
                })
                .getMessage());
    }

    private static MemberSnapshot member(byte[] data) {
        return new MemberSnapshot(
                ID.cluster(), Samples.A.id(), List.of(Samples.A), "3.5.16", 42, new ByteArrayInputStream(data));
    }

    /** Appends the hash to the content, as etcd does in a snapshot stream. */
    private static byte[] streamed(byte[] content) {
        byte[] hash = SnapshotStore.sha256Digest().digest(content);
        return ByteBuffer.allocate(content.length + hash.length)
                .put(content)
                .put(hash)
                .array();
    }

    private static void write(SnapshotStore store, String name, String content) throws IOException {
        try (SnapshotStore.Upload upload = store.create(name)) {
            upload.write(content.getBytes(UTF_8));
            assertTrue(upload.commit());
        }
    }

    private static List<String> groups(SnapshotStore in) throws IOException {
        return GroupBackupLocation.in(in).stream()
                .filter(it -> assertDoesNotThrow(it::exists))
                .map(GroupBackupLocation::name)
                .toList();
    }
}
