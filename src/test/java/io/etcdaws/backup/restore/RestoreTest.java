package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.Samples;
import io.etcdaws.backup.changes.FetchedChangesTest;
import io.etcdaws.backup.restore.Restore.Request;
import io.etcdaws.backup.restore.Restore.Target;
import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.restore.Advice;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.model.Policy.Role;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdTool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of a restore, with etcd's tool, AWS and the other nodes replaced. */
class RestoreTest {
    /** Stands for etcdutl: every snapshot is restored as the same cluster. */
    private static final String TOOL = """
            #!/bin/sh
            case "$2 $3" in
              status*)
                if grep -q zeroed "$3"; then printf 'panic: page 9: invalid type\\n\\ttx_check.go:30 +0xf2\\n'; exit 2; fi
                echo '{"hash":1,"revision":7,"totalKey":1,"totalSize":20480}' ;;
              "restore --help") echo "--bump-revision" ;;
              restore*)
                echo "$*" >>"${0%/*}/restored"
                for argument; do case "$argument" in --data-dir=*) target=${argument#*=} ;; esac; done
                mkdir -p "$target/member/wal" "$target/member/snap"
                echo restored >"$target/member/snap/db"
                cp "${0%/*}/log" "$target/member/wal/0000000000000000-0000000000000000.wal" ;;
            esac
            """;

    private static final String RELEASED =
            "src/test/resources/released/fb450a68/stored/snapshots/etcd-1/1e8aba2dfc0e331f/2026-12-26T055006Z";

    /** Even, so that the last answer of {@link FakePorts} before the timeout lists both nodes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(22);

    @TempDir
    Path directory = Path.of("unset");

    private boolean replace;
    private Moment until = Moment.LATEST;
    private String typedTimes = "";

    /** No etcd runs on the other node, which may have data. */
    private boolean acceptsLoss = true;

    private Path data = Path.of("unset");
    private Path snapshot = Path.of("unset");
    private FakePorts fake = new FakePorts(Path.of("unset"));

    @BeforeEach
    void anOldMemberWhoseClusterHasLostItsQuorum() throws IOException {
        Path tool = Files.writeString(directory.resolve("etcdutl"), TOOL);
        Files.setPosixFilePermissions(tool, PosixFilePermissions.fromString("rwx------"));
        Files.write(directory.resolve("log"), Samples.writeAheadLog(0));
        snapshot = Files.copy(
                Path.of(RELEASED + ".db.gz"), directory.resolve("snapshot"), StandardCopyOption.REPLACE_EXISTING);
        data = Files.createTempDirectory(directory, "data");
        Files.createDirectories(data.resolve("member/snap"));
        try (InputStream released = new GZIPInputStream(Files.newInputStream(snapshot))) {
            byte[] withChecksum = released.readAllBytes();
            Files.write(data.resolve("member/snap/db"), Arrays.copyOf(withChecksum, withChecksum.length - 32));
        }
        Files.createDirectories(data.resolve("member/wal"));
        Files.write(data.resolve("member/wal/0000000000000000-0000000000000000.wal"), Samples.writeAheadLog(1));
        fake = new FakePorts(data);
    }

    private void restore(String source, boolean dryRun) throws CommandFailed, IOException {
        Target target = new Target(
                data,
                new EtcdData(data, EtcdData.Origin.SETTING, Optional.empty()),
                Samples.policy(Role.MEMBER, false));
        Request request = new Request(
                source,
                SnapshotLocations.parseArgument(source),
                until,
                Optional.empty(),
                replace,
                acceptsLoss,
                true,
                TIMEOUT,
                typedTimes);
        try (Restore restore = new Restore(fake.ports(), new EtcdTool(directory.resolve("etcdutl")), target, request)) {
            RestorePlan plan = restore.plan();
            if (dryRun) {
                plan.lines().forEach(fake::say);
            } else {
                restore.apply(plan);
            }
        }
    }

    /** Stores a copy of a released snapshot with this name and revision. */
    private SnapshotId store(String group, String name, long revision) throws IOException {
        Path store = directory.resolve("store");
        fake.snapshots = Optional.of(Snapshots.of(new DirectoryStore(store), "etcd"));
        SnapshotId id = SnapshotId.parse(name).orElseThrow();
        JsonObject released = JsonParser.parseString(Files.readString(Path.of(RELEASED + ".json")))
                .getAsJsonObject();
        Snapshot description = new Snapshot(
                id,
                id.at(),
                revision,
                released.get("size").getAsLong(),
                released.get("sha256").getAsString(),
                "3.7.4",
                List.of());
        Files.createDirectories(store.resolve(group + "/" + id.cluster()));
        Files.writeString(store.resolve(group + "/" + id + ".json"), description.toJson());
        Files.copy(Path.of(RELEASED + ".db.gz"), store.resolve(group + "/" + id + ".db.gz"));
        return id;
    }

    private String inPlace() throws IOException {
        return contentOf(data.resolve("member"));
    }

    private static String contentOf(Path member) throws IOException {
        Path database = member.resolve("snap/db");
        return Files.size(database) > 100 ? "old" : Files.readString(database).strip();
    }

    private List<Path> setAside() throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.filter(file -> file.getFileName().toString().startsWith("member.old-"))
                    .toList();
        }
    }

    @Test
    void restoresASnapshotAndKeepsTheOldData() throws Exception {
        restore(snapshot.toString(), false);

        assertEquals("restored", inPlace());
        assertEquals("old", contentOf(setAside().get(0)));
        assertFalse(Files.exists(data.resolve("restoring")), "nothing else is left behind");
        assertTrue(fake.tag.matches(FakePorts.RESTORED + " replaces [0-9a-f]+ c1"), fake.tag);
        String command = Files.readString(directory.resolve("restored"));
        assertTrue(command.strip().matches(".* --bump-revision=[0-9]{16} --mark-compacted"), command);
    }

    @Test
    void overwritesNeitherATagNorANoteThatItCannotRead() throws IOException {
        replace = true;
        fake.tag = "c1 v2";
        assertRefused("tag is \"c1 v2\"", snapshot.toString());
        assertEquals("c1 v2", fake.tag);

        fake.tag = "c1";
        Files.writeString(data.resolve("etcd-aws-instance"), "v2");
        assertRefused("contains \"v2\"", snapshot.toString());
    }

    @Test
    void latestSkipsAnOlderSnapshotThatItCannotReadAndRefusesALaterOne() throws Exception {
        SnapshotId id = store("etcd", "c1/2026-01-02T000000Z", 9);
        Path files = directory.resolve("store/etcd/c1");
        Files.writeString(files.resolve("2026-01-01T000000Z.json"), "damaged");

        restore("latest", true);
        assertTrue(fake.said.contains("Data to restore: " + id), fake.said);
        assertTrue(fake.said.contains("2026-01-01T000000Z.json"), fake.said);

        Files.writeString(files.resolve("2026-01-03T000000Z.json"), "{\"format\": 2}");
        acceptsLoss = false;
        assertRefused("it has format 2", "latest");
        assertRefused("run: etcd-aws snapshot restore " + id, "latest");

        fake.said = "";
        restore(id.toString(), true);
        assertTrue(fake.said.contains("Data to restore: " + id), fake.said);
    }

    @Test
    void latestNamesALaterClusterOfWhichOnlyChangesAreLeft() throws Exception {
        SnapshotId earlier = store("etcd", "c1/2026-01-02T000000Z", 9);
        ChangeFile later = new ChangeFile(20, 30, earlier.at().plusSeconds(60), 0, false);
        fake.snapshots.orElseThrow().changesOf(new ClusterId(0xc2)).write(later, file -> file.write(1));
        fake.tag = "forming c2 replaces c1";

        restore("latest", true);

        assertTrue(fake.said.contains("the store has changes of the later cluster c2"), fake.said);
    }

    private void assertRefused(String said, String source) throws IOException {
        CommandFailed failed = assertThrows(CommandFailed.class, () -> restore(source, false));

        assertEquals(ExitCode.REFUSED, failed.exitCode());
        assertTrue(String.valueOf(failed.getMessage()).contains(said), failed::toString);
        assertEquals("old", inPlace());
    }

    @Test
    void aDryRunChangesNothing() throws Exception {
        restore(snapshot.toString(), true);

        assertEquals("old", inPlace());
        assertEquals("c1", fake.tag);
        assertTrue(fake.said.contains("Data to restore"), fake.said);
        assertTrue(fake.said.contains("the revision of the data on i-0000000b"), fake.said);
    }

    @Test
    void restoresThisNodesOwnDataIfThereIsNoSnapshot() throws Exception {
        restore("latest", false);

        assertTrue(fake.said.contains("Data to restore: this node's own data"), fake.said);
        assertEquals("restored", inPlace());
    }

    @Test
    void theRestoredClusterDoesNotStartBeforeTheOthersHaveConfirmed() throws Exception {
        fake.othersConfirm = false;

        CommandFailed failed = assertThrows(CommandFailed.class, () -> restore(snapshot.toString(), false));

        assertEquals(ExitCode.TIMED_OUT, failed.exitCode());
        assertTrue(String.valueOf(failed.getMessage()).contains("i-0000000b"), failed::toString);
        assertFalse(Files.exists(data.resolve("member")));

        // Meanwhile another snapshot is refused, and its dry run says so.
        assertThrows(CommandFailed.class, () -> restore("latest", true));
        assertThrows(CommandFailed.class, () -> restore("latest", false));
        fake.othersConfirm = true;
        restore(snapshot.toString(), false);

        assertEquals("restored", inPlace());
        assertEquals(1, restored(), "the prepared data was used");
    }

    @Test
    void aNodeThatMayNotTagTheGroupKeepsItsData() throws IOException {
        fake.mayTag = false;

        assertThrows(CommandFailed.class, () -> restore("latest", false));

        assertEquals("old", inPlace());
    }

    @Test
    void beginsAgainIfTheOldDataMayHaveServedSinceItWasInterrupted() throws Exception {
        fake.killedAfterTagging = true;
        assertThrows(FakePorts.Killed.class, () -> restore(snapshot.toString(), false));
        assertEquals("old", inPlace());

        fake.killedAfterTagging = false;
        restore(snapshot.toString(), false);

        assertEquals("restored", inPlace());
        assertEquals(2, restored(), "the data was prepared again");
    }

    @Test
    void anAcceptedLossDoesNotCoverLaterWritesEvenAfterAKill() throws Exception {
        fake.oldRevision = OptionalLong.of(1);
        fake.killedAfterSettingAside = true;
        assertThrows(FakePorts.Killed.class, () -> restore(snapshot.toString(), false));

        CommandFailed refused = assertThrows(CommandFailed.class, () -> restore(snapshot.toString(), false));

        assertTrue(String.valueOf(refused.getMessage()).contains("has accepted writes since then"), refused::toString);
        assertEquals("old", inPlace());
        assertFalse(fake.tag.startsWith("restoring"), fake.tag);
    }

    @Test
    void withSnapshotsOnlyATimeMeansTheLastOneBeforeIt() throws Exception {
        SnapshotId before = store("etcd", "c1/2026-01-01T000000Z", 8);
        store("etcd", "c1/2026-01-02T000000Z", 20);
        until = Moment.at(before.at().plusSeconds(3600));

        restore("latest", true);
        assertTrue(fake.said.contains("Data to restore: " + before + " (revision 8"), fake.said);
        assertTrue(fake.said.contains("this is the last snapshot before 2026-01-01T01:00:00Z"), fake.said);

        byte[] changes = FetchedChangesTest.content(15, 16);
        fake.snapshots
                .orElseThrow()
                .changesOf(before.cluster())
                .write(new ChangeFile(15, 16, before.at().plusSeconds(7200), 0, false), file -> file.write(changes));
        assertRefused("cannot prove which revision", "latest");
    }

    @Test
    void aTimeAtWhichALaterClusterMayHaveRecordedNeedsAProof() throws Exception {
        SnapshotId before = store("etcd", "c1/2026-01-01T000000Z", 8);
        fake.snapshots
                .orElseThrow()
                .changesOf(new ClusterId(0xc2))
                .write(new ChangeFile(20, 30, before.at().plusSeconds(7200), 0, false), file -> file.write(1));
        until = Moment.at(before.at().plusSeconds(3600));

        assertRefused("cannot prove which revision", "latest");
    }

    /** Returns the time that the first run has meant. The same words now mean a later snapshot. */
    private Instant interruptARestoreOfARelativeTime() throws IOException {
        Instant meant = store("etcd", "c1/2026-01-01T000000Z", 8).at().plusSeconds(60);
        SnapshotId mistake = store("etcd", "c1/2026-01-01T000200Z", 9);
        replace = true;
        typedTimes = " --at 65 seconds ago";
        until = Moment.at(meant);
        assertThrows(Throwable.class, () -> restore("latest", false));
        assertTrue(fake.tag.startsWith("replacing "), fake.tag);
        fake.killedAfterTagging = false;
        fake.losesAnswerOfTag = false;
        until = Moment.at(mistake.at().plusSeconds(60));
        return meant;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRepeatedCommandKeepsItsDataAfterAKillOrALostAnswerOfAws(boolean killed) throws Exception {
        fake.killedAfterTagging = killed;
        fake.losesAnswerOfTag = !killed;
        interruptARestoreOfARelativeTime();

        restore("latest", false);

        assertEquals("restored", inPlace());
        assertEquals(1, restored(), "the data of the first run");
    }

    @Test
    void aRelativeTimeDoesNotMoveIfTheTagHasNotArrived() throws Exception {
        fake.losesAnswerOfTag = true;
        Instant meant = interruptARestoreOfARelativeTime();
        fake.tag = "c1";

        Advice advice = assertThrows(AdvisedRefusal.class, () -> restore("latest", false))
                .advice();

        assertEquals(Moment.at(meant), advice.until());
    }

    @Test
    void aStepOfTheClockDoesNotRepeatARestoreWhoseDataIsInPlace() throws Exception {
        replace = true;
        fake.unitRuns = false;
        assertThrows(CommandFailed.class, () -> restore(snapshot.toString(), false));
        fake.unitRuns = true;
        fake.stepClock(Duration.ofHours(1));

        restore(snapshot.toString(), false);

        assertEquals(1, restored());
    }

    @Test
    void aCancelledRestorePutsTheDataBack() throws IOException {
        fake.othersConfirm = false;
        fake.othersCancel = true;

        CommandFailed failed = assertThrows(CommandFailed.class, () -> restore("latest", false));

        assertTrue(String.valueOf(failed.getMessage()).contains("--replace"), failed::toString);
        assertEquals("old", inPlace());
    }

    @Test
    void aRestoreThatAnotherNodeHasCompletedIsNotRepeated() throws Exception {
        restore(snapshot.toString(), false);
        // An interrupted restore leaves these files behind.
        Files.createDirectories(data.resolve("restoring/data"));
        Files.writeString(data.resolve("restoring/request"), snapshot.toString());

        replace = true;
        restore(snapshot.toString(), false);

        assertEquals(1, restored(), "writes since then are kept");
        assertFalse(Files.exists(data.resolve("restoring")));
    }

    @Test
    void daysAfterAnInterruptedRestoreTheSameCommandRestoresAgain() throws Exception {
        restore(snapshot.toString(), false);
        Path left = Files.createDirectories(data.resolve("restoring/data"));
        Files.writeString(data.resolve("restoring/request"), snapshot.toString());
        Files.setLastModifiedTime(left, FileTime.from(Instant.now().minus(Duration.ofDays(2))));
        replace = true;
        fake.said = "";

        restore(snapshot.toString(), true);

        assertTrue(fake.said.startsWith("Data to restore: " + snapshot), fake.said);
    }

    private String failure(ExitCode code, String source, boolean dryRun) throws IOException {
        CommandFailed failed = assertThrows(CommandFailed.class, () -> restore(source, dryRun));
        assertEquals(code, failed.exitCode(), failed::toString);
        assertEquals("old", inPlace());
        assertEquals("c1", fake.tag);
        assertFalse(Files.exists(data.resolve("restoring")));
        return String.valueOf(failed.getMessage());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void dataThatTheInstalledEtcdDoesNotServeChangesNothing(boolean dryRun) throws IOException {
        SnapshotId id = store("etcd", "c1/2026-01-02T000000Z", 9);
        fake.etcdServes = false;

        String why = failure(ExitCode.PEERS_FILE, id.toString(), dryRun);

        assertTrue(why.contains("unsupported version. It is from etcd 3.7.4"), why);
    }

    @Test
    void aSnapshotThatIsCutOffIsCalledDamagedAndTheOneBeforeIsOffered() throws Exception {
        SnapshotId before = store("etcd", "c1/2026-01-01T000000Z", 8);
        Path newest = directory.resolve("store/etcd/" + store("etcd", "c1/2026-01-02T000000Z", 9) + ".db.gz");
        Files.write(newest, Arrays.copyOf(Files.readAllBytes(newest), (int) Files.size(newest) / 2));

        String why = failure(ExitCode.PEERS_FILE, "latest", false);

        assertTrue(why.contains("is damaged: it is empty or cut off"), why);
        assertTrue(why.endsWith("run: etcd-aws snapshot restore " + before), why);
        restore(before.toString(), false);
        assertEquals("restored", inPlace());
    }

    @ParameterizedTest
    @CsvSource({
        "latest, c1, 2126-01-02T000000Z",
        "latest, c2, 2126-01-02T000000Z",
        "latest, c1, 2001-01-02T000000Z",
        "c1/2126-01-02T000000Z, c1, 2126-01-02T000000Z"
    })
    void theOfferAfterADamagedSnapshotIncludesTheChangesOfTheOneBefore(String source, String cluster, String time)
            throws Exception {
        SnapshotId before = store("etcd", "c1/2001-01-01T000000Z", 8);
        byte[] changes = FetchedChangesTest.content(9, 12);
        fake.snapshots
                .orElseThrow()
                .changesOf(before.cluster())
                .write(new ChangeFile(9, 12, Samples.T0.plusSeconds(12), 0, false), file -> file.write(changes));
        SnapshotId damaged = store("etcd", cluster + "/" + time, 20);
        Files.writeString(directory.resolve("store/etcd/" + damaged + ".db.gz"), "");

        fake.tag = cluster + " replaces c1";

        String why = String.valueOf(
                assertThrows(CommandFailed.class, () -> restore(source, true)).getMessage());

        assertTrue(why.contains(before + " and the changes after it (revision 12"), why);
        assertTrue(why.contains("run: etcd-aws snapshot restore latest --revision 12"), why);
    }

    @Test
    void saysThatAMomentIsInTheFutureOrBeforeAllSnapshots() throws Exception {
        store("etcd", "c1/2026-01-02T000000Z", 9);
        until = Moment.at(Instant.parse("2126-01-01T00:00:00Z"));
        String future = failure(ExitCode.REFUSED, "latest", true);
        assertTrue(future.matches(".*is in the future.*--revision 9 .snapshot c1/2026-01-02T000000Z.*"), future);

        until = Moment.at(Instant.parse("2026-01-01T00:00:00Z"));
        assertTrue(failure(ExitCode.CONFIGURATION, "latest", true).contains("is known to be that old"));

        until = Moment.atRevision(3);
        String why = failure(ExitCode.CONFIGURATION, "latest", true);
        assertTrue(why.endsWith("the oldest is from 2026-01-02T00:00:00Z, and has revision 9"), why);
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "member.old-20260101T000000Z"})
    void aDamagedDatabaseOnThisNodeDoesNotBlockAGoodSnapshot(String member) throws Exception {
        SnapshotId id = store("etcd", "c1/2026-01-02T000000Z", 9);
        Files.writeString(
                Files.createDirectories(data.resolve(member + "/snap")).resolve("db"), "zeroed");

        restore("latest", false);

        assertTrue(fake.said.contains("Data to restore: " + id), fake.said);
        assertTrue(fake.said.contains(member + "/snap/db is damaged"), fake.said);
        assertFalse(fake.said.contains("tx_check.go"), fake.said);
        assertEquals("restored", inPlace());
    }

    @Test
    void aSnapshotThatDoesNotFitIsRefusedBeforeItIsRead() throws IOException {
        Path description = directory.resolve("store/etcd/" + store("etcd", "c1/2026-01-02T000000Z", 9) + ".json");
        Files.writeString(
                description, Files.readString(description).replaceFirst("(\"size\": \\d+)", "$1000000000000"));

        String why = failure(ExitCode.PEERS_FILE, "latest", true);

        assertTrue(why.contains("more free space in " + data), why);
    }

    @ParameterizedTest
    @CsvSource({
        "'', c2/2026-01-02T000000Z of group prod",
        "/prod/, c2/2026-01-02T000000Z of group prod",
        "/prod/c2/2026-01-01T000000Z, /prod/c2/2026-01-01T000000Z (revision 7",
        "/prod/c2/2026-01-01T000000Z.db.gz, /prod/c2/2026-01-01T000000Z.db.gz (revision 7",
    })
    void restoresFromTheLocationOfAnotherGroup(String path, String restored) throws Exception {
        store("prod", "c2/2026-01-01T000000Z", 8);
        store("prod", "c2/2026-01-02T000000Z", 9);

        restore("file://" + directory.resolve("store") + path, false);

        assertTrue(
                fake.said.lines().anyMatch(line -> line.startsWith("Data to restore: ") && line.contains(restored)),
                fake.said);
        assertEquals("restored", inPlace());
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "prod"})
    void theNewestSnapshotIsNotSkippedInSilenceIfItsDescriptionIsLost(String group) throws Exception {
        store(group, "c1/2026-01-01T000000Z", 8);
        Path newest = directory.resolve("store/" + group + "/" + store(group, "c1/2026-01-02T000000Z", 9));
        Files.delete(Path.of(newest + ".json"));
        acceptsLoss = false;

        String why = failure(
                ExitCode.REFUSED, group.equals("etcd") ? "latest" : "file://" + directory + "/store/prod", false);

        assertTrue(why.contains("To try its data, run: etcd-aws snapshot restore file://" + newest + ".db.gz"), why);
        restore("file://" + newest + ".db.gz", false);
        assertEquals("restored", inPlace());
    }

    @Test
    void aFileThatHasChangedSinceAnInterruptionIsNotTakenForTheOldOne() throws Exception {
        fake.othersConfirm = false;
        assertThrows(CommandFailed.class, () -> restore(snapshot.toString(), false));
        Files.setLastModifiedTime(snapshot, FileTime.from(Instant.now().plusSeconds(5)));
        fake.othersConfirm = true;

        CommandFailed refused = assertThrows(CommandFailed.class, () -> restore(snapshot.toString(), false));
        assertTrue(String.valueOf(refused.getMessage()).contains("has changed since"), refused::toString);
        replace = true;
        restore(snapshot.toString(), false);

        assertEquals(2, restored());
    }

    @Test
    void aFileThatCannotBeReadIsNamedWithTheReason() throws IOException {
        SnapshotId id = store("etcd", "c1/2026-01-02T000000Z", 9);
        Path file = directory.resolve("store/etcd/" + id + ".db.gz");
        Files.delete(file);
        Files.createDirectory(file);

        String why = failure(ExitCode.PEERS_FILE, id.toString(), true);

        assertTrue(why.startsWith("cannot fetch " + id + ": "), why);
    }

    @Test
    void aLocationWithSeveralGroupsListsThem() throws IOException {
        store("prod", "c2/2026-01-01T000000Z", 8);
        store("test", "c3/2026-01-02T000000Z", 9);
        String location = "file://" + directory.resolve("store");

        String why = failure(ExitCode.CONFIGURATION, location, false);

        assertTrue(why.endsWith(location + "/prod, " + location + "/test"), why);
    }

    @Test
    void aDirectoryThatCannotBeReadBlocksLatestOnlyIfItsClusterMayBeLater() throws Exception {
        SnapshotId id = store("etcd", "c1/2026-01-02T000000Z", 9);
        // Permissions would not stop root, but a path that is too long does.
        Path deep = Path.of(("d".repeat(250) + "/").repeat(10));
        Path inner = Files.createDirectories(directory.resolve("store/etcd/c9").resolve(deep))
                .resolve("inner");
        Files.createDirectories(directory.resolve("inner").resolve(deep));
        Files.move(directory.resolve("inner"), inner);
        try {
            restore("latest", true);
            assertTrue(fake.said.contains("Data to restore: " + id), fake.said);
            assertTrue(
                    fake.said.contains("Skipping the snapshots of cluster c9, because etcd-aws cannot read"),
                    fake.said);
            assertTrue(fake.snapshots.orElseThrow().catalog().problem().isPresent());

            assertRefused("cluster c9 may have the latest snapshot", "file://" + directory + "/store/etcd");
            fake.tag = "c9 replaces c1";
            acceptsLoss = false;
            assertRefused("cluster c9 may have the latest snapshot", "latest");
        } finally {
            Files.move(inner, directory.resolve("inner"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "i-0000000b, no etcd with data answers on i-0000000b. Start it there",
        "i-0000000f, i-0000000f is not an instance of group etcd"
    })
    void onlyAnInstanceOfTheGroupIsToBeStarted(String instance, String said) throws IOException {
        String why = failure(ExitCode.CONFIGURATION, instance, true);

        assertTrue(why.startsWith(said), why);
    }

    @Test
    void ifTheUnitOfEtcdIsStoppedTheTimeoutSaysToStartItAndToRunTheCommandAgain() throws Exception {
        fake.unitRuns = false;

        CommandFailed failed = assertThrows(CommandFailed.class, () -> restore("latest", false));

        assertEquals(ExitCode.TIMED_OUT, failed.exitCode());
        assertTrue(String.valueOf(failed.getMessage()).contains("systemctl start etcd"), failed::toString);
        fake.unitRuns = true;
        restore("latest", false);
        assertTrue(fake.tag.startsWith(FakePorts.RESTORED + " replaces "), fake.tag);
        assertEquals(1, restored());
    }

    /** How often etcd's tool has restored something. */
    private int restored() throws IOException {
        Path commands = directory.resolve("restored");
        return Files.exists(commands) ? Files.readAllLines(commands).size() : 0;
    }

    @Test
    void aRestoreThatIsInterruptedAtAnyStepIsFinishedByTheNext() throws Exception {
        boolean killed = true;
        for (int call = 1; killed; call++) {
            anOldMemberWhoseClusterHasLostItsQuorum();
            replace = false;
            int before = restored();
            fake.callsLeft = call;
            try {
                restore("latest", false);
                killed = false;
                assertTrue(call > 1, "no run was interrupted");
            } catch (FakePorts.Killed e) {
                replace = fake.tag.startsWith(FakePorts.RESTORED);
                restore("latest", false);
            }
            assertEquals("restored", inPlace(), "killed at call " + call);
            assertTrue(fake.tag.startsWith(FakePorts.RESTORED + " replaces "), fake.tag);
            if (replace) {
                assertEquals(1, restored() - before, "writes since then are kept");
            }
        }
    }
}
