package io.etcdaws.backup.restore;

import static io.etcdaws.backup.store.AgedBucket.END;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.BackupPruning;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.AgedBucket;
import io.etcdaws.backup.store.S3Store;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.simulation.etcd.MemberFiles;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts what commands ask of a bucket that has been in use for weeks. In real S3, their time follows from these counts. */
@Tag("thorough")
class RequestCountsTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Duration HALF_AN_HOUR = Duration.ofMinutes(30);
    private static final Duration TWO_WEEKS = Duration.ofDays(14);

    @TempDir
    Path directory = Path.of("unset");

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<BackupPruning.Changes> deleted = new ArrayList<>();
    private final CommandLines lines = new CommandLines();

    @BeforeAll
    static void setCredentials() {
        System.setProperty("aws.accessKeyId", "key");
        System.setProperty("aws.secretAccessKey", "secret");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @AfterAll
    static void end() {
        Stream.of("aws.accessKeyId", "aws.secretAccessKey").forEach(System::clearProperty);
        KIT.shutdownTestKit();
    }

    private AgedBucket bucket(Duration age, Duration perFile, int newestFiles) throws IOException {
        AgedBucket bucket = new AgedBucket(age, perFile, HALF_AN_HOUR, newestFiles);
        opened.add(bucket);
        lines.environment.put("ETCD_AWS_METADATA_ENDPOINT", "http://127.0.0.1:1");
        lines.environment.put("ETCD_AWS_SNAPSHOT_ENDPOINT", bucket.endpoint().toString());
        return bucket;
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

    private void run(String command) {
        assertEquals(ExitCode.DONE, lines.run(command + " --from " + AgedBucket.URL), lines::results);
    }

    @ParameterizedTest
    @ValueSource(strings = {"history k --since 3h", "snapshot inspect", "snapshot list"})
    void aCommandReadsNoFileTwice(String command) throws IOException {
        AgedBucket bucket = bucket(Duration.ofHours(5), Duration.ofMinutes(5), 3);

        run(command);

        assertTrue(bucket.downloaded.size() > 10, bucket.downloaded::toString);
        assertEquals(bucket.downloaded.stream().distinct().toList(), bucket.downloaded);
    }

    @Test
    void aCommandSearchesForLostFilesOnce() throws IOException {
        AgedBucket bucket = bucket(Duration.ofHours(1), Duration.ofMinutes(5), 3);
        run("snapshot list");
        int forOneSearch = bucket.requestsForVersions.getAndSet(0);

        run("snapshot inspect");

        assertEquals(forOneSearch, bucket.requestsForVersions.get());
    }

    @Tag("slow")
    @Test
    void aHistoryOfTenTimesTheFilesCostsAtMostTenTimesTheRequests() throws IOException {
        List<Integer> requests = new ArrayList<>();
        for (int seconds : List.of(300, 30)) {
            AgedBucket bucket = bucket(TWO_WEEKS, Duration.ofSeconds(seconds), 0);

            run("history k --since " + END.minus(Duration.ofHours(20)));

            assertEquals(
                    Duration.ofHours(20).toSeconds() / seconds + 1,
                    lines.results()
                            .lines()
                            .filter(it -> it.contains("  revision "))
                            .count());
            assertTrue(bucket.listings.get() < 30, bucket.listings::toString);
            requests.add(bucket.downloaded.size() + bucket.listings.get());
        }
        assertTrue(requests.get(1) <= 10 * requests.get(0), requests::toString);
    }

    /** The bucket has 500 pages of pruned changes, and 35 for each day since that time. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aRestoreOfThePastListsNeitherPrunedNorLaterChanges(int daysAgo) throws Exception {
        AgedBucket bucket = bucket(TWO_WEEKS, Duration.ofSeconds(5), 20);
        Instant asOf = END.minus(Duration.ofDays(daysAgo));
        Instant moment = asOf.minusSeconds(60);
        NodeWithKeys node = new NodeWithKeys(
                directory, false, storeOf(bucket).versions().orElseThrow().asOf(asOf));
        node.clock = END.plus(Duration.ofHours(1));

        node.restore(
                RestoreRequest.LATEST.at(PointInTime.at(moment.plusSeconds(2))).readingAsOf(Optional.of(asOf)), "");

        assertEquals(
                AgedBucket.keysAt(bucket.revisionAt(moment)).values(),
                MemberFiles.in(node.directory).read().keys().values());
        assertTrue(bucket.listings.get() < 40, bucket.listings::toString);
    }

    @Test
    void theShortcutFindsTheFirstChangesThatWereNotPruned() throws IOException {
        SnapshotStore store = storeOf(bucket(Duration.ofDays(2), Duration.ofSeconds(30), 20));
        Optional<ChangeFileName> first =
                SnapshotRepository.of(store, "etcd").changesOf(Samples.CLUSTER).first();

        assertTrue(first.isPresent());
        assertEquals(
                first,
                SnapshotRepository.of(store.versions().orElseThrow().asOf(END), "etcd")
                        .changesOf(Samples.CLUSTER)
                        .first());
    }

    /** The retention shrinks from a day to an hour. */
    private void prune(AgedBucket bucket) throws IOException {
        new BackupPruning(SnapshotRepository.of(storeOf(bucket), "etcd"), Duration.ofHours(1), END)
                .delete(_ -> {}, deleted::add);
    }

    private void assertOldestFirst(AgedBucket bucket, int files) {
        assertEquals(files, deleted.getFirst().files());
        assertEquals(files, bucket.pruned.size());
        assertEquals(bucket.pruned.stream().sorted().toList(), bucket.pruned);
    }

    @Test
    void pruningDeletesAThousandFilesWithOneRequest() throws IOException {
        AgedBucket bucket = bucket(Duration.ofHours(4), Duration.ofSeconds(5), 0);

        prune(bucket);

        assertOldestFirst(bucket, 2160);
        assertEquals(3, bucket.deletions.get());
    }

    @Test
    void aStoreWithoutDeleteObjectsIsPrunedFileByFile() throws IOException {
        AgedBucket bucket = bucket(Duration.ofHours(4), Duration.ofMinutes(5), 0);
        bucket.hasDeleteObjects = false;

        prune(bucket);

        assertOldestFirst(bucket, 36);
    }

    @Test
    void aKeyThatIsRefusedWithStatus200FailsThePruningAndEndsIt() throws IOException {
        AgedBucket bucket = bucket(Duration.ofHours(4), Duration.ofSeconds(5), 0);
        bucket.isLocked = name -> name.contains("_" + (bucket.last - 2500) + "_");

        IOException failure = assertThrows(IOException.class, () -> prune(bucket));

        assertTrue(String.valueOf(failure.getMessage()).contains("s3:DeleteObject was denied"), failure::toString);
        assertOldestFirst(bucket, 999);
    }

    @Test
    void theDataOfASnapshotStaysAsLongAsItsDescription() throws IOException {
        AgedBucket bucket = bucket(Duration.ofDays(2), HALF_AN_HOUR, 0);
        bucket.wasPruned = false;
        // The last snapshot of a day is kept. One on the full hour is never the last, whenever this test runs.
        String locked = "etcd/" + new SnapshotId(Samples.CLUSTER, END.minus(Duration.ofHours(30)));
        bucket.isLocked = (locked + ".json")::equals;

        assertThrows(IOException.class, () -> prune(bucket));

        List<String> data =
                bucket.pruned.stream().filter(it -> it.endsWith(".db.gz")).toList();
        assertTrue(data.size() > 40, data::toString);
        assertFalse(data.contains(locked + ".db.gz"));
        assertTrue(data.stream()
                .allMatch(it ->
                        bucket.pruned.subList(0, bucket.pruned.indexOf(it)).contains(it.replace(".db.gz", ".json"))));
        assertEquals(4, bucket.deletions.get(), "the changes, the descriptions, the data, and the locked file");
    }
}
