package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.BackupOwnershipRules;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.BootstrapMarkerFile;
import io.etcdaws.backup.snapshot.DataDifferenceMarkerFile;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.Snapshot.SnapshotMember;
import io.etcdaws.backup.snapshot.SnapshotCatalog;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterTag.PendingRestore;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataOwnerNote;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.model.tag.RequestedRestoreSource;
import io.etcdaws.platform.datadir.EtcdData;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the tags, notes and snapshots that released commits wrote. {@code ReleasedPeersFilesTest} has their peers files. */
class StoredFormatsTest {
    private static final Path RELEASED = Path.of("src/test/resources/released");
    private static final Path STORED = RELEASED.resolve("fb450a68/stored");
    private static final InstanceId FIRST = new InstanceId("i-00000001");
    private static final int CHECKSUM_BYTES = 32;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            eee2aa00 | 1 | serving   | e8ac73922f8b1884 |            |            |
            fb450a68 | 1 | serving   | 1e8aba2dfc0e331f |            |            |
            fb450a68 | 2 | replacing | 7f9e2a935381f2d7 | i-00000001 |            | 1e8aba2dfc0e331f
            fb450a68 | 3 | replacing | 7f9e2a935381f2d7 | i-00000001 | i-00000002 | 1e8aba2dfc0e331f
            fb450a68 | 4 | serving   | 7f9e2a935381f2d7 |            |            | 1e8aba2dfc0e331f
            fb450a68 | 5 | restoring | 4bae4954f61211d0 | i-00000001 |            | 7f9e2a935381f2d7 1e8aba2dfc0e331f
            fb450a68 | 6 | restoring | 4bae4954f61211d0 | i-00000001 | i-00000002 | 7f9e2a935381f2d7 1e8aba2dfc0e331f
            fb450a68 | 7 | serving   | 4bae4954f61211d0 |            |            | 7f9e2a935381f2d7 1e8aba2dfc0e331f
            fb450a68 | 8 | forming   | 38aa4a3433e80bc8 |            |            | 4bae4954f61211d0 7f9e2a935381f2d7 1e8aba2dfc0e331f
            e5468a21 | 1 | serving   | 6e9eba22d9bfbb40 |            |            |
            5e8e247d | 1 | serving   | 6e9eba22d9bfbb40 |            |            |
            75dae59c | 1 | serving   | e352a8fdc4d1ca52 |            |            |
            75dae59c | 2 | replacing | 5c8a3dbd729d33e7 | i-00000001 |            | e352a8fdc4d1ca52
            75dae59c | 3 | replacing | 5c8a3dbd729d33e7 | i-00000001 | i-00000002 | e352a8fdc4d1ca52
            75dae59c | 4 | serving   | 5c8a3dbd729d33e7 |            |            | e352a8fdc4d1ca52
            75dae59c | 8 | restoring | 5a36e4a5d7b435f4 | i-00000001 |            | 3f946c3d53ba7e99 5c8a3dbd729d33e7 e352a8fdc4d1ca52
            590dd1c4 | 1 | serving   | e352a8fdc4d1ca52 |            |            |
            590dd1c4 | 6 | serving   | b772f1ef82c7d45  |            |            | 537f38630b629eec e352a8fdc4d1ca52
            67242f7f | 1 | serving   | e352a8fdc4d1ca52 |            |            |
            67242f7f | 4 | serving   | acb6cb47025edfe5 |            |            | e352a8fdc4d1ca52
            67242f7f | 6 | serving   | 9cb04a60683a02ec |            |            | acb6cb47025edfe5 e352a8fdc4d1ca52
            3a0f840b | 1 | serving   | e352a8fdc4d1ca52 |            |            |
            3a0f840b | 4 | serving   | ed98c77ea7fa8c3b |            |            | e352a8fdc4d1ca52
            3a0f840b | 6 | serving   | f570331c89e1fecb |            |            | ed98c77ea7fa8c3b e352a8fdc4d1ca52
            """)
    void readsEveryPartOfATagAndWritesTheSameText(
            String commit,
            int line,
            String state,
            String cluster,
            @Nullable String on,
            @Nullable String fenced,
            @Nullable String replaced)
            throws IOException {
        String text = clusterTag(commit, line);
        List<InstanceId> confirmed = words(fenced).stream().map(InstanceId::new).toList();
        Optional<PendingRestore> restore = Optional.ofNullable(on)
                .map(id -> new PendingRestore(new InstanceId(id), confirmed, state.equals("replacing")));
        ClusterTag expected = new ClusterTag(cluster, words(replaced), !state.equals("serving"), restore);

        assertEquals(expected, ClusterTag.parse(text));
        assertEquals(text, expected.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"data:latest", "data:1d8b128c07eb4f51:56"})
    void writesTheWantedDataOfARestoreAfterThePredecessorAndForgetsItWhenTheClusterServes(String word) {
        ClusterId old = ClusterId.parseHex("1d8b128c07eb4f51");
        RequestedRestoreSource wanted =
                word.endsWith("56") ? RequestedRestoreSource.at(old, 56) : RequestedRestoreSource.LATEST;
        String released = "replacing 818f7b88da5a214f on i-00000003 replaces " + old;
        ClusterTag tag = ClusterTag.parse(released).withWanted(Optional.of(wanted));

        assertEquals(released + " " + word, tag.toString());
        assertEquals(tag, ClusterTag.parse(tag.toString()));
        // Earlier versions pass the word on as if it named a replaced cluster.
        assertEquals(
                tag.served(ClusterId.parseHex(tag.cluster())),
                ClusterTag.parse("818f7b88da5a214f replaces " + old + " " + word));
    }

    @ParameterizedTest
    @CsvSource({"10,", "11, i-00000002"})
    void readsTheLimitOfARestoreAndWritesTheSameText(int line, @Nullable String newerOn) throws IOException {
        String text = clusterTag("75dae59c", line);
        String old = "1d8b128c07eb4f51";
        var limit = new ReplaceableRevisionLimit(
                ClusterId.parseHex(old), 2, Optional.ofNullable(newerOn).map(InstanceId::new));
        var restore = new PendingRestore(
                new InstanceId("i-00000003"), List.of(), false, Optional.of(limit), Optional.empty());
        ClusterTag expected = new ClusterTag("818f7b88da5a214f", List.of(old), true, Optional.of(restore));

        assertEquals(expected, ClusterTag.parse(text));
        assertEquals(text, expected.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "590dd1c4, 2, 5,",
        "590dd1c4, 3, 5,",
        "590dd1c4, 5, 4, 537f38630b629eec@1798784762240004",
        "590dd1c4, 9, , e352a8fdc4d1ca52@45",
        "67242f7f, 2, 5,",
        "67242f7f, 3, 5,",
        "67242f7f, 5, 4, acb6cb47025edfe5@1798855457569004",
        "67242f7f, 8, , 1d8b128c07eb4f51@2",
        "3a0f840b, 2, 1,",
        "3a0f840b, 3, 1,",
        "3a0f840b, 5, 4, ed98c77ea7fa8c3b@1798910723406003",
        "3a0f840b, 8, , 44ce29da9d982d71@2"
    })
    void readsTheWantedDataOfARestoreAndWritesTheSameText(
            String commit, int line, @Nullable Long revision, @Nullable String limit) throws IOException {
        String text = clusterTag(commit, line);
        RequestedRestoreSource wanted = revision == null
                ? RequestedRestoreSource.LATEST
                : RequestedRestoreSource.at(ClusterId.parseHex("e352a8fdc4d1ca52"), revision);
        ClusterTag tag = ClusterTag.parse(text);

        assertEquals(Optional.of(wanted), tag.restore().flatMap(PendingRestore::wanted));
        assertEquals(Optional.ofNullable(limit), tag.limit().map(ReplaceableRevisionLimit::toString));
        assertEquals(text, tag.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            590dd1c4 | 8  | true  | e352a8fdc4d1ca52 | 45 | 2027-01-01T06:31:23Z | 2027-01-01T06:30:43Z | 1
            590dd1c4 | 9  | true  | e352a8fdc4d1ca52 | 45 | 2027-01-01T06:31:23Z | 2027-01-01T06:30:43Z | 1
            590dd1c4 | 10 | false | e352a8fdc4d1ca52 | 45 | 2027-01-01T06:31:23Z | 2027-01-01T06:30:43Z | 1
            67242f7f | 8  | true  | 1d8b128c07eb4f51 | 2  | 2027-01-02T02:10:15Z | 2027-01-02T02:09:55Z | 1
            67242f7f | 9  | false | 1d8b128c07eb4f51 | 2  | 2027-01-02T02:10:15Z | 2027-01-02T02:09:55Z | 1
            3a0f840b | 8  | true  | 44ce29da9d982d71 | 2  | 2027-01-02T17:24:30Z | 2027-01-02T17:23:09Z | 2
            3a0f840b | 9  | false | 44ce29da9d982d71 | 2  | 2027-01-02T17:24:30Z | 2027-01-02T17:23:09Z | 2
            """)
    void readsTheRecordOfARecoveryAndWritesTheSameText(
            String commit,
            int line,
            boolean underWay,
            String replaced,
            long revision,
            Instant at,
            Instant completeUntil,
            int unprovenSeconds)
            throws IOException {
        String text = clusterTag(commit, line);
        var recovery = new AutomaticRecoveryRecord(
                at,
                AutomaticRecoveryRecord.Source.BACKUP,
                revision,
                completeUntil,
                completeUntil.plusSeconds(unprovenSeconds));
        ClusterTag tag = ClusterTag.parse(text);

        assertEquals(Optional.of(recovery), tag.recovery());
        assertEquals(List.of(replaced), tag.replaced());
        assertEquals(underWay, tag.restore().isPresent());
        assertEquals(text, tag.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "fb450a68, 1121dc77de07b2fc, 1e8aba2dfc0e331f",
        "e5468a21, c8e56121b6836f64, 6e9eba22d9bfbb40",
        "5e8e247d, c8e56121b6836f64, 6e9eba22d9bfbb40",
        "75dae59c, ca22bb76fd5e3500, e352a8fdc4d1ca52",
        "590dd1c4, ca22bb76fd5e3500, e352a8fdc4d1ca52",
        "67242f7f, ca22bb76fd5e3500, e352a8fdc4d1ca52",
        "3a0f840b, ca22bb76fd5e3500, e352a8fdc4d1ca52"
    })
    void readsTheNoteBesideDataAndWritesTheSameText(String commit, String member, String cluster) throws IOException {
        Path data = RELEASED.resolve(commit + "/stored/data");
        DataDirectory found = new EtcdData(data, EtcdData.Origin.SETTING, Optional.empty())
                .inspect()
                .directory();

        assertEquals(
                DataDirectory.of(MemberId.parseHex(member), ClusterId.parseHex(cluster))
                        .writtenOn(FIRST),
                found);
        assertEquals(note(data), DataOwnerNote.text(FIRST, found.identity()) + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fb450a68", "75dae59c", "590dd1c4", "67242f7f", "3a0f840b"})
    void readsTheNoteOfAnEtcdThatHasNotStartedAndWritesTheSameText(String commit) throws IOException {
        String note = note(RELEASED.resolve(commit + "/stored/before-first-start"));

        assertEquals(DataDirectory.EMPTY.writtenOn(FIRST), DataOwnerNote.read(note, DataDirectory.EMPTY));
        assertEquals(note, DataOwnerNote.text(FIRST, Optional.empty()) + "\n");
    }

    @Test
    void readsASnapshotWithItsDescriptionAndItsDrill() throws IOException {
        SnapshotRepository snapshots = SnapshotRepository.of(new DirectoryStore(STORED.resolve("snapshots")), "etcd-1");
        Snapshot expected = new Snapshot(
                SnapshotId.parse("1e8aba2dfc0e331f/2026-12-26T055006Z").orElseThrow(),
                Instant.parse("2026-12-26T05:50:06.150612295Z"),
                372,
                86016,
                "d70d460bdd80e5d272713c103d91d32870e9526604778c65f78c95c44e355c92",
                "3.6.17",
                List.of(
                        new SnapshotMember("i-00000001", "http://127.141.1.1:2380"),
                        new SnapshotMember("i-00000002", "http://127.141.1.2:2380")));

        assertEquals(new SnapshotCatalog(List.of(expected), List.of(), Map.of()), snapshots.catalog());
        assertEquals(Optional.of(expected.id()), snapshots.drillNotes().lastDrilled());
        // Reading to the end checks the data against both checksums.
        try (InputStream data = snapshots.open(expected)) {
            assertEquals(expected.size() + CHECKSUM_BYTES, data.readAllBytes().length);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "75dae59c, snapshots, 2026-12-31T000000Z, false, ca22bb76fd5e3500,",
        "75dae59c, other-snapshots, 2026-12-31T100833Z, false, , no other member served",
        "75dae59c, other-snapshots, 2026-12-31T101002Z, true, ca22bb76fd5e3500,",
        "590dd1c4, snapshots, 2027-01-01T000000Z, false, ca22bb76fd5e3500,",
        "590dd1c4, other-snapshots, 2027-01-01T062530Z, false, , no other member served",
        "590dd1c4, other-snapshots, 2027-01-01T062606Z, true, ca22bb76fd5e3500,",
        "67242f7f, snapshots, 2027-01-02T000000Z, false, 2b688658e37b7e49,",
        "67242f7f, other-snapshots, 2027-01-02T020355Z, false, , no other member served",
        "67242f7f, other-snapshots, 2027-01-02T020419Z, true, ca22bb76fd5e3500,",
        "3a0f840b, snapshots, 2027-01-02T172116Z, false, 2b688658e37b7e49,",
        "3a0f840b, other-snapshots, 2027-01-02T172311Z, false, , no other member served",
        "3a0f840b, other-snapshots, 2027-01-02T172527Z, true, ca22bb76fd5e3500,"
    })
    void readsTheConfirmationAndQuotaOfASnapshotAndWritesTheSameText(
            String commit,
            String directory,
            String time,
            boolean beforeRestore,
            @Nullable String confirmedBy,
            @Nullable String whyNot)
            throws IOException {
        Path store = RELEASED.resolve(commit + "/stored").resolve(directory);
        SnapshotId id = SnapshotId.parse("e352a8fdc4d1ca52/" + time).orElseThrow();
        SnapshotRepository snapshots = SnapshotRepository.of(new DirectoryStore(store), "etcd-1");
        Snapshot snapshot = snapshots.find(id).orElseThrow();

        assertEquals(
                Optional.ofNullable(confirmedBy).map(MemberId::parseHex),
                snapshot.provenance().confirmedBy());
        assertEquals(Optional.ofNullable(whyNot), snapshot.provenance().whyUnconfirmed());
        assertEquals(OptionalLong.of(2L << 30), snapshot.quota());
        assertEquals(beforeRestore, snapshot.beforeRestore());
        assertEquals(Files.readString(store.resolve("etcd-1/" + id + ".json")), snapshot.toJson());
        try (InputStream data = snapshots.open(snapshot)) {
            assertEquals(snapshot.size() + CHECKSUM_BYTES, data.readAllBytes().length);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"67242f7f", "3a0f840b"})
    void readsTheVersionOfTheUsersInASnapshot(String commit) throws IOException {
        var store = new DirectoryStore(RELEASED.resolve(commit + "/stored/snapshots"));

        assertEquals(
                List.of(OptionalLong.of(2)),
                SnapshotRepository.of(store, "etcd-1").catalog().readable().stream()
                        .map(Snapshot::usersVersion)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"67242f7f", "3a0f840b"})
    void readsOnTheNodeAndInTheStoreThatAMembersDataDiffers(String commit) throws IOException {
        Path stored = RELEASED.resolve(commit + "/stored");
        DataDirectory data = new EtcdData(stored.resolve("differing"), EtcdData.Origin.SETTING, Optional.empty())
                .inspect()
                .directory();
        var group = new GroupBackupLocation(new DirectoryStore(stored.resolve("marked")), "etcd-1");

        assertTrue(data.differs());
        assertTrue(new DataDifferenceMarkerFile(group, data.identity().orElseThrow()).exists());
    }

    @ParameterizedTest
    @CsvSource({
        "75dae59c, 5a1d057ceaa49198",
        "590dd1c4, f8a96306d92d7052",
        "67242f7f, de71845c5c461dff",
        "3a0f840b, 1e1ea03522cfcd6"
    })
    void readsWhichClusterHasBegunWithABackup(String commit, String cluster) throws IOException {
        var store = new DirectoryStore(RELEASED.resolve(commit + "/stored/begun"));
        BootstrapMarkerFile mark = new BootstrapMarkerFile(new GroupBackupLocation(store, "etcd-2"));

        assertTrue(mark.exists());
        // If the mark exists, these calls only compare the cluster.
        assertTrue(mark.write(ClusterId.parseHex(cluster), "s3://other"));
        assertFalse(mark.write(ClusterId.parseHex("e352a8fdc4d1ca52"), "s3://other"));
    }

    @ParameterizedTest
    @CsvSource({
        "etcd-aws:cluster-id, 1e1ea03522cfcd6, 3b6025a9a15b7c39",
        "etcd-aws:events, 3b6025a9a15b7c39, 1e1ea03522cfcd6"
    })
    void tellsTheFilesOfTwoClustersInOneGroupApart(String key, String own, String other) throws IOException {
        var store = new DirectoryStore(RELEASED.resolve("3a0f840b/stored/shared"));
        GroupBackupLocation group = new GroupBackupLocation(store, "etcd-2").ownedBy(BackupOwnershipRules.withKey(key));
        BootstrapMarkerFile mark = new BootstrapMarkerFile(group);

        assertEquals(
                List.of(ClusterId.parseHex(own)),
                group.snapshots().list().stream()
                        .map(SnapshotId::cluster)
                        .distinct()
                        .toList());
        assertTrue(mark.exists());
        assertTrue(mark.write(ClusterId.parseHex(own), "s3://other"));
        assertFalse(mark.write(ClusterId.parseHex(other), "s3://other"));
    }

    @ParameterizedTest
    @CsvSource({
        "75dae59c, 2026-12-31T100726.870Z, 2026-12-31T100737.125Z",
        "590dd1c4, 2027-01-01T062450.495Z, 2027-01-01T062504.069Z",
        "67242f7f, 2027-01-02T020332.696Z, 2027-01-02T020343.117Z",
        "3a0f840b, 2027-01-02T172130.092Z, 2027-01-02T172142.974Z"
    })
    void readsTheRecentNamesOfRecordedChanges(String commit, String fourthAt, String fifthAt) {
        var store = new DirectoryStore(RELEASED.resolve(commit + "/stored/snapshots"));

        assertEquals(
                Optional.of(List.of(
                        "0000000000000000004_4_" + fourthAt + "_0.changes",
                        "0000000000000000005_5_" + fifthAt + "_0.changes")),
                store.recentAfter("@changes/etcd-1/e352a8fdc4d1ca52/", ChangeFileName.after(3)));
    }

    @ParameterizedTest
    @CsvSource({
        "5e8e247d, 2026-12-28T02:12:48Z, 2026-12-28T04:12:48Z, 00000001",
        "75dae59c, 2026-12-31T10:07:57Z, 2026-12-31T12:07:57Z, 00000001 00000002",
        "590dd1c4, 2027-01-01T06:25:09Z, 2027-01-01T08:25:09Z, 00000002 00000001",
        "67242f7f, 2027-01-02T02:03:48Z, 2027-01-02T04:03:48Z, 00000002 00000001",
        "3a0f840b, 2027-01-02T17:22:00Z, 2027-01-02T19:22:00Z, 00000001 00000002"
    })
    void readsAPauseWithItsConfirmationAndWritesTheSameText(String commit, Instant from, Instant until, String seenBy)
            throws IOException {
        Map<String, String> tags = tags(commit, "paused.txt");
        OperatorPause pause = OperatorPause.in(tags).orElseThrow();

        assertEquals(new OperatorPause(from, until, "root@i-00000001", "moving the disks", words(seenBy)), pause);
        assertTrue(pause.isConfirmedBy(FIRST));
        assertEquals(tags.get(OperatorPause.TAG), pause.tag());
    }

    @ParameterizedTest
    @ValueSource(strings = {"5e8e247d", "75dae59c", "590dd1c4", "67242f7f", "3a0f840b"})
    void readsTheEndOfAPauseAndWritesTheSameText(String commit) throws IOException {
        Map<String, String> tags = tags(commit, "resumed.txt");
        OperatorPause pause = OperatorPause.in(tags).orElseThrow();

        assertTrue(pause.isResume());
        assertEquals(tags.get(OperatorPause.TAG), pause.tag());
    }

    private static String clusterTag(String commit, int line) throws IOException {
        return Files.readAllLines(RELEASED.resolve(commit + "/stored/tags.txt")).get(line - 1);
    }

    private static Map<String, String> tags(String commit, String file) throws IOException {
        return Files.readAllLines(RELEASED.resolve(commit + "/stored").resolve(file)).stream()
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(tag -> tag[0], tag -> tag[1]));
    }

    private static String note(Path directory) throws IOException {
        return Files.readString(directory.resolve("etcd-aws-instance"));
    }

    private static List<String> words(@Nullable String text) {
        return text == null ? List.of() : List.of(text.split(" "));
    }
}
