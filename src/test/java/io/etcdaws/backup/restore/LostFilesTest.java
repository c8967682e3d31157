package io.etcdaws.backup.restore;

import static io.etcdaws.backup.store.AgedBucket.END;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.etcdaws.backup.restore.rules.LostBackupFiles;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.snapshot.LostFileSearch;
import io.etcdaws.backup.store.AgedBucket;
import io.etcdaws.backup.store.AgedBucket.Fault;
import io.etcdaws.backup.store.S3Store;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.os.FakeClock;
import io.etcdaws.simulation.etcd.MemberFiles;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All nodes are lost, and files of a bucket with versions were deleted. */
@Tag("thorough")
class LostFilesTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final RestoreRequest LATEST = RestoreRequest.LATEST;
    private static final Duration TWO_WEEKS = Duration.ofDays(14);
    private static final Instant AFTERWARDS = END.plusSeconds(300);

    @TempDir
    Path directory = Path.of("unset");

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final FakeClock clock = new FakeClock();
    private final CommandLines lines = new CommandLines();
    private String said = "";

    @BeforeEach
    void setCredentials() {
        System.setProperty("aws.accessKeyId", "key");
        System.setProperty("aws.secretAccessKey", "secret");
        lines.environment.put("ETCD_AWS_METADATA_ENDPOINT", "http://127.0.0.1:1");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
    }

    @AfterAll
    static void endActors() {
        KIT.shutdownTestKit();
    }

    private AgedBucket bucket(Duration age, int secondsPerFile, Duration perSnapshot, int newestFiles)
            throws IOException {
        AgedBucket bucket = new AgedBucket(age, Duration.ofSeconds(secondsPerFile), perSnapshot, newestFiles);
        opened.add(bucket);
        lines.environment.put("ETCD_AWS_SNAPSHOT_ENDPOINT", bucket.endpoint().toString());
        return bucket;
    }

    private AgedBucket withDefaultSettings(Duration age, int newestFiles) throws IOException {
        return bucket(age, 5, Duration.ofMinutes(30), newestFiles);
    }

    private SnapshotStore storeOf(AgedBucket bucket) {
        SnapshotStore store = new S3Store(
                KIT.system(),
                Defaults.AWS.build(),
                URI.create("s3://bucket"),
                "us-east-1",
                Optional.of(bucket.endpoint()));
        opened.add(store);
        return store;
    }

    /** Restores on a new node with {@code --yes}, and returns the revision whose keys it serves. */
    private long restore(AgedBucket bucket, RestoreRequest call) throws Exception {
        SnapshotStore present = storeOf(bucket);
        NodeWithKeys node = new NodeWithKeys(
                Files.createTempDirectory(directory, "node"),
                false,
                call.asOf().map(present.versions().orElseThrow()::asOf).orElse(present));
        node.clock = END.plus(Duration.ofHours(1));
        node.monotonic = clock;
        node.restore(call, "");
        said = node.said;
        String value = MemberFiles.in(node.directory).read().keys().values().getOrDefault("k", "");
        return Long.parseLong(value.substring(1));
    }

    private CommandFailedException refusal(AgedBucket bucket, RestoreRequest call) {
        return assertThrows(CommandFailedException.class, () -> restore(bucket, call));
    }

    /** The time in the last command that a command line advises. */
    private Optional<Instant> advisedAsOf(String command, ExitCode code) {
        assertEquals(code, lines.run(command + " --output json --from " + AgedBucket.URL), lines::results);
        said = lines.errors() + lines.results();
        return Pattern.compile("etcd-aws snapshot [^\"\n]* --as-of ([0-9T:-]+Z)")
                .matcher(said)
                .results()
                .map(it -> Instant.parse(it.group(1)))
                .reduce((_, later) -> later);
    }

    @Test
    @Tag("slow")
    void deletedChangesAreNoticedAlthoughASnapshotWasMovedAwayDaysAgo() throws Exception {
        AgedBucket bucket = withDefaultSettings(TWO_WEEKS, 130);
        bucket.moveSnapshotAway(END.minus(Duration.ofDays(3)));
        bucket.deleteLastChanges(120, AFTERWARDS);

        CommandFailedException refusal = refusal(bucket, LATEST);
        Optional<Instant> asOf = advisedAsOf("snapshot inspect", ExitCode.REFUSED);

        assertEquals(ExitCode.REFUSED, refusal.exitCode());
        assertTrue(
                String.valueOf(refusal.getMessage()).contains("the newest files of the backup are lost"),
                refusal::getMessage);
        assertEquals(Optional.of(AFTERWARDS), asOf, said);
        assertEquals(bucket.last, restore(bucket, LATEST.readingAsOf(asOf)));
    }

    @Test
    @Tag("slow")
    void aSnapshotThatWasMovedAwayDaysAgoDoesNotStopARestore() throws Exception {
        AgedBucket bucket = withDefaultSettings(TWO_WEEKS, 3);
        bucket.moveSnapshotAway(END.minus(Duration.ofDays(3)));

        assertEquals(bucket.last, restore(bucket, LATEST));
        assertFalse(said.contains("Cannot check"), said);
    }

    @Test
    void theAdviceForAnEmptiedBucketGivesAMomentOfYesterday() throws Exception {
        AgedBucket bucket = withDefaultSettings(Duration.ofHours(26), 20);
        bucket.deleteByName("", AFTERWARDS, 300);
        Instant yesterday = END.minus(Duration.ofHours(24));

        Optional<Instant> asOf = advisedAsOf("snapshot list", ExitCode.CONFIGURATION);

        assertEquals(Optional.of(AFTERWARDS), asOf, said);
        assertEquals(
                bucket.revisionAt(yesterday),
                restore(
                        bucket,
                        LATEST.at(PointInTime.at(yesterday.plusSeconds(2))).readingAsOf(asOf)));
    }

    private LostBackupFiles lossIn(AgedBucket bucket) {
        SafetyCheckResult<LostBackupFiles> result = search(bucket);
        return result instanceof SafetyCheckResult.Failed<LostBackupFiles> lost
                ? lost.finding()
                : fail(result.toString());
    }

    private SafetyCheckResult<LostBackupFiles> search(AgedBucket bucket) {
        SnapshotStore store = storeOf(bucket);
        return LostFileSearch.in(new GroupBackupLocation(store, "etcd"))
                .runPatiently(line -> said += line)
                .orElseThrow();
    }

    @Test
    void theLatestDataIncludesWhatWasRecordedWhileOlderFilesWereDeleted() throws Exception {
        AgedBucket bucket = withDefaultSettings(TWO_WEEKS, 20);
        Instant start = END.minusSeconds(30);
        bucket.deleteByName("", start, 300);

        Optional<Instant> asOf = advisedAsOf("snapshot inspect", ExitCode.CONFIGURATION);

        assertTrue(said.contains("deleted or overwritten from " + start), said);
        assertEquals(bucket.last, restore(bucket, LATEST.readingAsOf(asOf)));
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "the default, 30, 20, '', 300",
        "an idle cluster, 30, 0, '', 300",
        "a slow tool, 30, 20, '', 20",
        "the heaviest writes, 1, 5, '', 300",
        "only the snapshots, 1, 5, etcd/, 300",
        "only the changes, 30, 20, @changes/, 300"
    })
    void theLossBeginsWithTheOldestFileThatWasNotPruned(
            String what, int minutesPerSnapshot, int newestFiles, String prefix, int filesASecond) throws IOException {
        AgedBucket bucket = bucket(TWO_WEEKS, 5, Duration.ofMinutes(minutesPerSnapshot), newestFiles);
        bucket.deleteByName(prefix, END.plusSeconds(40), filesASecond);

        assertEquals(END.plusSeconds(40), lossIn(bucket).since(), what);
        assertTrue(bucket.requestsForVersions.get() < 120, what + ": " + bucket.requestsForVersions);
    }

    /** With the default settings, the versions of the snapshots of two weeks are few enough to list them all. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"30, 90, 5, 29", "1, 14, 0, 13", "1, 14, 5, 24"})
    void theWorkDoesNotGrowWithTheAgeOfTheBucket(int minutesPerSnapshot, int days, int deleted, int requests)
            throws IOException {
        for (int age : List.of(days, 365)) {
            AgedBucket bucket = bucket(Duration.ofDays(age), 5, Duration.ofMinutes(minutesPerSnapshot), 10);
            bucket.deleteLastChanges(deleted, AFTERWARDS);
            SafetyCheckResult<LostBackupFiles> result = search(bucket);

            assertEquals(deleted > 0, LostBackupFiles.foundBy(result).isPresent(), result::toString);
            assertEquals(requests, bucket.requestsForVersions.get(), age + " days");
        }
    }

    @Test
    void anIntactBucketOfTwoWeeksCostsSixRequests() throws IOException {
        AgedBucket bucket = withDefaultSettings(TWO_WEEKS, 359);

        assertEquals(new SafetyCheckResult.Passed<>(), search(bucket));
        assertEquals(6, bucket.requestsForVersions.get());
    }

    @Test
    void aUrlIsSearchedWithNoMoreRequestsThanTheOwnBackup() throws IOException {
        AgedBucket bucket = withDefaultSettings(Duration.ofHours(1), 3);
        search(bucket);
        int forOwnBackup = bucket.requestsForVersions.getAndSet(0);

        advisedAsOf("snapshot list", ExitCode.DONE);

        assertEquals(forOwnBackup - 1, bucket.requestsForVersions.get(), "the command has the description already");
    }

    @Test
    void aRefusalKeepsItsAdviceIfTheStoreFailsAfterTheSearch() throws IOException {
        AgedBucket bucket = withDefaultSettings(Duration.ofHours(1), 3);
        bucket.deleteLastChanges(1, AFTERWARDS);
        lossIn(bucket);
        int forOneSearch = bucket.requestsForVersions.getAndSet(0);
        bucket.fault = () -> bucket.requestsForVersions.get() > forOneSearch
                ? Optional.of(new Fault(400, "InvalidRequest"))
                : Optional.empty();

        assertEquals(Optional.of(AFTERWARDS), advisedAsOf("snapshot inspect", ExitCode.REFUSED), said);
    }

    @Test
    void twoLossesWithinAnHourAreOneIncident() throws IOException {
        AgedBucket bucket = withDefaultSettings(Duration.ofHours(3), 359);
        Instant first = END.minus(Duration.ofMinutes(40));
        bucket.moveSnapshotAway(first);
        bucket.deleteLastChanges(1, AFTERWARDS);

        LostBackupFiles loss = lossIn(bucket);

        assertEquals(first, loss.since());
        assertEquals(AFTERWARDS, loss.asOfFor(LATEST, true));
    }

    @Tag("slow")
    @Test
    void anyNumberOfChangesMayFollowTheNewestSnapshot() throws IOException {
        AgedBucket bucket = bucket(TWO_WEEKS, 1, Duration.ofDays(1), 21_000);
        bucket.deleteLastChanges(120, AFTERWARDS);

        LostBackupFiles loss = lossIn(bucket);

        assertEquals(Optional.of(bucket.last), loss.before().reach().map(DataStateVersion::revision));
        assertEquals(Optional.of(bucket.last - 120), loss.left().map(DataStateVersion::revision));
    }

    @Test
    void aDamagedDescriptionThatWasMovedAwayDoesNotHideDeletedChanges() throws IOException {
        AgedBucket bucket = withDefaultSettings(Duration.ofHours(1), 10);
        bucket.hasDamagedNewestDescription = true;
        bucket.moveSnapshotAway(END.minusSeconds(25));
        bucket.deleteLastChanges(2, AFTERWARDS);

        LostBackupFiles loss = lossIn(bucket);

        assertTrue(loss.isBeyond(loss.left().orElseThrow()));
        assertEquals(AFTERWARDS, loss.asOfFor(LATEST, true));
    }

    @Test
    void aCommandThatOnlyReadsSaysThatItCouldNotSearch() throws IOException {
        withDefaultSettings(Duration.ofHours(1), 3).fault = () -> Optional.of(new Fault(400, "InvalidRequest"));

        assertEquals(Optional.empty(), advisedAsOf("snapshot list", ExitCode.DONE));
        assertTrue(said.contains("Cannot check whether newer files"), said);
    }

    @Test
    void aShortFaultOfTheSearchIsWaitedOut() throws Exception {
        AgedBucket bucket = withDefaultSettings(Duration.ofHours(1), 3);
        Instant end = clock.now.plusSeconds(1);
        bucket.fault = () -> clock.now.isBefore(end) ? Optional.of(new Fault(503, "SlowDown")) : Optional.empty();

        assertEquals(bucket.last, restore(bucket, LATEST));
        assertTrue(said.contains("s for the store") && !said.contains("Cannot check"), said);
    }

    @ParameterizedTest
    @CsvSource({"500, InternalError", "400, InvalidRequest"})
    void aSearchThatCannotRunRefusesAndNamesACommandThatGoesOn(int status, String code) throws Exception {
        AgedBucket bucket = withDefaultSettings(Duration.ofHours(1), 3);
        bucket.fault = () -> {
            clock.sleep(Duration.ofSeconds(10));
            return Optional.of(new Fault(status, code));
        };

        CommandFailedException refusal = refusal(bucket, LATEST);

        assertEquals(ExitCode.REFUSED, refusal.exitCode());
        assertTrue(String.valueOf(refusal.getMessage()).contains(code), refusal::getMessage);
        assertEquals(bucket.last, restore(bucket, Advised.by(refusal)));
        assertEquals(bucket.last, restore(bucket, LATEST.with(RestoreOption.ACCEPT_LOSS)));
    }

    @ParameterizedTest
    @CsvSource({"403, AccessDenied", "501, NotImplemented", "405, MethodNotAllowed"})
    void aSetUpThatCanNeverSearchIsOnlyWarned(int status, String code) throws Exception {
        AgedBucket bucket = withDefaultSettings(Duration.ofHours(1), 3);
        bucket.fault = () -> Optional.of(new Fault(status, code));

        assertEquals(bucket.last, restore(bucket, LATEST));
        assertTrue(said.contains("Cannot check whether newer files") && !said.contains("s for the store"), said);
    }
}
