package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.changes.FetchedChangesTest;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseQuota;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a restore chooses, refuses and changes in one run. */
@Tag("thorough")
class RestoreExecutorTest extends RestoreFixture {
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
        assertEquals("old", contentOf(setAside().getFirst()));
        assertFalse(Files.exists(data.resolve("restoring")), "nothing else is left behind");
        assertTrue(fake.tag.matches(FakePorts.RESTORED + " replaces [0-9a-f]+ c1"), fake.tag);
        String command = Files.readString(directory.resolve("restored"));
        assertTrue(command.strip().matches(".* --bump-revision=[0-9]{13,14} --mark-compacted"), command);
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
        assertRefused("\n  etcd-aws snapshot restore " + id, "latest");

        fake.said = "";
        restore(id.toString(), true);
        assertTrue(fake.said.contains("Data to restore: " + id), fake.said);
    }

    @Test
    void latestNamesALaterClusterOfWhichOnlyChangesAreLeft() throws Exception {
        SnapshotId earlier = store("etcd", "c1/2026-01-02T000000Z", 9);
        ChangeFileName later = new ChangeFileName(20, 30, earlier.at().plusSeconds(60), 0, false);
        fake.snapshots.orElseThrow().changesOf(new ClusterId(0xc2)).write(later, file -> file.write(1));
        fake.tag = "forming c2 replaces c1";

        restore("latest", true);

        assertTrue(fake.said.contains("the store has changes of the later cluster c2"), fake.said);
    }

    private void assertRefused(String said, String source) throws IOException {
        CommandFailedException failed = assertThrows(CommandFailedException.class, () -> restore(source, false));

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

        CommandFailedException failed =
                assertThrows(CommandFailedException.class, () -> restore(snapshot.toString(), false));

        assertEquals(ExitCode.TIMED_OUT, failed.exitCode());
        assertTrue(String.valueOf(failed.getMessage()).contains("i-0000000b"), failed::toString);
        assertFalse(Files.exists(data.resolve("member")));

        // Meanwhile another snapshot is refused, and its dry run says so.
        assertThrows(CommandFailedException.class, () -> restore("latest", true));
        assertThrows(CommandFailedException.class, () -> restore("latest", false));
        fake.othersConfirm = true;
        restore(snapshot.toString(), false);

        assertEquals("restored", inPlace());
        assertEquals(1, restored(), "the prepared data was used");
    }

    @Test
    void aNodeThatMayNotTagTheGroupKeepsItsData() throws IOException {
        fake.mayTag = false;

        assertThrows(CommandFailedException.class, () -> restore("latest", false));

        assertEquals("old", inPlace());
    }

    @Test
    void withSnapshotsOnlyATimeMeansTheLastOneBeforeIt() throws Exception {
        SnapshotId before = store("etcd", "c1/2026-01-01T000000Z", 8);
        store("etcd", "c1/2026-01-02T000000Z", 20);
        until = PointInTime.at(before.at().plusSeconds(3600));

        restore("latest", true);
        assertTrue(fake.said.contains("Data to restore: " + before + " (revision 8"), fake.said);
        assertTrue(fake.said.contains("this is the last snapshot before 2026-01-01T01:00:00Z"), fake.said);

        byte[] changes = FetchedChangesTest.content(15, 16);
        fake.snapshots
                .orElseThrow()
                .changesOf(before.cluster())
                .write(
                        new ChangeFileName(15, 16, before.at().plusSeconds(7200), 0, false),
                        file -> file.write(changes));
        assertRefused("cannot prove which revision", "latest");
    }

    @Test
    void aTimeAtWhichALaterClusterMayHaveRecordedNeedsAProof() throws Exception {
        SnapshotId before = store("etcd", "c1/2026-01-01T000000Z", 8);
        fake.snapshots
                .orElseThrow()
                .changesOf(new ClusterId(0xc2))
                .write(new ChangeFileName(20, 30, before.at().plusSeconds(7200), 0, false), file -> file.write(1));
        until = PointInTime.at(before.at().plusSeconds(3600));

        assertRefused("cannot prove which revision", "latest");
    }

    @Test
    void itAlsoNeedsAProofIfTheClockOfThatClustersRecorderWasBehind() throws Exception {
        SnapshotId before = store("etcd", "c1/2026-01-01T000000Z", 8);
        store("etcd", "c2/2026-01-01T020000Z", 19);
        fake.snapshots
                .orElseThrow()
                .changesOf(new ClusterId(0xc2))
                .write(new ChangeFileName(20, 30, before.at().minusSeconds(60), 0, false), file -> file.write(1));
        until = PointInTime.at(before.at().plusSeconds(3600));

        assertRefused("cannot prove which revision", "latest");
    }

    @Test
    void aCancelledRestorePutsTheDataBack() throws IOException {
        fake.othersConfirm = false;
        fake.othersCancel = true;

        CommandFailedException failed = assertThrows(CommandFailedException.class, () -> restore("latest", false));

        assertTrue(String.valueOf(failed.getMessage()).contains("--replace"), failed::toString);
        assertEquals("old", inPlace());
    }

    @Test
    void continuesIfAConfirmingNodeWritesItIntoTheTagAgain() throws Exception {
        fake.overtakenAnswers = 1;

        restore(snapshot.toString(), false);

        assertTrue(fake.said.contains("between this restore and the one on i-0000000b"), fake.said);
        assertEquals("restored", inPlace());
    }

    @Test
    void givesWayToARestoreThatStaysInTheTagAndCanBeFinishedIfTheTagReturns() throws Exception {
        fake.overtakenAnswers = 2;

        CommandFailedException failed =
                assertThrows(CommandFailedException.class, () -> restore(snapshot.toString(), false));

        assertEquals(ExitCode.REFUSED, failed.exitCode());
        assertTrue(String.valueOf(failed.getMessage()).contains("has begun on i-0000000b"), failed::toString);
        assertFalse(Files.exists(data.resolve("member")));

        restore(snapshot.toString(), false);

        assertEquals("restored", inPlace());
        assertEquals(1, restored());
    }

    private String failure(ExitCode code, String source, boolean dryRun) throws IOException {
        CommandFailedException failed = assertThrows(CommandFailedException.class, () -> restore(source, dryRun));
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
        assertTrue(why.endsWith("\n  etcd-aws snapshot restore " + before), why);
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
        SnapshotId before = storeWithChangesUpTo12();
        SnapshotId damaged = store("etcd", cluster + "/" + time, 20);
        Files.writeString(directory.resolve("store/etcd/" + damaged + ".db.gz"), "");

        fake.tag = cluster + " replaces c1";

        String why = refusalOf(source);

        assertTrue(why.contains(before + " and the changes after it (revision 12"), why);
        assertTrue(why.contains("\n  etcd-aws snapshot restore latest --revision 12@c1"), why);
    }

    /** The tag decides which cluster is newer, not the time. A restore raises the revision, so that the two seldom overlap. */
    @ParameterizedTest
    @CsvSource({"c2 replaces c1, 5", "c2 replaces c1, 500", "c1 replaces c2, 5"})
    void theAdviceForAnUnprovenTimeFindsTheDataOfItsCluster(String tag, long ofOther) throws Exception {
        storeReleased("etcd", "c2/2026-01-01T000000Z", ofOther);
        SnapshotId wanted = storeReleased("etcd", "c1/2026-01-02T000000Z", 9);
        fake.tag = tag;
        until = PointInTime.at(Instant.parse("2126-01-01T00:00:00Z"));

        until = advisedIn(refusalOf("latest"));

        // The file has more revisions than its description says, so the restore ends after its choice.
        String next = refusalOf("latest");
        assertTrue(next.startsWith(wanted + " has the changes up to revision 387 already"), next);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSnapshotWithMoreRevisionsThanListedIsAdvisedAsAWhole(boolean byUrl) throws Exception {
        storeReleased("etcd", "c1/2026-01-02T000000Z", 9);
        until = PointInTime.atRevision(9);

        String refusal = refusalOf(byUrl ? "file://" + directory.resolve("store/etcd") : "latest");
        assertTrue(refusal.contains("up to revision 387"), refusal);
        until = PointInTime.LATEST;
        restore(refusal.replaceFirst("(?s).*\n  etcd-aws snapshot restore (\\S+)", "$1"), false);

        assertEquals("restored", inPlace());
    }

    @Test
    void aFileClaimsNoTimeAndAMissingOneMayBeAMistypedLatest() throws Exception {
        try (RestoreExecutor restore = executorOf("file://" + snapshot)) {
            assertTrue(restore.plan().lines().getFirst().endsWith("(revision 7, time unknown)"));
        }
        assertTrue(refusalOf("lastest").contains("write latest"));
    }

    private static PointInTime advisedIn(String refusal) {
        Matcher advice = Pattern.compile("--revision (\\d+)@(\\w+)").matcher(refusal);
        assertTrue(advice.find(), refusal);
        return PointInTime.atRevision(Long.parseLong(advice.group(1)), ClusterId.parseHex(advice.group(2)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRevisionNeverFallsBackToAnotherCluster(boolean byUrl) throws Exception {
        storeLaterClusterWithout(".db.gz");
        until = PointInTime.atRevision(10);

        String why = refusalOf(sourceOf(byUrl));

        assertTrue(why.startsWith("more than one cluster may have had revision 10: c2, c1"), why);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theAdviceKeepsItsClusterWhenTheFilesOfALaterOneArrive(boolean byUrl) throws Exception {
        storeLaterClusterWithout(".db.gz");
        acceptsLoss = !byUrl;
        until = advisedIn(refusalOf(sourceOf(byUrl)));
        assertEquals(" --revision 12@c1", until.asOption());

        store("etcd", "c2/2026-01-03T000000Z", 11);
        acceptsLoss = true;

        // A replay needs a real etcd, so the restore ends after its choice, and offers the snapshot alone.
        String next = refusalOf(sourceOf(byUrl));
        assertTrue(next.contains("Or restore c1/") && !next.contains("c2/"), next);
    }

    @Test
    void aSnapshotWithoutDataIsNeverOffered() throws Exception {
        storeLaterClusterWithout(".db.gz");
        Files.delete(directory.resolve("store/etcd/" + store("etcd", "c2/2026-01-03T000000Z", 11) + ".db.gz"));

        String why = refusalOf("latest");

        assertTrue(why.matches("(?s).*estore c1/.* --revision 12@c1.*"), why);
    }

    @Test
    void aClusterWhoseSnapshotHasLostItsDescriptionAlsoFitsARevision() throws Exception {
        storeLaterClusterWithout(".json");
        until = PointInTime.atRevision(12);

        String why = refusalOf("latest");

        assertTrue(why.matches("(?s)more than one cluster.* --revision 12@c1"), why);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusesARevisionThatALaterClusterHasRecordedBeforeItsFirstSnapshot(boolean byUrl) throws Exception {
        storeWithChangesUpTo12();
        recordChangesUpTo12(store("etcd", "c2/2126-01-02T000000Z", 20).cluster(), Samples.T0.plusSeconds(60));
        fake.tag = "c2 replaces c1";
        acceptsLoss = false;
        until = PointInTime.atRevision(12);

        String why = refusalOf(sourceOf(byUrl));

        assertTrue(why.startsWith("more than one cluster may have had revision 12: c2, c1"), why);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusesARevisionOfAClusterWithoutSnapshots(boolean byUrl) throws Exception {
        storeWithChangesUpTo12();
        until = PointInTime.atRevision(12, ClusterId.parseHex("c2"));

        String why = failure(ExitCode.CONFIGURATION, sourceOf(byUrl), true);

        assertTrue(why.startsWith("cluster c2 has no snapshot"), why);
    }

    private void storeLaterClusterWithout(String file) throws IOException {
        storeWithChangesUpTo12();
        Files.delete(directory.resolve("store/etcd/" + store("etcd", "c2/2026-01-02T000000Z", 10) + file));
        fake.tag = "c2 replaces c1";
    }

    private String sourceOf(boolean byUrl) {
        return byUrl ? directory.resolve("store/etcd").toUri().toString() : "latest";
    }

    private String refusalOf(String source) {
        return String.valueOf(assertThrows(CommandFailedException.class, () -> restore(source, true))
                .getMessage());
    }

    private SnapshotId storeWithChangesUpTo12() throws IOException {
        SnapshotId id = store("etcd", "c1/2001-01-01T000000Z", 8);
        recordChangesUpTo12(id.cluster(), Samples.T0.plusSeconds(12));
        return id;
    }

    private void recordChangesUpTo12(ClusterId cluster, Instant at) throws IOException {
        byte[] changes = FetchedChangesTest.content(9, 12);
        fake.snapshots
                .orElseThrow()
                .changesOf(cluster)
                .write(new ChangeFileName(9, 12, at, 0, false), file -> file.write(changes));
    }

    @Test
    void saysThatAMomentIsInTheFutureOrBeforeAllSnapshots() throws Exception {
        store("etcd", "c1/2026-01-02T000000Z", 9);
        until = PointInTime.at(Instant.parse("2126-01-01T00:00:00Z"));
        String future = failure(ExitCode.REFUSED, "latest", true);
        assertTrue(future.matches("(?s).*is in the future.*--revision 9@c1 .snapshot c1/2026-01-02T000000Z.*"), future);

        until = PointInTime.at(Instant.parse("2026-01-01T00:00:00Z"));
        assertTrue(failure(ExitCode.CONFIGURATION, "latest", true).contains("is known to be that old"));

        until = PointInTime.atRevision(3);
        String why = failure(ExitCode.CONFIGURATION, "latest", true);
        assertTrue(why.endsWith("the oldest is from 2026-01-02T00:00:00Z, and has revision 9 at least"), why);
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
        "/prod/c2/2026-01-01T000000Z, /prod/c2/2026-01-01T000000Z (revision 8",
        "/prod/c2/2026-01-01T000000Z.db.gz, /prod/c2/2026-01-01T000000Z.db.gz (revision 8",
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

        assertTrue(why.endsWith(" --revision 9@c1 --accept-data-loss"), why);
        until = advisedIn(why);
        acceptsLoss = true;
        toolReportsRevision(387);
        restore(group.equals("etcd") ? "latest" : "file://" + directory + "/store/prod", false);
        assertTrue(fake.said.contains("Data to restore: c1/2026-01-02T000000Z"), fake.said);
        assertEquals("restored", inPlace());
    }

    @Test
    void aSuspectSnapshotIsNotChosenAfterItHasLostItsDescription() throws Exception {
        SnapshotId good = store("etcd", "c1/2026-01-01T000000Z", 8);
        Files.delete(directory.resolve("store/etcd/" + store("etcd", "c1/2026-01-02T000000Z", 9) + ".json"));
        Files.writeString(directory.resolve("store/etcd/c1/suspect-2026-01-02T000000Z.txt"), "");

        restore(sourceOf(true), true);

        assertTrue(fake.said.contains("Data to restore: " + good), fake.said);
    }

    @Test
    void aSnapshotWithoutDescriptionIsOfferedWithoutReplaceIfItLeadsFurther() throws IOException {
        store("etcd", "c1/2026-01-01T000000Z", 8);
        Files.delete(directory.resolve("store/etcd/" + store("etcd", "c1/2026-01-02T000000Z", 9) + ".json"));
        acceptsLoss = false;
        replace = true;

        String why = refusalOf("latest");

        assertTrue(why.endsWith("restore latest --revision 9@c1 --accept-data-loss"), why);
    }

    @Test
    void warnsOfASnapshotThatNoSecondMemberHasConfirmed() throws Exception {
        Path description = directory.resolve("store/etcd/" + store("etcd", "c1/2026-01-02T000000Z", 9) + ".json");
        Files.writeString(
                description,
                Files.readString(description).replace("\"size\"", "\"unconfirmed\": \"it was alone\", \"size\""));

        restore("latest", true);

        assertTrue(fake.said.contains("No second member has confirmed the keys of this snapshot"), fake.said);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void warnsOfABackupWithoutRecordedChanges(boolean byUrl) throws Exception {
        store("etcd", "c1/2026-01-01T000000Z", 8);

        restore(sourceOf(byUrl), true);

        assertTrue(fake.said.contains("also copy LOCATION/@changes/GROUP"), fake.said);
    }

    @Test
    void warnsOfADatabaseThatStaysAboveTheQuota() throws Exception {
        fake.quota = Optional.of(new DatabaseQuota(10_000));

        restore(snapshot.toString(), true);

        assertTrue(fake.said.contains("The database was not compacted"), fake.said);
        assertTrue(fake.said.contains("the cluster will refuse writes"), fake.said);
    }

    @Test
    void aFileThatHasChangedSinceAnInterruptionIsNotTakenForTheOldOne() throws Exception {
        fake.othersConfirm = false;
        assertThrows(CommandFailedException.class, () -> restore(snapshot.toString(), false));
        Files.setLastModifiedTime(snapshot, FileTime.from(Instant.now().plusSeconds(5)));
        fake.othersConfirm = true;

        CommandFailedException refused =
                assertThrows(CommandFailedException.class, () -> restore(snapshot.toString(), false));
        assertTrue(String.valueOf(refused.getMessage()).contains("has changed since"), refused::toString);
        replace = true;
        restore(snapshot.toString(), false);

        assertEquals(2, restored());
    }

    @Test
    void aFileThatCannotBeReadIsNamedWithTheReason() throws IOException {
        SnapshotId id = store("etcd", "c1/2026-01-02T000000Z", 9);
        FaultyStore store = new FaultyStore(directory.resolve("store"));
        store.open = name -> {
            if (name.endsWith(".db.gz")) {
                throw new ClosedChannelException();
            }
        };
        fake.snapshots = Optional.of(SnapshotRepository.of(store, "etcd"));

        String why = failure(ExitCode.PEERS_FILE, id.toString(), true);

        assertTrue(why.startsWith("cannot fetch " + id + ": ") && !why.contains("null"), why);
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
        "i-0000000b, no etcd with data answers on i-0000000b. To fix: start it there",
        "i-0000000f, i-0000000f is not an instance of group etcd"
    })
    void onlyAnInstanceOfTheGroupIsToBeStarted(String instance, String said) throws IOException {
        String why = failure(ExitCode.CONFIGURATION, instance, true);

        assertTrue(why.startsWith(said), why);
    }

    @Test
    void theSnapshotOfAnEmptyClusterHasRevision1() throws Exception {
        store("prod", "c2/2026-01-01T000000Z", 1);

        restore("file://" + directory.resolve("store/prod"), true);

        assertTrue(fake.said.contains("of group prod (revision 1, "), fake.said);
    }

    @Test
    void aSnapshotThatLacksTheRevisionOfItsDescriptionIsDamaged() throws Exception {
        SnapshotId id = storeReleased("etcd", "c1/2026-01-01T000000Z", 400);

        String why = refusalOf(id.toString());

        assertTrue(why.contains("it has revision 387, but its description says 400"), why);
    }
}
