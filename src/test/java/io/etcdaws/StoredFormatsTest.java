package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.BackupHistories;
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
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.model.tag.RequestedRestoreSource;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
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
    private static final InstanceId FIRST = new InstanceId("i-00000001");
    private static final int CHECKSUM_BYTES = 32;

    @ParameterizedTest
    @EachRelease(rows = "tag")
    void readsEveryPartOfATagAndWritesTheSameText(
            Release release,
            int line,
            String state,
            String cluster,
            @Nullable String on,
            @Nullable String fenced,
            @Nullable String replaced)
            throws IOException {
        String text = clusterTag(release, line);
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
        String text = clusterTag(Release.named("0.3.0"), line);
        String old = "1d8b128c07eb4f51";
        var limit = new ReplaceableRevisionLimit(
                ClusterId.parseHex(old), 2, Optional.ofNullable(newerOn).map(InstanceId::new), Optional.empty());
        var restore = new PendingRestore(
                new InstanceId("i-00000003"), List.of(), false, Optional.of(limit), Optional.empty());
        ClusterTag expected = new ClusterTag("818f7b88da5a214f", List.of(old), true, Optional.of(restore));

        assertEquals(expected, ClusterTag.parse(text));
        assertEquals(text, expected.toString());
    }

    @ParameterizedTest
    @EachRelease(since = "0.4.0", rows = "wanted-data")
    void readsTheWantedDataOfARestoreAndWritesTheSameText(
            Release release, int line, @Nullable Long revision, @Nullable String limit) throws IOException {
        String text = clusterTag(release, line);
        RequestedRestoreSource wanted = revision == null
                ? RequestedRestoreSource.LATEST
                : RequestedRestoreSource.at(ClusterId.parseHex("e352a8fdc4d1ca52"), revision);
        ClusterTag tag = ClusterTag.parse(text);

        assertEquals(Optional.of(wanted), tag.restore().flatMap(PendingRestore::wanted));
        assertEquals(Optional.ofNullable(limit), tag.limit().map(ReplaceableRevisionLimit::toString));
        assertEquals(text, tag.toString());
    }

    @ParameterizedTest
    @EachRelease(since = "0.4.0", rows = "recovery")
    void readsTheRecordOfARecoveryAndWritesTheSameText(
            Release release,
            int line,
            boolean underWay,
            String replaced,
            long revision,
            Instant at,
            Instant completeUntil,
            int unprovenSeconds)
            throws IOException {
        String text = clusterTag(release, line);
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
    @EachRelease(since = "fb450a68", rows = "note")
    void readsTheNoteBesideDataAndWritesTheSameText(Release release, String member, String cluster) throws IOException {
        Path data = release.files().resolve("stored/data");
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
    @ValueSource(strings = "fb450a68")
    @EachRelease(since = "0.3.0")
    void readsTheNoteOfAnEtcdThatHasNotStartedAndWritesTheSameText(Release release) throws IOException {
        String note = note(release.files().resolve("stored/before-first-start"));

        assertEquals(DataDirectory.EMPTY.writtenOn(FIRST), DataOwnerNote.read(note, DataDirectory.EMPTY));
        assertEquals(note, DataOwnerNote.text(FIRST, Optional.empty()) + "\n");
    }

    @Test
    void readsASnapshotWithItsDescriptionAndItsDrill() throws IOException {
        SnapshotRepository snapshots = SnapshotRepository.of(
                new DirectoryStore(Release.named("fb450a68").files().resolve("stored/snapshots")), "etcd-1");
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

        assertEquals(
                new SnapshotCatalog(List.of(expected), List.of(), Map.of(), BackupHistories.NONE), snapshots.catalog());
        assertEquals(Optional.of(expected.id()), snapshots.drillNotes().lastDrilled());
        // Reading to the end checks the data against both checksums.
        try (InputStream data = snapshots.open(expected)) {
            assertEquals(expected.size() + CHECKSUM_BYTES, data.readAllBytes().length);
        }
    }

    @ParameterizedTest
    @EachRelease(since = "0.3.0", rows = "snapshot")
    void readsTheConfirmationAndQuotaOfASnapshotAndWritesTheSameText(
            Release release,
            String directory,
            String time,
            boolean beforeRestore,
            @Nullable String confirmedBy,
            @Nullable String whyNot)
            throws IOException {
        Path store = release.files().resolve("stored").resolve(directory);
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
    @EachRelease(since = "0.7.0", rows = "drill")
    void readsWhenADrillHasEnded(Release release, String snapshot, Instant endedAt) throws IOException {
        var store = new DirectoryStore(release.files().resolve("stored/snapshots"));
        SnapshotRepository snapshots = SnapshotRepository.of(store, "etcd-1");
        SnapshotId id = SnapshotId.parse(snapshot).orElseThrow();

        assertEquals(endedAt, snapshots.drillNotes().drilledAt(id));
    }

    @ParameterizedTest
    @EachRelease(since = "0.5.0")
    void readsTheVersionOfTheUsersInASnapshot(Release release) throws IOException {
        var store = new DirectoryStore(release.files().resolve("stored/snapshots"));

        assertEquals(
                List.of(OptionalLong.of(2)),
                SnapshotRepository.of(store, "etcd-1").catalog().readable().stream()
                        .map(Snapshot::usersVersion)
                        .toList());
    }

    @ParameterizedTest
    @EachRelease(since = "0.5.0")
    void readsOnTheNodeAndInTheStoreThatAMembersDataDiffers(Release release) throws IOException {
        Path stored = release.files().resolve("stored");
        DataDirectory data = new EtcdData(stored.resolve("differing"), EtcdData.Origin.SETTING, Optional.empty())
                .inspect()
                .directory();
        var group = new GroupBackupLocation(new DirectoryStore(stored.resolve("marked")), "etcd-1");

        assertTrue(data.differs());
        assertTrue(new DataDifferenceMarkerFile(group, data.identity().orElseThrow()).exists());
    }

    @ParameterizedTest
    @EachRelease(since = "0.3.0", rows = "begun")
    void readsWhichClusterHasBegunWithABackup(Release release, String cluster) throws IOException {
        var store = new DirectoryStore(release.files().resolve("stored/begun"));
        BootstrapMarkerFile mark = new BootstrapMarkerFile(new GroupBackupLocation(store, "etcd-2"));

        assertTrue(mark.exists());
        // If the mark exists, these calls only compare the cluster.
        assertTrue(mark.write(ClusterId.parseHex(cluster), "s3://other"));
        assertFalse(mark.write(ClusterId.parseHex("e352a8fdc4d1ca52"), "s3://other"));
    }

    @ParameterizedTest
    @EachRelease(since = "0.6.0", rows = "shared")
    void tellsTheFilesOfTwoClustersInOneGroupApart(Release release, String key, String own, String other)
            throws IOException {
        var store = new DirectoryStore(release.files().resolve("stored/shared"));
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
    @EachRelease(since = "0.3.0", rows = "recent-changes")
    void readsTheRecentNamesOfRecordedChanges(Release release, String names) {
        var store = new DirectoryStore(release.files().resolve("stored/snapshots"));

        assertEquals(
                Optional.of(words(names)),
                store.recentAfter("@changes/etcd-1/e352a8fdc4d1ca52/", ChangeFileName.after(3)));
    }

    @ParameterizedTest
    @EachRelease(since = "0.2.0", rows = "pause")
    void readsAPauseWithItsConfirmationAndWritesTheSameText(Release release, Instant from, Instant until, String seenBy)
            throws IOException {
        Map<String, String> tags = tags(release, "paused.txt");
        OperatorPause pause = GroupRecord.in(tags).pause().orElseThrow();

        assertEquals(new OperatorPause(from, until, "root@i-00000001", "moving the disks", words(seenBy)), pause);
        assertTrue(pause.isConfirmedBy(FIRST));
        assertEquals(tags.get(OperatorPause.TAG), pause.tag());
    }

    @ParameterizedTest
    @EachRelease(since = "0.2.0")
    void readsTheEndOfAPauseAndWritesTheSameText(Release release) throws IOException {
        Map<String, String> tags = tags(release, "resumed.txt");
        OperatorPause pause = GroupRecord.in(tags).pause().orElseThrow();

        assertTrue(pause.isResume());
        assertEquals(tags.get(OperatorPause.TAG), pause.tag());
    }

    private static String clusterTag(Release release, int line) throws IOException {
        return Files.readAllLines(release.files().resolve("stored/tags.txt")).get(line - 1);
    }

    private static Map<String, String> tags(Release release, String file) throws IOException {
        return Files.readAllLines(release.files().resolve("stored").resolve(file)).stream()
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
