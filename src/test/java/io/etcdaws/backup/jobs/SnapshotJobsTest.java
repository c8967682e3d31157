package io.etcdaws.backup.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ExtraSnapshotRequest;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.DataDifferenceMarkerFile;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.OwnDataAgreement.Verdict;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.os.CounterClock;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.startup.wiring.JobBench;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The jobs that save, drill, prune and mark snapshots run on the node of a cluster's only member. */
@Tag("thorough")
class SnapshotJobsTest {
    @TempDir
    Path directory;

    private Instant now = Instant.parse("2026-01-01T12:10:00Z");
    private Duration clockAhead = Duration.ZERO;
    private boolean etcdAnswers = true;
    private boolean canBeRestored = true;
    private Duration storeAhead = Duration.ZERO;
    private OwnDataAgreement agreement = OwnDataAgreement.UNKNOWN;
    private FaultyStore store;
    private int streams;
    private final List<String> drilled = new ArrayList<>();

    private SnapshotRepository snapshots;
    private final MonotonicClock clock =
            new CounterClock(() -> now.plus(clockAhead), () -> TimeUnit.SECONDS.toNanos(now.getEpochSecond()));
    private JobBench jobs;

    @BeforeEach
    void start() {
        store = new FaultyStore(directory);
        store.clock = () -> now.plus(storeAhead);
        snapshots = SnapshotRepository.of(store, "etcd");
        jobs = new JobBench(clock);
        jobs.store = store;
        jobs.drill = this::drill;
        ChangeSource member = JobBench.answering(
                ChangeSource.class,
                Map.of(
                        "snapshot",
                        () -> EtcdException.await(stream()),
                        "confirmed",
                        () -> new ChangeSource.Confirmed(Samples.CLUSTER, 42)));
        jobs.client = JobBench.answering(MaintenanceClient.class, Map.of("changesOf", () -> member));
        jobs.start("snapshot", "extra-snapshot", "drill", "prune", "mark-suspect");
    }

    @Test
    void savesOneSnapshotInEachInterval() throws IOException {
        rounds(90, Duration.ofMinutes(1));

        assertEquals(
                List.of(
                        "c1/2026-01-01T133000Z",
                        "c1/2026-01-01T130000Z",
                        "c1/2026-01-01T123000Z",
                        "c1/2026-01-01T120000Z"),
                snapshots.list().stream().map(Object::toString).toList());
        assertEquals(4, streams);
        assertEquals(List.of(), jobs.kinds());
    }

    @ParameterizedTest
    @ValueSource(longs = {-36, 24 * 400})
    void usesTheStoresClock(long hoursAhead) throws IOException {
        clockAhead = Duration.ofHours(hoursAhead);
        savesOneSnapshotInEachInterval();
    }

    @ParameterizedTest
    @CsvSource({"1, false, false", "1, true, false", "1, true, true", "9600, true, false"})
    void goesOnAfterTheClockStepsBack(int hours, boolean ofStoreToo, boolean restarts) throws IOException {
        rounds(120, Duration.ofMinutes(1));
        if (restarts) {
            start();
        }
        clockAhead = Duration.ofHours(-hours);
        storeAhead = ofStoreToo ? clockAhead : Duration.ZERO;

        for (int i = 0; i < 4; i++) {
            int before = streams;
            rounds(34, Duration.ofMinutes(1));
            assertTrue(streams > before && streams <= before + 2, streams + " after " + before);
            assertTrue(snapshots.list().size() == streams || hours > 24, "each stream was saved");
        }
    }

    @Test
    void reportsFailingBackupsInTimeAfterTheClockSteppedBack() {
        rounds(120, Duration.ofMinutes(1));
        clockAhead = Duration.ofHours(-1);
        storeAhead = clockAhead;
        store.create = _ -> {
            throw new IOException("the disk is full");
        };

        rounds(90, Duration.ofMinutes(1));

        assertEquals(List.of(Finding.Kind.BACKUPS_FAILING, Finding.Kind.JOB_FAILED), jobs.kinds());
    }

    @ParameterizedTest
    @ValueSource(strings = {".db.gz", ".json", "@changes/"})
    void backupsFailWhileALifecycleRuleDeletesAnyKindOfFile(String part) throws IOException {
        snapshots.changesOf(Samples.CLUSTER).write(new ChangeFileName(2, 42, now, 0, false), _ -> {});
        store.lifecycle = Optional.of(name -> Optional.of("tidy").filter(_ -> name.contains(part)));
        rounds(2, Duration.ofMinutes(1));
        assertEquals(List.of(Finding.Kind.BACKUPS_FAILING), jobs.kinds());

        store.lifecycle = Optional.of(_ -> Optional.empty());
        rounds(30, Duration.ofMinutes(1));

        assertEquals(List.of(), jobs.kinds());
    }

    @Test
    void anUnansweredQuestionAboutTheLifecycleNeitherEndsTheConditionNorStopsTheSnapshots() {
        store.lifecycle = Optional.of(_ -> Optional.of("tidy"));
        rounds(2, Duration.ofMinutes(1));
        store.lifecycle = Optional.of(_ -> {
            throw new IOException("503");
        });

        rounds(60, Duration.ofMinutes(1));

        assertEquals(List.of(Finding.Kind.BACKUPS_FAILING), jobs.kinds());
        assertEquals(3, streams);
    }

    @Test
    void theIntervalHasASnapshotAlthoughADescriptionWasNotWritten() throws IOException {
        store.failOnce(".json", new IOException("503"));

        rounds(10, Duration.ofMinutes(1));

        assertEquals("[c1/2026-01-01T121100Z]", snapshots.list().toString());
        assertEquals(2, streams);
        assertEquals(List.of(), jobs.kinds());
    }

    @Test
    void leavesItToANodeThatHasSavedOne() throws IOException {
        Instant due = Instant.parse("2026-01-01T12:00:00Z");
        snapshots.writer().saveFrom(() -> member(), due, due);

        round();

        assertEquals(0, streams);
        assertEquals(due, jobs.backups.orElseThrow().newest().orElseThrow().id().at());
    }

    @Test
    void aSnapshotOfANodeWhoseClockWasAheadStopsNoOthers() throws IOException {
        Instant ahead = now.plus(Duration.ofDays(400));
        snapshots.writer().saveFrom(() -> member(), ahead, ahead);

        round();

        assertEquals(2, snapshots.list().size());
    }

    @Test
    void testsAStoreThatIsDownEveryFiveSecondsWithoutReadingTheDatabase() throws IOException {
        List<Instant> tests = new ArrayList<>();
        store.tryToWrite = _ -> {
            tests.add(now);
            throw new IOException("503");
        };
        rounds(200, Duration.ofSeconds(1));
        assertEquals(List.of(40, 0), List.of(tests.size(), streams));
        assertEquals(1, store.listings, "one look for expired snapshots");

        store.tryToWrite = _ -> {};
        round();
        assertEquals(1, snapshots.list().size());
    }

    @Test
    void readsTheDatabaseLessOftenIfOnlyTheUploadsFail() {
        store.create = _ -> {
            throw new IOException("the disk is full");
        };
        rounds(60, Duration.ofSeconds(1));
        assertEquals(5, streams, "after 0, 5, 15, 30 and 45 seconds");
    }

    private void refuseToRead(String pattern) {
        store.open = name -> {
            if (name.matches(pattern)) {
                throw new IOException("not authorized to perform: kms:Decrypt");
            }
        };
    }

    @Test
    void keepsToItsScheduleIfItCannotReadItsOwnSnapshotsAndSaysWhy() throws IOException {
        refuseToRead(".*json");

        rounds(120, Duration.ofSeconds(5));

        assertEquals(1, streams);
        assertTrue(jobs.backups
                .orElseThrow()
                .condition()
                .orElseThrow()
                .message()
                .matches("backups are failing, because the newest snapshot cannot be read: .*kms:Decrypt"));
        rounds(50, Duration.ofMinutes(1));
        assertEquals(3, streams);

        refuseToRead("none");
        rounds(4, Duration.ofMinutes(1));
        assertEquals(Optional.empty(), jobs.backups.orElseThrow().condition());
        assertEquals(3, streams);
    }

    @Test
    void savesOneAtOnceIfItCannotReadTheSnapshotsOfOthers() throws IOException {
        Instant due = Instant.parse("2026-01-01T12:00:00Z");
        snapshots.writer().saveFrom(() -> member(), due, due);
        refuseToRead(".*T120000Z.json");

        rounds(12, Duration.ofSeconds(5));

        assertEquals(1, streams);
        assertEquals(
                "[c1/2026-01-01T121000Z, c1/2026-01-01T120000Z]",
                snapshots.list().toString());
        assertEquals(List.of(), jobs.kinds());
    }

    /** The recorder would otherwise report that the files have vanished, and ask for one snapshot after the other. */
    @Test
    void aSnapshotThatCannotBeReadIsNotMissing() throws IOException {
        assertEquals(Optional.empty(), snapshots.newest(Samples.CLUSTER, now));
        rounds(25, Duration.ofMinutes(1));

        refuseToRead(".*T123000Z.json");
        assertEquals(Optional.of(snapshots.list().get(1)), snapshots.newest(Samples.CLUSTER, now));

        refuseToRead(".*json");
        assertThrows(IOException.class, () -> snapshots.newest(Samples.CLUSTER, now));
    }

    @Test
    void savesAnotherFirstSnapshotIfTheRecorderFindsNone() throws IOException {
        round();
        for (String name : store.list("")) {
            store.delete(name);
        }
        now = now.plusSeconds(5);

        jobs.facts.publish(new BackupFacts.Recording<>(clock.now(), Optional.empty(), Optional.empty(), true));
        jobs.settle();

        assertEquals(1, snapshots.list().size());
    }

    @Test
    void triesALaterSnapshotAgainAfterATenthOfTheInterval() {
        rounds(20, Duration.ofMinutes(1));
        etcdAnswers = false;
        rounds(18, Duration.ofSeconds(10));
        assertEquals(2, streams);
        round();
        assertEquals(3, streams);
    }

    @Test
    void triesTheFirstSnapshotAgainWithinSecondsAndReportsWhy() throws IOException {
        etcdAnswers = false;
        round();
        round();
        assertEquals(1, streams);
        assertTrue(
                jobs.backups.orElseThrow().condition().orElseThrow().message().contains("connection refused"));

        etcdAnswers = true;
        now = now.plusSeconds(5);
        round();

        assertEquals(1, snapshots.list().size());
        assertEquals(List.of(), jobs.kinds());
    }

    @Test
    void makesUpForTheFirstDrillOfANodeThatIsGone() throws IOException {
        snapshots.writer().saveFrom(() -> member(), now, now);
        rounds(6, Duration.ofSeconds(10));
        assertEquals(List.of(), drilled, "the node that saved it comes first");
        rounds(10, Duration.ofMinutes(1));
        assertEquals(List.of("c1/2026-01-01T121000Z"), drilled);
        assertEquals(0, streams);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void savesANewSnapshotForTheFirstDrillIfTheNewestCannotBeCompared(boolean ofAnotherNode) throws IOException {
        Instant first = now;
        if (ofAnotherNode) {
            snapshots.writer().saveFrom(() -> member(), now, now);
        }
        jobs.drill = (in, snapshot, seen) -> {
            if (snapshot.takenAt().equals(first)) {
                throw new RestoreDrill.NotCompared("compacted", Fix.NONE);
            }
            return drill(in, snapshot, seen);
        };
        jobs.reload();
        for (int i = 0; i < 60; i++) {
            rounds(1, Duration.ofSeconds(10));
            assertEquals(List.of(), jobs.kinds());
        }
        assertEquals(List.of("c1/2026-01-01T121110Z"), drilled);
        assertEquals(2, snapshots.list().size());
    }

    @Test
    void repeatsAFailedFirstDrillLessAndLessOften() {
        canBeRestored = false;
        rounds(15, Duration.ofMinutes(1));
        assertEquals(4, drilled.size(), "after 0, 1, 3 and 7 minutes");
        assertEquals(List.of(Finding.Kind.DRILL_FAILED), jobs.kinds());
        canBeRestored = true;
        round();
        assertEquals(List.of(), jobs.kinds());
        assertEquals(1, streams);
    }

    @Test
    void triesARestoreOnceAWeek() throws IOException {
        rounds(30, Duration.ofHours(12));

        assertEquals(List.of("c1/2026-01-01T120000Z", "c1/2026-01-08T120000Z", "c1/2026-01-15T120000Z"), drilled);
    }

    @Test
    void backupsAreGoodAlsoIfTheStoreRefusesToDelete() throws IOException {
        store.delete = _ -> {
            throw new IOException("s3:DeleteObject was denied");
        };
        for (int day = 0; day < 15; day++) {
            rounds(1, Duration.ofDays(1));
            assertEquals(List.of(), jobs.kinds());
        }

        assertEquals(15, snapshots.list().size());
        assertEquals(3, drilled.size());
    }

    @Test
    void aRetentionThatMayMeanAMonthPrunesNothingAndIsACondition() throws IOException {
        jobs.variables.put("ETCD_AWS_CHANGES_RETENTION", "1M");
        jobs.reload();
        rounds(15, Duration.ofDays(1));

        assertEquals(15, snapshots.list().size());
        assertEquals(List.of(Finding.Kind.JOB_FAILED), jobs.kinds());

        jobs.variables.put("ETCD_AWS_CHANGES_RETENTION", "1d");
        jobs.reload();
        rounds(1, Duration.ofDays(1));

        assertTrue(snapshots.list().size() < 15);
        assertEquals(List.of(), jobs.kinds());
    }

    @Test
    void aFailedDrillIsAConditionUntilANodeHasRestoredTheSnapshot() throws IOException, RestoreDrill.Skipped {
        canBeRestored = false;
        round();

        assertEquals(List.of(Finding.Kind.DRILL_FAILED), jobs.kinds());
        assertEquals(1, snapshots.list().size());

        Snapshot repaired = snapshots.find(snapshots.list().get(0)).orElseThrow();
        snapshots.drillNotes().drill(repaired, (_, _, _) -> "another node could restore it", observation());
        now = now.plus(Duration.ofMinutes(30));
        round();
        assertEquals(List.of(), jobs.kinds());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSkippedDrillIsAConditionAtOnceOrIfItMayPassTheSecondTime(boolean mayPass) throws Exception {
        jobs.drill = (_, _, _) -> {
            throw mayPass ? new RestoreDrill.NotCompared("compacted", Fix.NONE) : new RestoreDrill.Skipped("no room");
        };
        jobs.reload();
        round();
        assertEquals(mayPass ? List.of() : List.of(Finding.Kind.DRILL_SKIPPED), jobs.kinds());
        rounds(4, Duration.ofHours(12));
        assertEquals(List.of(Finding.Kind.DRILL_SKIPPED), jobs.kinds());

        snapshots
                .drillNotes()
                .drill(snapshots.catalog().readable().getFirst(), (_, _, _) -> "another node has room", observation());
        rounds(2, Duration.ofHours(1));
        assertEquals(List.of(), jobs.kinds());
    }

    @Test
    void aLaterDrillThatCouldNotRunIsRepeatedAfterAMinute() throws IOException {
        round();
        AtomicBoolean works = new AtomicBoolean();
        jobs.drill = (_, _, _) -> {
            if (!works.get()) {
                throw new RestoreDrill.Skipped("no etcdutl");
            }
            return "good";
        };
        jobs.reload();
        now = now.plus(Duration.ofDays(8));
        round();
        assertEquals(List.of(Finding.Kind.DRILL_SKIPPED), jobs.kinds());

        works.set(true);
        now = now.plusSeconds(60);
        round();

        assertEquals(List.of(), jobs.kinds());
        assertEquals(
                Optional.of(snapshots.list().get(0)), snapshots.drillNotes().lastDrilled());
    }

    @Test
    void aRepeatedDrillNotesItsOwnTime() throws IOException, RestoreDrill.Skipped {
        round();
        Snapshot saved = snapshots.catalog().readable().getFirst();
        Files.writeString(directory.resolve("etcd/" + saved.id() + ".drilled"), "by an earlier release\n");
        assertEquals(saved.takenAt(), snapshots.drillNotes().drilledAt(saved.id()));
        Instant before = Instant.now().minusSeconds(1);

        snapshots.drillNotes().drill(saved, (_, _, _) -> "good", observation());

        assertTrue(snapshots.drillNotes().drilledAt(saved.id()).isAfter(before));
    }

    @Test
    void aDrillThatIsCancelledIsNotNotedAsFailed() throws IOException {
        round();
        Snapshot saved = snapshots.find(snapshots.list().get(0)).orElseThrow();
        List<String> written = new ArrayList<>();
        store.create = written::add;
        RestoreDrill cancelled = (_, _, _) -> {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        };

        assertThrows(CancellationException.class, () -> snapshots.drillNotes().drill(saved, cancelled, observation()));

        assertTrue(Thread.interrupted());
        assertEquals(List.of(), written);
    }

    @Test
    void aReloadKeepsWhatIsKnownUnlessTheLocationChanges() throws IOException {
        canBeRestored = false;
        round();
        jobs.variables.put("ETCD_AWS_SNAPSHOT_INTERVAL", "1h");
        jobs.reload();
        assertEquals(List.of(Finding.Kind.DRILL_FAILED), jobs.kinds());
        round();
        assertEquals(List.of(Finding.Kind.DRILL_FAILED), jobs.kinds());
        assertEquals(1, streams);

        canBeRestored = true;
        jobs.store = new FaultyStore(directory.resolve("other"));
        jobs.variables.put("ETCD_AWS_SNAPSHOT_LOCATION", "file:///other");
        jobs.reload();
        round();
        assertEquals(List.of(), jobs.kinds());
        assertEquals(1, SnapshotRepository.of(jobs.store, "etcd").list().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFaultOfThisMachineSkipsTheDrillAndMarksNoSnapshot(boolean expected) throws IOException {
        jobs.drill = (_, _, _) -> {
            if (expected) {
                throw new IOException("Cannot run program etcdutl: Failed to exec spawn helper");
            }
            throw new IllegalStateException("a bug");
        };
        jobs.reload();

        round();

        assertEquals(Optional.empty(), snapshots.drillNotes().failedDrill());
        assertEquals(List.of(Finding.Kind.DRILL_SKIPPED), jobs.kinds());
    }

    /** Saves a snapshot for each of the last 20 weeks, and lets the store refuse files while it has that many snapshots. */
    private void fillStore(int capacity) throws IOException {
        for (int week = 20; week > 0; week--) {
            Instant at = now.minus(Duration.ofDays(7L * week));
            snapshots.writer().saveFrom(() -> member(), at, at);
        }
        store.create = _ -> {
            if (snapshots.list().size() >= capacity) {
                throw new IOException("No space left on device");
            }
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void prunesAFullStoreAndSavesWithinAMinute(boolean refusesEmptyFiles) throws IOException {
        fillStore(20);
        if (refusesEmptyFiles) {
            store.tryToWrite = store.create;
        }

        rounds(3, Duration.ofSeconds(30));

        assertEquals("c1/2026-01-01T120000Z", snapshots.list().get(0).toString());
        assertEquals(List.of(), jobs.kinds());
    }

    @Test
    void aLongOutageKeepsTheLastGoodSnapshotsAlthoughNewerOnesHaveLostTheirData() throws IOException {
        fillStore(0);
        List<SnapshotId> all = snapshots.list();
        for (SnapshotId lost : all.subList(0, 8)) {
            store.delete("etcd/" + lost + ".db.gz");
        }

        rounds(10, Duration.ofDays(40));

        assertEquals(all.subList(8, 13), snapshots.unmarked().toList());
    }

    private void verdict(Verdict verdict, Optional<MonotonicTime> agreedAt) {
        agreement = new OwnDataAgreement(verdict, observation().identity(), agreedAt, List.of());
    }

    private List<String> suspect() throws IOException {
        return snapshots.catalog().readable().stream()
                .filter(Snapshot::isSuspect)
                .map(it -> it.id().at().toString().substring(11, 16))
                .toList();
    }

    @Test
    void aMemberThatDiffersSavesNoneAndThoseSinceItAgreedAreMarkedOnProof() throws IOException {
        rounds(25, Duration.ofMinutes(1));
        Optional<MonotonicTime> agreedAt = Optional.of(clock.now());
        verdict(Verdict.AGREES, agreedAt);
        rounds(60, Duration.ofMinutes(1));
        verdict(Verdict.DIFFERS, agreedAt);
        rounds(60, Duration.ofMinutes(1));
        assertEquals(4, streams);
        assertEquals(List.of(), suspect());

        verdict(Verdict.PROVEN_TO_DIFFER, agreedAt);
        rounds(60, Duration.ofMinutes(1));
        assertEquals(4, streams);
        assertEquals(List.of("13:30", "13:00"), suspect());
        assertEquals(
                "c1/2026-01-01T123000Z",
                jobs.backups.orElseThrow().newest().orElseThrow().id().toString());
    }

    @Test
    void aJumpOfTheStoresClockDoesNotClearAnUnconfirmedSnapshot() throws IOException {
        rounds(25, Duration.ofMinutes(1));
        Optional<MonotonicTime> agreedAt = Optional.of(clock.now());
        verdict(Verdict.AGREES, agreedAt);
        rounds(30, Duration.ofMinutes(1));

        storeAhead = Duration.ofHours(1);
        verdict(Verdict.PROVEN_TO_DIFFER, agreedAt);
        round();

        assertEquals(List.of("13:00"), suspect());
    }

    @Test
    void afterARestartTheSnapshotsSayWhenTheMemberLastAgreed() throws IOException {
        rounds(25, Duration.ofMinutes(1));
        verdict(Verdict.AGREES, Optional.of(clock.now()));
        rounds(30, Duration.ofMinutes(1));
        start();
        verdict(Verdict.PROVEN_TO_DIFFER, Optional.empty());
        round();
        assertEquals(List.of("13:00"), suspect());
    }

    @Test
    void marksAfterTheRebuildIfTheStoreWasDownAndSavesAGoodOne() throws IOException {
        round();
        verdict(Verdict.PROVEN_TO_DIFFER, Optional.empty());
        store.failOnce(".txt", new IOException("503"));
        round();
        assertEquals(List.of(), suspect());
        agreement = OwnDataAgreement.UNKNOWN;
        rounds(5, Duration.ofMinutes(1));
        assertEquals(List.of("12:00"), suspect());
        assertEquals(
                "[c1/2026-01-01T121200Z, c1/2026-01-01T120000Z]",
                snapshots.list().toString());
    }

    @Test
    void deletesASuspectSnapshotWithItsMarkADayAfterAGoodOne() throws IOException {
        round();
        verdict(Verdict.PROVEN_TO_DIFFER, Optional.empty());
        rounds(3, Duration.ofDays(1));
        assertEquals(List.of("12:00"), suspect());
        agreement = OwnDataAgreement.UNKNOWN;
        round();
        assertEquals(List.of(), store.list("etcd/c1/suspect-"));
        assertEquals("[c1/2026-01-04T120000Z]", snapshots.list().toString());
    }

    @Test
    void showsWhenASnapshotWasTakenBesideTheTimeInItsName() throws IOException {
        jobs.variables.put("ETCD_AWS_SNAPSHOT_INTERVAL", "1d");
        jobs.reload();
        round();

        String listed = snapshots.catalog().readable().getFirst().summary();
        assertTrue(
                listed.startsWith("c1/2026-01-01T000000Z  revision 42 at least, taken at 2026-01-01T12:10:00Z"),
                listed);
        assertEquals(
                "c1/2026-01-01T000000Z (taken at 2026-01-01T12:10:00Z)",
                jobs.backups.orElseThrow().newest().orElseThrow().toString());
    }

    @Test
    void marksAnExtraSnapshotThatWasStillBeingUploaded() throws IOException {

        round();
        now = now.plusSeconds(60);
        CompletableFuture<Boolean> uploaded = new CompletableFuture<>();
        store.create = name -> {
            if (name.endsWith(".json")) {
                uploaded.join();
            }
        };
        jobs.awaitsWork = false;
        jobs.facts.publish(new BackupFacts.Recording<>(
                clock.now(),
                Optional.empty(),
                Optional.of(new ExtraSnapshotRequest(clock.now(), "of a gap", true)),
                false));
        jobs.settle();
        jobs.awaitsWork = true;
        verdict(Verdict.PROVEN_TO_DIFFER, Optional.empty());
        round();

        uploaded.complete(true);

        Awaitility.await().pollInSameThread().untilAsserted(() -> {
            round();
            assertEquals(2, suspect().size());
        });
    }

    @Test
    void notesTheVerdictAgainstItsMemberUntilThatAgreesAgain() throws IOException {
        DataDirectory.Identity own = new DataDirectory.Identity(Samples.A.id(), Samples.CLUSTER);
        List<MemberId> members = List.of(Samples.A.id(), Samples.B.id());

        agreement = new OwnDataAgreement(Verdict.DIFFERS, Optional.of(own), Optional.empty(), List.of());
        round();
        assertEquals(
                Set.of(own.member()), DataDifferenceMarkerFile.marked(snapshots.group(), Samples.CLUSTER, members));

        agreement = new OwnDataAgreement(Verdict.AGREES, Optional.of(own), Optional.empty(), List.of());
        round();
        assertEquals(Set.of(), DataDifferenceMarkerFile.marked(snapshots.group(), Samples.CLUSTER, members));
    }

    private String drill(SnapshotRepository in, Snapshot snapshot, Observation seen) throws IOException {
        drilled.add(snapshot.id().toString());
        if (!canBeRestored) {
            throw new RestoreDrill.WrongData("the keys differ");
        }
        return "it is good";
    }

    private void rounds(int count, Duration pause) {
        for (int i = 0; i < count; i++) {
            round();
            now = now.plus(pause);
        }
    }

    private void round() {
        jobs.verdict(agreement);
        jobs.round(observation());
    }

    private CompletionStage<MemberSnapshot> stream() {
        streams++;
        return etcdAnswers
                ? CompletableFuture.completedFuture(member())
                : CompletableFuture.failedFuture(
                        new EtcdException(EtcdException.Kind.CONNECTION_REFUSED, "connection refused"));
    }

    private static MemberSnapshot member() {
        return FaultyStore.member(42, new byte[0]);
    }

    private Observation observation() {
        return Samples.observation(
                clock.now(),
                Samples.SELF,
                Samples.group(Samples.instance(1)),
                DataDirectory.UNIDENTIFIED,
                Map.of(Samples.SELF.address(), Samples.serving(1, Samples.A)));
    }
}
