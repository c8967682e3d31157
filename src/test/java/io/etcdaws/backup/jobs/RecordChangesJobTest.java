package io.etcdaws.backup.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.changes.FetchedChangesTest;
import io.etcdaws.backup.changes.UploadSpillBuffer;
import io.etcdaws.backup.jobs.RecordingCluster.Program;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.FakeChangeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class RecordChangesJobTest {
    private final RecordingCluster cluster;
    private final FakeChangeSource etcd;
    private final Path directory;

    RecordChangesJobTest(@TempDir Path directory) throws IOException {
        cluster = new RecordingCluster(directory);
        etcd = cluster.etcd;
        this.directory = directory;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void failUploads() {
        cluster.store.create = _ -> {
            throw new IOException("the bucket is down");
        };
    }

    private void allowUploads() {
        cluster.store.create = _ -> {};
    }

    private List<Integer> ranksAfter(long revision) throws IOException {
        return cluster.saved().stream()
                .filter(it -> it.last() > revision)
                .map(ChangeFileName::rank)
                .distinct()
                .toList();
    }

    @Test
    void oneNodeSavesAFileInEachIntervalAndNothingWhileTheClusterIsIdle() throws IOException {
        Stream.of("a", "b", "c").forEach(cluster::start);
        cluster.idle(60);
        assertEquals(List.of(), cluster.saved());

        long last = cluster.busy(60);
        cluster.idle(5);
        assertEquals(last, cluster.restorableFrom(1));
        cluster.idle(600);

        assertEquals(13, cluster.saved().size());
        assertEquals(List.of(0), ranksAfter(0));
        assertEquals(List.of(1L), cluster.snapshotRevisions());
    }

    /** The first node dies at different moments of its interval and of the other's steps. */
    @ParameterizedTest
    @CsvSource({"b, 0", "b, 1900", "b, 2100", "b, 4400", "b, 5600", "b, 8100", "c, 0", "c, 600", "c, 2100", "c, 5600"})
    void anotherNodeSavesEachChangeWithin15Seconds(String other, long millis) throws IOException {
        Program first = cluster.start("a");
        cluster.start(other);
        cluster.run(Duration.ofSeconds(20).plusMillis(millis), 1);
        first.kill();
        long lost = cluster.restorableFrom(1) + 1;
        Duration age = Duration.ofMillis(100 * (etcd.write(0) - lost + 1));

        cluster.run(Duration.ofSeconds(15).minus(age), 1);

        assertTrue(cluster.restorableFrom(1) >= lost, cluster.saved()::toString);
    }

    /** The stand-in saves each file just before the first node saves the same changes. */
    @Test
    void onlyOneNodeStandsInAndItYieldsWhenTheFirstIsBack() throws IOException {
        Program first = cluster.start("a");
        Program second = cluster.start("b");
        cluster.start("c");
        cluster.busy(20);
        first.stop();
        long takenOver = cluster.busy(30);
        cluster.busy(30);
        assertEquals(List.of(1), ranksAfter(takenOver));

        cluster.start("a");
        long back = cluster.busy(15);
        long last = cluster.busy(30);
        cluster.idle(5);

        assertFalse(second.state.recordsHere());
        assertEquals(List.of(0), ranksAfter(back));
        assertEquals(last, cluster.restorableFrom(1));
    }

    @Test
    void aNodeWhoseDataDiffersLeavesTheRecordingToTheNext() throws IOException {
        Program first = cluster.start("a");
        cluster.start("b");
        long good = cluster.busy(20);

        first.agreement = new OwnDataAgreement(
                OwnDataAgreement.Verdict.DIFFERS, first.seen.identity(), Optional.empty(), List.of());
        long last = cluster.busy(30);
        cluster.idle(5);

        assertEquals(List.of(1), ranksAfter(good));
        assertEquals(last, cluster.restorableFrom(1));
        long newest = Collections.max(cluster.snapshotRevisions());
        assertEquals(1, cluster.files.suspectBetween(1, last).size());
        assertEquals(List.of(), cluster.files.suspectBetween(newest, last), "the next one saves a snapshot");
    }

    @Test
    void aNodeWhoseDataDiffersMarksWhatItSavedSinceItLastAgreedAlsoIfTheStoreFailsAtFirst() throws IOException {
        Program first = cluster.start("a");
        Program second = cluster.start("b");
        long agreed = cluster.busy(20);
        cluster.idle(6);
        Optional<MonotonicTime> agreedAt = Optional.of(cluster.clock.now());
        long last = cluster.busy(20);
        cluster.idle(6);

        failUploads();
        first.agreement =
                new OwnDataAgreement(OwnDataAgreement.Verdict.DIFFERS, first.seen.identity(), agreedAt, List.of());
        second.agreement = new OwnDataAgreement(
                OwnDataAgreement.Verdict.DIFFERS, second.seen.identity(), Optional.empty(), List.of());
        cluster.idle(6);
        allowUploads();
        cluster.busy(20);

        assertEquals(
                List.of(List.of(agreed + 1, last)),
                cluster.files.suspectBetween(0, Long.MAX_VALUE).stream()
                        .map(it -> List.of(it.first(), it.last()))
                        .toList());
        assertEquals(List.of(), cluster.files.suspectBetween(0, agreed));
        assertEquals(List.of(), cluster.files.suspectBetween(last, Long.MAX_VALUE));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void saysHowFarItIsBehindWhileTheStoreFailsAndLosesNothing(int interval) throws IOException {
        cluster.interval = Duration.ofSeconds(interval);
        Program program = cluster.start("a");
        cluster.busy(10);
        cluster.idle(10);

        failUploads();
        long last = cluster.busy(120);
        assertEquals("the bucket is down", program.state.failure().orElseThrow().reason());
        assertTrue(program.state.behind().toSeconds() > 110, program.state::toString);
        assertEquals(List.of(Finding.Kind.JOB_FAILED), program.jobs.kinds());

        etcd.compact();
        allowUploads();
        cluster.idle(6);
        assertEquals(List.of(), program.jobs.kinds());

        assertEquals(last, cluster.restorableFrom(1));
        assertEquals(Optional.empty(), program.state.failure());
        assertEquals(Duration.ZERO, program.state.behind());
    }

    @Test
    void readsFromEtcdAgainWhatDidNotFitWhileTheStoreFailed() throws IOException {
        cluster.limits = new UploadSpillBuffer.Limits(100_000, cluster.limits.directory(), 0, 0);
        cluster.start("a");
        cluster.busy(10);

        failUploads();
        cluster.run(Duration.ofSeconds(20), 150);
        allowUploads();
        cluster.idle(20);

        assertTrue(etcd.watchesBegun() > 1, "the first watch has ended");
        assertEquals(etcd.write(0), cluster.restorableFrom(1));
    }

    @Test
    void recordsAGapIfEtcdHasCompactedWhatDidNotFitAndEndsItWithASnapshot() throws IOException {
        cluster.limits = new UploadSpillBuffer.Limits(100_000, cluster.limits.directory(), 0, 0);
        cluster.start("a");
        failUploads();
        cluster.run(Duration.ofSeconds(20), 150);
        etcd.compact();
        long compacted = etcd.write(0);

        allowUploads();
        cluster.idle(20);
        long last = cluster.busy(1);
        cluster.idle(5);

        ChangeFileName gap = cluster.files.lastAfter(0, ChangeFileName::gap).orElseThrow();
        assertEquals(List.of(cluster.restorableFrom(1) + 1, compacted), List.of(gap.first(), gap.last()));
        assertEquals(List.of(1L, compacted), cluster.snapshotRevisions());
        assertEquals(last, cluster.restorableFrom(compacted));
    }

    @Test
    void savesASnapshotInsteadOfCatchingUpALongWay() throws IOException {
        long far = etcd.write(100_001);

        cluster.start("a");
        cluster.idle(5);

        assertEquals(
                "reading that many would slow etcd down",
                cluster.files.reasonOf(cluster.saved().getFirst()));
        assertEquals(List.of(1L, far), cluster.snapshotRevisions());
    }

    @ParameterizedTest
    @CsvSource({"200, false", "300, true"})
    void doesNotCatchUpWithFewRevisionsByWhichTheDatabaseHasGrownMuch(long megabytes, boolean gap) throws IOException {
        long last = etcd.write(300);
        etcd.bytesInUse = megabytes << 20;
        cluster.start("a");
        cluster.idle(5);

        assertEquals(gap, cluster.saved().getFirst().gap());
        assertRestorable(last);
    }

    @Test
    @Tag("slow")
    void givesUpCatchingUpOnceItHasReadTooManyBytes() throws IOException {
        etcd.paddingBytes = 4096;
        long far = etcd.write(70_000);
        cluster.start("a");
        cluster.idle(10);

        assertEquals(
                far,
                cluster.files.lastAfter(0, ChangeFileName::gap).orElseThrow().last());
        assertEquals(List.of(1L, far), cluster.snapshotRevisions());
    }

    @Test
    void theNextRecorderCountsTheBytesThatWereSavedBeforeIt() throws IOException {
        Program first = cluster.start("a");
        cluster.busy(10);
        first.stop();
        etcd.bytesInUse = 300 << 20;
        cluster.start("a");
        long last = cluster.busy(10);
        cluster.idle(5);

        assertEquals(2, cluster.snapshotRevisions().size());
        assertEquals(last, cluster.restorableFrom(1));
    }

    @Test
    void savesASnapshotIfEtcdDoesNotAnswerAboutALease() throws IOException {
        etcd.lease = 7;
        etcd.timeToLive = () -> {
            throw new EtcdException(EtcdException.Kind.TIMED_OUT, "no leader");
        };
        cluster.start("a");
        long last = etcd.write(1);
        cluster.idle(120);

        assertEquals(List.of(1L, last), cluster.snapshotRevisions());
    }

    @ParameterizedTest
    @CsvSource({"2000, false", "150000, true"})
    void aSnapshotClosesTheDistanceOfAWatchThatIsTooSlow(int revisions, boolean leavesGap) throws IOException {
        etcd.revisionsPerAnswer = 1;
        cluster.start("a");
        cluster.idle(1);
        etcd.allowBytes(0);
        long last = etcd.write(revisions);

        for (int second = 1; second <= 45; second++) {
            etcd.allowBytes(200);
            cluster.idle(1);
            assertTrue(second > 30 || cluster.snapshotRevisions().size() == 1);
        }

        assertEquals(last, cluster.snapshotRevisions().getLast());
        assertEquals(
                leavesGap,
                cluster.snapshots
                        .changesOf(Samples.CLUSTER)
                        .lastAfter(0, ChangeFileName::gap)
                        .isPresent());
    }

    @Test
    void savesOneSnapshotWhenAReplayWouldBeSlowAndGoesOnRecording() throws IOException {
        cluster.start("a");
        cluster.idle(1);
        etcd.write(250_000);
        cluster.idle(10);
        assertEquals(List.of(1L), cluster.snapshotRevisions());

        long tooMany = etcd.write(1);
        cluster.idle(10);
        long last = cluster.busy(120);
        cluster.idle(5);

        assertEquals(List.of(1L, tooMany), cluster.snapshotRevisions());
        assertEquals(last, cluster.restorableFrom(1));
    }

    @Test
    void savesASnapshotForEachChangeOfUsersUntilThirtyAreUsedUp() throws IOException {
        cluster.start("a");
        cluster.idle(1);
        for (int changes = 1; changes <= 40; changes++) {
            etcd.usersVersion++;
            cluster.idle(10);
            if (changes <= 30) {
                assertEquals(1 + changes, cluster.snapshotRevisions().size());
            }
        }
        int saved = cluster.snapshotRevisions().size();
        assertTrue(saved < 40, saved + " snapshots");

        cluster.idle(600);
        assertEquals(saved + 1, cluster.snapshotRevisions().size());
    }

    @Test
    void theNextRecorderSavesTheSnapshotForUsersThatChangedMeanwhile() throws IOException {
        Program first = cluster.start("a");
        cluster.start("b");
        cluster.busy(10);
        first.kill();

        etcd.usersVersion++;
        cluster.busy(30);

        assertEquals(2, cluster.snapshotRevisions().size());
    }

    @Test
    void savesASnapshotForUsersThatChangedBeforeItsFirstLookAndNoneAfterARestart() throws IOException {
        etcd.usersVersion = 8;
        Program first = cluster.start("a");
        cluster.idle(5);
        assertEquals(2, cluster.snapshotRevisions().size());

        first.stop();
        cluster.start("a");
        cluster.idle(70);
        assertEquals(2, cluster.snapshotRevisions().size());
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "8, 3"})
    void aSnapshotOfAnEarlierReleaseIsEnoughOnlyIfThereWereNeverAnyUsers(long usersVersion, int snapshots)
            throws IOException {
        etcd.usersVersion = usersVersion;
        cluster.snapshots
                .writer()
                .saveFrom(() -> FaultyStore.member(1, new byte[0]), cluster.clock.instant(), cluster.clock.instant());

        cluster.start("a");
        cluster.idle(70);

        assertEquals(snapshots, cluster.snapshotRevisions().size());
    }

    @Test
    void aGapDoesNotWaitForThePauseBetweenExtraSnapshots() throws IOException {
        cluster.snapshotInterval = Duration.ofDays(1);
        etcd.usersVersion = 8;
        cluster.start("a");
        cluster.idle(5);
        etcd.stallWatches();
        long last = etcd.write(10);
        etcd.compact();

        cluster.idle(30);

        assertEquals(List.of(1L, 1L, last), cluster.snapshotRevisions());
    }

    @Test
    void anExtraSnapshotDoesNotReadTheDatabaseWhileTheStoreIsDownAndFollowsSoonAfter() throws IOException {
        cluster.store.tryToWrite = _ -> {
            throw new IOException("503");
        };
        long far = etcd.write(100_001);
        etcd.snapshotsBegun = 0;
        cluster.start("a");
        cluster.idle(130);
        assertEquals(0, etcd.snapshotsBegun);

        cluster.store.tryToWrite = _ -> {};
        cluster.idle(8);

        assertEquals(List.of(1L, far), cluster.snapshotRevisions());
    }

    @Test
    void asksForARoundOnlyWhileItsMemberServesAndNoRoundHasSeenThat() {
        Program program = cluster.start("a");
        cluster.idle(20);
        etcd.isCutOff = true;
        program.seen = Scene.of("a").nodes("a not-serving").observation();
        cluster.idle(20);
        assertEquals(0, program.roundsWanted);

        etcd.isCutOff = false;
        cluster.idle(3);
        assertEquals(1, program.roundsWanted);
        cluster.idle(12);
        assertEquals(2, program.roundsWanted);
    }

    @Test
    void triesAFailedSnapshotAgainWithinSecondsAlsoIfSnapshotsAreRare() throws IOException {
        cluster.snapshotInterval = Duration.ofDays(1);
        cluster.store.failOnce(".db.gz", new IOException("the bucket is down"));
        long far = etcd.write(100_001);

        cluster.start("a");
        cluster.idle(4);
        assertEquals(List.of(1L), cluster.snapshotRevisions());
        cluster.idle(4);

        assertEquals(List.of(1L, far), cluster.snapshotRevisions());
    }

    @Test
    void saysHowLongItsMemberHasNotToldItsRevision() {
        Program program = cluster.start("a");
        cluster.idle(20);
        assertTrue(program.state.revisionAge().compareTo(RecordingHealth.UNTIL_STALE) < 0);

        etcd.isDown = true;
        cluster.idle(20);

        assertTrue(program.state.revisionAge().compareTo(RecordingHealth.UNTIL_STALE) > 0);
    }

    @Test
    void anIsolatedMemberDoesNotTellTheRevisionOfItsCluster() {
        Program program = cluster.start("a");
        cluster.idle(20);

        program.seen = Scene.of("a")
                .nodes("a voter no-quorum", "b voter hangs", "c voter hangs")
                .observation();
        cluster.idle(20);

        assertTrue(program.state.revisionAge().compareTo(RecordingHealth.UNTIL_STALE) > 0);
    }

    @Test
    void beginsAStalledWatchAgainButNotAnIdleOne() throws IOException {
        cluster.start("a");
        cluster.busy(10);
        cluster.idle(120);
        etcd.stallWatches();
        long last = cluster.busy(20);
        assertEquals(1, etcd.watchesBegun());

        cluster.idle(6);

        assertEquals(2, etcd.watchesBegun());
        assertEquals(last, cluster.restorableFrom(1));
    }

    @Test
    void waitsForARevisionThatArrivesSlowly() throws IOException {
        cluster.interval = Duration.ofMinutes(1);
        cluster.start("a");
        cluster.idle(1);
        etcd.keysPerRevision = 100;
        etcd.allowBytes(0);
        long large = etcd.write(1);
        for (int step = 0; step < 5; step++) {
            etcd.allowBytes(200);
            cluster.idle(10);
        }
        etcd.allowBytes(Integer.MAX_VALUE);
        cluster.idle(60);

        assertEquals(1, etcd.watchesBegun());
        assertEquals(large, cluster.restorableFrom(1));
    }

    private void assertRestorable(long revision) throws IOException {
        List<Long> snapshots = cluster.snapshotRevisions();
        assertEquals(revision, cluster.restorableFrom(snapshots.getLast()));
    }

    @ParameterizedTest
    @CsvSource({"store, 0", "store, 1", "store/@changes, 1"})
    void savesASnapshotIfFilesVanish(String gone, int writesPerTick) throws IOException {
        Program program = cluster.start("a");
        cluster.busy(20);
        cluster.idle(20);

        Files.move(directory.resolve(gone), directory.resolve("away"));
        cluster.run(Duration.ofSeconds(35), writesPerTick);
        cluster.idle(5);

        assertTrue(program.state.lost().isPresent());
        assertRestorable(etcd.write(0));
    }

    /** The shortest absence falls between two checks. In the others, the new snapshot vanishes, too. */
    @ParameterizedTest
    @CsvSource({"12, 1", "40, 1", "100, 1", "100, 0"})
    void savesASnapshotIfTheDirectoryWasUnmountedForAWhile(int seconds, int writesPerTick) throws IOException {
        cluster.start("a");
        cluster.busy(35);
        Files.move(directory.resolve("store"), directory.resolve("mount"));
        cluster.busy(12);
        cluster.run(Duration.ofSeconds(seconds - 12), writesPerTick);
        Files.move(directory.resolve("store"), directory.resolve("below"));
        Files.move(directory.resolve("mount"), directory.resolve("store"));

        cluster.run(Duration.ofSeconds(65), writesPerTick);
        cluster.idle(5);

        assertRestorable(etcd.write(0));
    }

    @Test
    void looksForLostFilesWithTwoListingsAMinuteAndWithNoneWhileIdle() {
        Program program = cluster.start("a");
        cluster.busy(10);
        int before = cluster.store.listings;
        cluster.busy(120);
        assertEquals(4, cluster.store.listings - before);

        cluster.idle(40);
        before = cluster.store.listings;
        cluster.idle(120);
        assertEquals(before, cluster.store.listings);
        assertEquals(Optional.empty(), program.state.lost());
    }

    @Test
    void savesWhatItHasReceivedAfterTheMemberHasEnded() throws IOException {
        cluster.start("a");
        long last = cluster.busy(4);

        etcd.isDown = true;
        cluster.idle(5);

        assertEquals(last, cluster.restorableFrom(1));
    }

    @Test
    void aPlannedStopWaitsForAChangeThatIsOnItsWay() throws IOException {
        Program program = cluster.start("a");
        cluster.busy(3);
        etcd.allowBytes(0);
        long last = etcd.write(1);
        etcd.beforePosition = () -> etcd.allowBytes(Long.MAX_VALUE);

        program.stop();

        assertEquals(last, cluster.restorableFrom(1));
    }

    @Test
    void aPlannedStopSavesTheFileThatTheStoreRefusedAndAllAfterIt() throws IOException {
        Program program = cluster.start("a");
        cluster.busy(3);
        failUploads();
        long last = cluster.busy(4);
        allowUploads();
        etcd.isDown = true;

        program.stop();

        assertEquals(last, cluster.restorableFrom(1));
    }

    @Test
    @Timeout(60)
    void readsTheWatchAndTakesRoundsWhileTheStoreHangsAndSavesAllWhenItStops() throws Exception {
        Program program = cluster.start("a");
        cluster.run(Duration.ofMillis(100), 1);
        CountDownLatch hangs = new CountDownLatch(1);
        CompletableFuture<Boolean> isBack = new CompletableFuture<>();
        cluster.store.create = _ -> {
            hangs.countDown();
            isBack.join();
        };
        program.jobs.awaitsWork = false;
        cluster.idle(1);
        hangs.await();

        long last = etcd.write(5000);
        cluster.idle(1);
        assertEquals(List.of(), cluster.saved());

        program.stop();
        isBack.complete(true);
        Awaitility.await("the last changes").until(() -> cluster.restorableFrom(1) == last);
    }

    @Test
    void workThatIsCancelledWhileItWaitsForAHashLeavesNoHole() throws IOException {
        Program program = cluster.start("a");
        etcd.beforeHash = () -> {
            etcd.beforeHash = () -> {};
            Thread.currentThread().interrupt();
        };
        long last = cluster.busy(1);

        program.stop();

        assertEquals(last, cluster.restorableFrom(1));
    }

    @Test
    void aReloadLosesNoChange() throws IOException {
        Program program = cluster.start("a");
        long before = cluster.busy(4);
        program.jobs.reload();
        assertEquals(before, cluster.restorableFrom(1));

        long last = cluster.busy(10);
        cluster.idle(5);
        assertEquals(last, cluster.restorableFrom(1));
    }

    @Test
    void doesNotContinueTheChangesOfAnotherHistoryWithTheSameRevisions() throws IOException {
        cluster.files.write(
                new ChangeFileName(2, 5, Samples.T0, 0, false), to -> to.write(FetchedChangesTest.content(2, 5)));
        long present = etcd.write(10);
        cluster.start("a");
        cluster.idle(10);

        assertEquals(5, cluster.restorableFrom(1));
        assertEquals(List.of(1L, present), cluster.snapshotRevisions());
    }

    @Test
    void beginsANewHistoryIfTheClusterIsBehindTheStore() throws IOException {
        cluster.files.writeGap(new ChangeFileName(2, 900, Samples.T0, 0, true), "of an earlier cluster");
        Program program = cluster.start("a");

        cluster.busy(10);

        assertEquals(1, cluster.saved().size());
        assertEquals(BackupHistories.successorOf(Samples.CLUSTER), program.state.history());
        assertEquals(Optional.empty(), program.state.failure());
    }

    @Test
    void aMemberWithoutQuorumThatIsBehindTheStoreRecordsNothingAndBeginsNoHistory() throws IOException {
        cluster.files.writeGap(new ChangeFileName(2, 900, Samples.T0, 0, true), "of the other members");
        etcd.isCutOff = true;
        Program program = cluster.start("a");

        cluster.busy(10);

        assertEquals(1, cluster.saved().size());
        assertEquals(BackupHistories.NONE, cluster.snapshots.histories());
        assertTrue(program.state.failure().orElseThrow().reason().startsWith("the store has revision 900"));
    }
}
