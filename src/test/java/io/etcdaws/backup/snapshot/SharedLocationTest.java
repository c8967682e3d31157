package io.etcdaws.backup.snapshot;

import static io.etcdaws.Samples.M0;
import static io.etcdaws.Samples.T0;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.EarlierBackupSearch;
import io.etcdaws.backup.restore.rules.RestoreIntent;
import io.etcdaws.backup.restore.rules.RestoreSelection;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The clusters c1 of the tag {@code main} and e1 of the tag {@code events} share a group and a location. */
class SharedLocationTest {
    private static final ClusterId MAIN = new ClusterId(0xc1);
    private static final ClusterId EVENTS = new ClusterId(0xe1);
    private static final Map<String, String> BOTH_TAGS = Map.of("main", "c1", "events", "e1");

    @TempDir
    Path location;

    /** Only the tags show whose the snapshots of an earlier version are, and only the snapshots show it in a new group. */
    private Map<String, String> tags = BOTH_TAGS;

    private boolean byEarlierVersion;

    private void knownBy(String evidence) {
        byEarlierVersion = evidence.equals("tags");
        tags = byEarlierVersion ? BOTH_TAGS : Map.of();
    }

    @ParameterizedTest
    @ValueSource(strings = {"tags", "snapshots"})
    void neitherAdvisesNorRestoresTheNewerDataOfTheOther(String evidence) throws IOException {
        knownBy(evidence);
        SnapshotId own = save(MAIN, T0, 5);
        save(EVENTS, T0.plusSeconds(60), 900);
        store().writeText("@changes/etcd/e1/" + new ChangeFileName(901, 950, T0.plusSeconds(90), 0, false), "");
        SnapshotRepository main = of("main");
        BackupInventoryBuilder inventory = new BackupInventoryBuilder(new BackupReader(main));

        assertEquals(Optional.empty(), inventory.orphaned(Optional.of(MAIN), Optional.empty(), T0.plusSeconds(100)));
        assertEquals(Optional.of(own.toString()), latest(main));
        assertEquals(List.of(), main.recordedClusters());
        assertTrue(main.group().remark().orElseThrow().endsWith("left alone: e1 (events)"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tags", "snapshots"})
    void aClusterWithoutABackupDoesNotTakeThatOfTheOther(String evidence) throws IOException {
        knownBy(evidence);
        save(EVENTS, T0, 900);
        EarlierBackupSearch search = new EarlierBackupSearch(_ -> store(), Duration.ofMinutes(1));

        assertEquals(Optional.empty(), latest(of("main")));
        assertFalse(of("main").group().exists());
        assertEquals(new Absent<>(), search.read(Samples.SELF, group("main")));
        assertEquals(new Known<>(new EarlierBackup.Own(EVENTS)), search.read(Samples.SELF, group("events")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tags", "snapshots"})
    void neitherPrunesNorAgesTheSnapshotsOfTheOther(String evidence) throws IOException {
        knownBy(evidence);
        for (int hour = 0; hour < 5; hour++) {
            save(EVENTS, T0.plus(Duration.ofHours(hour)), 10 + hour);
        }
        Instant now = T0.plus(Duration.ofDays(60));
        save(MAIN, T0.plus(Duration.ofDays(30)), 5);
        save(MAIN, now, 6);

        assertEquals(2, unneeded(SnapshotRepository.of(store(), "etcd"), now).size(), "without an owner");
        assertEquals(List.of(), unneeded(of("main"), now));
        assertEquals(List.of(), unneeded(of("events"), now));
    }

    @Test
    void aDrillOfOneNeitherCountsForTheOtherNorHidesItsFailure() throws IOException, RestoreDrill.Skipped {
        store().writeText("etcd/" + save(EVENTS, T0, 9) + ".failed", "other keys");
        SnapshotId own = save(MAIN, T0.plusSeconds(60), 5);

        of("main").drillNotes().drill(of("main").find(own).orElseThrow(), (_, _, _) -> "good", seen("main"));

        assertEquals(Optional.of(own), of("main").drillNotes().lastDrilled());
        assertEquals(Optional.empty(), of("events").drillNotes().lastDrilled());
        assertTrue(of("events").drillNotes().failedDrill().orElseThrow().endsWith("other keys"));
    }

    @Test
    void eachMayBeginWithABackupOnce() throws IOException {
        assertTrue(mark("main").write(MAIN, "s3://old/main"));
        assertFalse(mark("events").exists());
        assertTrue(mark("events").write(EVENTS, "s3://old/events"));

        for (String key : BOTH_TAGS.keySet()) {
            assertTrue(mark(key).exists());
            assertFalse(mark(key).write(new ClusterId(0xff), "s3://old/again"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', ''", // The group was created again.
        "c2 replaces c1, e1",
        "c2, e1", // An empty cluster has formed since.
        "c1, c1" // The operator has changed the key, and the old tag is left.
    })
    void findsWhatAnEarlierVersionHasSavedWithACustomKey(String own, String other) throws IOException {
        byEarlierVersion = true;
        SnapshotId saved = save(MAIN, T0, 5);
        tags = own.isEmpty() ? Map.of() : Map.of("main", own, "events", other);

        assertEquals(List.of(saved), of("main").list());
    }

    @ParameterizedTest
    @CsvSource({"c1, e2 replaces e1", "c1 replaces e1, e1", "c1, restoring e2 on i-0000000a replaces e1"})
    void theOtherTagKeepsEachClusterThatItNames(String own, String other) throws IOException {
        byEarlierVersion = true;
        save(EVENTS, T0, 5);
        tags = Map.of("main", own, "events", other);

        assertEquals(List.of(), of("main").list());
    }

    @Test
    void theDataOfThisNodeIsItsOwnBeforeItsTagIsWritten() throws IOException {
        SnapshotId saved = save(MAIN, T0, 5);
        DataDirectory data = DataDirectory.of(Samples.A.id(), MAIN);
        Observation seen = Samples.observation(M0, Samples.SELF, group("renamed"), data, Map.of());

        assertEquals(List.of(saved), SnapshotRepository.of(store(), seen).list());
    }

    @Test
    void anEarlierDescriptionStandsInForADamagedOne() throws IOException {
        knownBy("snapshots");
        SnapshotId own = save(MAIN, T0, 5);
        save(EVENTS, T0.plusSeconds(60), 8);
        Files.writeString(location.resolve("etcd/" + save(EVENTS, T0.plusSeconds(120), 9) + ".json"), "{");

        SnapshotCatalog catalog = of("main").catalog();

        assertEquals(List.of(own), catalog.readable().stream().map(Snapshot::id).toList());
        assertEquals(List.of(), catalog.unreadable());
    }

    private static IOException throttled() {
        return new IOException(
                "HTTP 503", new AwsCallException(AwsCallException.Kind.THROTTLED, "SlowDown", true, null));
    }

    @Test
    void aUrlDoesNotMeanBothClustersIfTheStoreHidesTheKeyOfOne() throws IOException {
        save(MAIN, T0, 5);
        save(EVENTS, T0.plusSeconds(60), 9);
        FaultyStore store = new FaultyStore(location);
        store.open = name -> {
            if (name.contains("/e1/")) {
                throw throttled();
            }
        };

        assertThrows(IOException.class, () -> new GroupBackupLocation(store, "etcd").narrowedTo("main"));
    }

    @Test
    void aStoreThatDoesNotAnswerADrillLeavesNoNoteAgainstTheSnapshot() throws IOException {
        Snapshot snapshot = of("main").find(save(MAIN, T0, 5)).orElseThrow();
        RestoreDrill failing = (_, _, _) -> {
            throw throttled();
        };

        assertThrows(IOException.class, () -> of("main").drillNotes().drill(snapshot, failing, seen("main")));

        assertEquals(Optional.empty(), of("main").drillNotes().failedDrill());
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "file/below"})
    void aFileInThePlaceOfTheLocationIsNoEmptyBackup(String path) throws IOException {
        Files.createFile(location.resolve("file"));
        SnapshotRepository snapshots = SnapshotRepository.of(new DirectoryStore(location.resolve(path)), "etcd");

        IOException failure = assertThrows(IOException.class, snapshots::catalog);

        assertTrue(String.valueOf(failure.getMessage()).endsWith("/file is not a directory"), failure::toString);
    }

    @Test
    void aUrlMeansTheBackupWithTheConfiguredKeyOnlyIfThereAreSeveral() throws IOException, CommandFailedException {
        GroupBackupLocation atUrl = new GroupBackupLocation(store(), "etcd");
        SnapshotId first = save(MAIN, T0, 5);
        assertEquals(List.of(first), atUrl.narrowedTo("third").snapshots().list());

        save(EVENTS, T0.plusSeconds(60), 9);

        assertEquals(List.of(first), atUrl.narrowedTo("main").snapshots().list());
        CommandFailedException refusal = assertThrows(CommandFailedException.class, () -> atUrl.narrowedTo("third"));
        assertTrue(String.valueOf(refusal.getMessage()).endsWith("one of these: events, main"));
    }

    private SnapshotStore store() {
        return new DirectoryStore(location);
    }

    private ScalingGroup group(String key) {
        return new ScalingGroup(
                "etcd", 1, List.of(Samples.instance(1)), GroupRecord.in(tags, key), Map.of(), Set.of(), false);
    }

    private Observation seen(String key) {
        return Samples.observation(M0, Samples.SELF, group(key), DataDirectory.EMPTY, Map.of());
    }

    private SnapshotRepository of(String key) {
        return SnapshotRepository.of(store(), seen(key));
    }

    private BootstrapMarkerFile mark(String key) {
        return new BootstrapMarkerFile(of(key).group());
    }

    private SnapshotId save(ClusterId cluster, Instant at, long revision) throws IOException {
        SnapshotRepository into = byEarlierVersion
                ? SnapshotRepository.of(store(), "etcd")
                : of(cluster.equals(MAIN) ? "main" : "events");
        MemberSnapshot member = new MemberSnapshot(
                cluster,
                Samples.A.id(),
                List.of(Samples.A),
                "3.6.17",
                revision,
                FaultyStore.member(revision, new byte[0]).data());
        return into.writer().saveFrom(() -> member, at, at).orElseThrow().id();
    }

    private static Optional<String> latest(SnapshotRepository snapshots) throws IOException {
        return RestoreSelection.of(
                        RestoreIntent.plainLatest(),
                        new BackupInventoryBuilder(new BackupReader(snapshots)).snapshots(Optional.empty()))
                .best()
                .map(it -> it.name());
    }

    private static List<SnapshotId> unneeded(SnapshotRepository snapshots, Instant now) throws IOException {
        return new BackupPruning(snapshots, Duration.ofDays(1), now).unneededSnapshots();
    }
}
