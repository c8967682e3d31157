package io.etcdaws.backup.store;

import static io.etcdaws.ScriptedServer.http;
import static io.etcdaws.ScriptedServer.xml;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bucket has one file, {@code a}. */
@Tag("thorough")
class S3DownloadTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final String LARGE =
            IntStream.range(0, 700_000).mapToObj(Integer::toString).collect(Collectors.joining(" "));

    @TempDir
    Path directory = Path.of("unset");

    @AutoClose
    private final ScriptedServer server = ScriptedServer.start().otherwise(this::answer);

    private final FetchBudget budget = new FetchBudget(32, 4L << 20);
    private final List<Integer> asked = new CopyOnWriteArrayList<>();
    private final List<SnapshotStore> opened = new CopyOnWriteArrayList<>();
    private volatile String content = LARGE;

    /** By the first byte of a range. */
    private volatile IntFunction<Optional<ScriptedServer.Answer>> fault = _ -> Optional.empty();

    @BeforeAll
    static void setCredentials() {
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
    }

    @AfterEach
    void closeStores() {
        opened.forEach(SnapshotStore::close);
    }

    @AfterAll
    static void end() {
        Stream.of("aws.accessKeyId", "aws.secretAccessKey").forEach(System::clearProperty);
        KIT.shutdownTestKit();
    }

    private SnapshotStore store(DownloadCache cache) {
        opened.add(new S3Store(
                KIT.system(),
                Defaults.AWS.build(),
                URI.create("s3://bucket"),
                "us-west-2",
                Optional.of(server.url()),
                Optional.empty(),
                new DownloadResources(budget, cache)));
        return opened.getLast();
    }

    private ScriptedServer.Answer answer(ScriptedServer.Request request) {
        String etag = "\"" + content.hashCode() + "\"";
        if (request.method().equals("PUT")) {
            return http(200, "text/xml", "", "ETag: " + etag);
        }
        if (request.target().contains("list-type")) {
            return xml(
                    200,
                    "<ListBucketResult><Contents><Key>a</Key><ETag>" + etag + "</ETag></Contents></ListBucketResult>");
        }
        if (!request.header("If-Match").orElse(etag).equals(etag)) {
            return xml(412, "<Error><Code>PreconditionFailed</Code></Error>");
        }
        String[] range = request.header("Range").orElseThrow().split("[=-]", -1);
        int from = Integer.parseInt(range[1]);
        int end = Math.min(content.length(), Integer.parseInt(range[2]) + 1);
        asked.add(from);
        return fault.apply(from)
                .orElseGet(() -> http(
                        206,
                        "text/plain",
                        content.substring(from, end),
                        "ETag: " + etag,
                        "Content-Range: bytes " + from + "-" + (end - 1) + "/" + content.length()));
    }

    private static String read(SnapshotStore store) throws IOException {
        try (InputStream file = store.open("a")) {
            return new String(file.readAllBytes(), UTF_8);
        }
    }

    /** A copy of a slow request does not count. */
    private long downloadsSince(int requests) {
        return asked.stream().skip(requests).filter(from -> from == 0).limit(1).count();
    }

    @Test
    void theRangesArriveInOrderAlthoughALaterOneIsAnsweredFirst() throws IOException {
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        fault = from -> {
            if (from > 2 << 20) {
                later.complete(true);
            }
            return from < 1 << 20 || Threads.endsWithin(later, Duration.ofSeconds(30))
                    ? Optional.empty()
                    : Optional.of(xml(400, "<Error><Code>NotInParallel</Code></Error>"));
        };

        assertTrue(LARGE.equals(read(store(DownloadCache.none()))));
    }

    @Test
    void aRangeThatIsTooShortIsNoData() {
        fault = from -> Optional.of(http(206, "text/plain", "short")).filter(_ -> from > 1 << 20);

        IOException failure = assertThrows(IOException.class, () -> read(store(DownloadCache.none())));

        assertTrue(String.valueOf(failure.getMessage()).contains("has sent 5 bytes"), failure::toString);
    }

    @Test
    void aFileThatIsReplacedMeanwhileIsNotMixedWithItsSuccessor() throws IOException {
        SnapshotStore store = store(DownloadCache.in(directory));
        try (InputStream file = store.open("a")) {
            content = LARGE.replace('1', '2');

            assertThrows(IOException.class, file::readAllBytes);
        }
        assertTrue(content.equals(read(store)));
    }

    @Test
    void slowDownReducesTheRequestsAlthoughTheRepeatedOneSucceeds() throws IOException {
        content = "small";
        fault = _ ->
                Optional.of(xml(503, "<Error><Code>SlowDown</Code></Error>")).filter(_ -> asked.size() == 1);

        assertEquals("small", read(store(DownloadCache.none())));
        assertEquals(16, budget.requests());
    }

    @Test
    void anUploadDoesNotWaitForDownloadsThatHang() throws IOException {
        SnapshotStore store = store(DownloadCache.none());
        CompletableFuture<Boolean> allHang = new CompletableFuture<>();
        fault = _ -> {
            if (asked.size() >= 20) {
                allHang.complete(true);
            }
            return Optional.of(ScriptedServer.HANG);
        };
        List<Threads.Task<String>> downloads = IntStream.range(0, 20)
                .mapToObj(_ -> Threads.start("download", () -> read(store)))
                .toList();
        assertTrue(Threads.endsWithin(allHang, Duration.ofSeconds(30)));

        assertTrue(store.writeText("b", "changes"));

        downloads.forEach(Threads.Task::cancel);
        ScriptedServer.Request upload = server.requests().stream()
                .filter(it -> it.method().equals("PUT"))
                .findFirst()
                .orElseThrow();
        assertEquals(
                Optional.of("attempt=1; max=3"), upload.header("amz-sdk-request"), "not only its copy has arrived");
    }

    @Test
    void aCommandDownloadsAFileOnceEvenIfItFirstReadsOnlyTheBeginning() throws IOException {
        SnapshotStore store = store(DownloadCache.in(directory));
        store.open("a").close();
        int forBeginning = asked.size();

        assertTrue(LARGE.equals(read(store)));
        int forAll = asked.size();
        assertTrue(LARGE.equals(read(store)));

        assertEquals(0, downloadsSince(forBeginning));
        assertEquals(forAll, asked.size());
    }

    @Test
    void theNextAttemptDownloadsOnlyWhatNoListingShowsAsUnchanged() throws IOException {
        content = "first";
        DownloadCache cache = DownloadCache.in(directory);
        SnapshotStore store = store(cache);
        read(store);

        assertEquals(0, downloadsOfNextAttempt(cache, store, true));
        assertEquals(1, downloadsOfNextAttempt(cache, store, false));
        content = "repaired";
        assertEquals(1, downloadsOfNextAttempt(cache, store, true));
    }

    private long downloadsOfNextAttempt(DownloadCache cache, SnapshotStore store, boolean lists) throws IOException {
        Runnable expiry = cache.keep();
        cache.end();
        cache.begin();
        expiry.run();
        int before = asked.size();
        if (lists) {
            store.list("");
        }
        assertEquals(content, read(store));
        return downloadsSince(before);
    }

    @Test
    void downloadsThatAreNotKeptOrHaveExpiredAreGone() throws IOException {
        content = "small";
        DownloadCache cache = DownloadCache.in(directory);
        SnapshotStore store = store(cache);
        for (Runnable end : List.<Runnable>of(cache::end, () -> cache.keep().run())) {
            read(store);
            int before = asked.size();

            end.run();

            read(store);
            assertEquals(1, downloadsSince(before));
        }
    }

    @Test
    void aDiskThatFailsOnlyCostsTheSecondDownload() throws IOException {
        SnapshotStore store = store(DownloadCache.in(directory.resolve("missing")));

        assertTrue(LARGE.equals(read(store)));
        assertTrue(LARGE.equals(read(store)));
    }
}
