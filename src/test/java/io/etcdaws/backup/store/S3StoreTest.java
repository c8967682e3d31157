package io.etcdaws.backup.store;

import static io.etcdaws.ScriptedServer.http;
import static io.etcdaws.ScriptedServer.xml;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.ScriptedServer;
import io.etcdaws.ScriptedServer.Answer;
import io.etcdaws.ScriptedServer.Request;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.os.Cancelling;
import io.etcdaws.platform.os.Threads;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the answers that a real S3 server in a test cannot give. Codes and statuses are those of S3's service model and its guide. */
@Tag("thorough")
class S3StoreTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final String XML = "application/xml";
    private static final String REGION = "x-amz-bucket-region: eu-central-1";
    private static final int TWO_PARTS = 5_500_000;

    @AutoClose
    private final ScriptedServer server = ScriptedServer.start().otherwise(this::answer);

    private final SnapshotStore store = open();
    private final SnapshotRepository snapshots = SnapshotRepository.of(store, "group");

    /** Holds what the next requests of an operation get in place of success. */
    private final Map<String, Queue<Function<Request, Answer>>> faults = new ConcurrentHashMap<>();

    @BeforeEach
    void setCredentials() {
        System.setProperty("aws.accessKeyId", "OLD");
        System.setProperty("aws.secretAccessKey", "secret");
    }

    @AfterEach
    void close() {
        store.close();
        Stream.of("aws.accessKeyId", "aws.secretAccessKey", "aws.useDualstackEndpoint")
                .forEach(System::clearProperty);
    }

    private SnapshotStore open() {
        return new S3Store(
                KIT.system(),
                Defaults.AWS.build(),
                URI.create("s3://bucket/etcd"),
                "us-west-2",
                Optional.of(server.url()));
    }

    private static String operation(Request request) {
        boolean ofUpload = request.target().contains("uploadId=");
        return switch (request.method()) {
            case "POST" -> ofUpload ? "Complete" : "Create";
            case "PUT" -> ofUpload ? "Part" : "Put";
            case "DELETE" -> ofUpload ? "Abort" : "Delete";
            case "HEAD" -> request.target().contains("/etcd/") ? "Head" : "HeadBucket";
            default -> request.target().contains("list-type") ? "List" : "Get";
        };
    }

    private Answer answer(Request request) {
        Function<Request, Answer> fault = faultsOf(operation(request)).poll();
        if (fault != null) {
            return fault.apply(request);
        }
        return switch (operation(request)) {
            case "Create" ->
                xml(200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
            case "Complete" ->
                xml(200, "<CompleteMultipartUploadResult><ETag>e</ETag></CompleteMultipartUploadResult>");
            case "Part", "Put" -> http(200, XML, "", "ETag: \"e\"");
            case "List" -> xml(200, "<ListBucketResult><Contents><Key>etcd/a</Key></Contents></ListBucketResult>");
            case "Get" -> http(206, XML, "data", "ETag: \"e\"", "Content-Range: bytes 0-3/4");
            case "Head" -> xml(404, "");
            case "HeadBucket" -> http(301, XML, "", REGION);
            default -> xml(204, "");
        };
    }

    private Queue<Function<Request, Answer>> faultsOf(String operation) {
        return faults.computeIfAbsent(operation, _ -> new ConcurrentLinkedQueue<>());
    }

    private void fail(String operation, int times, Answer answer) {
        faultsOf(operation).addAll(Collections.nCopies(times, _ -> answer));
    }

    private static Answer error(int status, String code, String message, String... headers) {
        return http(status, XML, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>", headers);
    }

    private List<Request> requests(String operation) {
        return server.requests().stream()
                .filter(it -> operation(it).equals(operation))
                .toList();
    }

    private static String signature(Request request) {
        return request.header("Authorization").orElseThrow();
    }

    private boolean write(int bytes) throws IOException {
        try (SnapshotStore.Upload upload = store.create("a")) {
            upload.write(new byte[bytes]);
            return upload.commit();
        }
    }

    private void run(String operation) throws IOException {
        switch (operation) {
            case "List" -> assertEquals(List.of("a"), store.list(""));
            case "Get" -> assertEquals("data", new String(store.open("a").readAllBytes(), UTF_8));
            case "Put" -> assertTrue(write(1));
            case "Part", "Complete" -> assertTrue(write(TWO_PARTS));
            case "Delete" -> store.delete("a");
            default -> store.tryToWrite();
        }
    }

    @Test
    void aTrialWriteNeedsNoValidDate() throws IOException {
        String upload = "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>";
        faultsOf("Create").add(_ -> ScriptedServer.http(200, XML, upload, "Date: today"));
        Instant before = Instant.now();

        assertFalse(store.tryToWrite().isBefore(before));
    }

    private void cancelDuring(String hanging, String operation) {
        CompletableFuture<Request> arrived = new CompletableFuture<>();
        faultsOf(hanging).add(request -> {
            arrived.complete(request);
            return ScriptedServer.HANG;
        });
        Threads.Task<String> task = Threads.start(operation, () -> {
            run(operation);
            return "done";
        });
        assertTrue(Threads.endsWithin(arrived, Duration.ofSeconds(30)));
        Cancelling.assertEnds(task);
    }

    /** Saves random data, so that it still needs two parts when it is compressed. */
    private Optional<Snapshot> saveSnapshot() throws IOException {
        byte[] content = new byte[TWO_PARTS];
        new Random(1).nextBytes(content);
        byte[] hash = SnapshotStore.sha256Digest().digest(content);
        byte[] streamed = ByteBuffer.allocate(TWO_PARTS + hash.length)
                .put(content)
                .put(hash)
                .array();
        return snapshots
                .writer()
                .saveFrom(
                        () -> new MemberSnapshot(
                                Samples.CLUSTER,
                                Samples.A.id(),
                                List.of(Samples.A),
                                "3.6.5",
                                1,
                                new ByteArrayInputStream(streamed)),
                        Samples.T0,
                        Samples.T0);
    }

    private static IOException assertSays(Executable call, String... words) {
        IOException failure = assertThrows(IOException.class, call);
        Stream.of(words)
                .forEach(it -> assertTrue(String.valueOf(failure.getMessage()).contains(it), failure::toString));
        return failure;
    }

    @ParameterizedTest
    @ValueSource(strings = {"List", "Get", "Put", "Delete", "Create", "Part", "Complete", "Abort"})
    void followsTheBucketToItsRegionAndStaysThere(String operation) throws IOException {
        fail(operation, 1, error(301, "PermanentRedirect", "Use the specified endpoint.", REGION));
        run(operation);
        run("List");
        assertTrue(signature(requests(operation).get(0)).contains("/us-west-2/s3/"));
        assertTrue(signature(requests(operation).get(1)).contains("/eu-central-1/s3/"));
        assertTrue(signature(requests("List").getLast()).contains("/eu-central-1/s3/"));
    }

    @ParameterizedTest
    @CsvSource({
        "400, AuthorizationHeaderMalformed, <Message>the region 'us-west-2' is wrong; expecting 'eu-central-1'</Message>, 0",
        "400, IllegalLocationConstraintException, '', 1",
        "307, TemporaryRedirect, <Endpoint>bucket.s3.eu-central-1.amazonaws.com</Endpoint>, 1"
    })
    void findsTheRegionIfNoHeaderNamesIt(int status, String code, String more, int questions) throws IOException {
        fail("List", 1, xml(status, "<Error><Code>" + code + "</Code>" + more + "</Error>"));
        run("List");
        assertTrue(signature(requests("List").get(1)).contains("/eu-central-1/s3/"));
        assertEquals(questions, requests("HeadBucket").size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html><body>Maintenance</body></html>"})
    void anAnswerThatIsNoListingIsNoEmptyBucket(String body) {
        fail("List", 20, xml(200, body));
        fail("Get", 20, xml(200, body));

        assertSays(() -> store.listAfter("", "", 10), "is not a listing");
        assertSays(() -> store.directories(""), "is not a listing");
        assertSays(() -> store.versions().orElseThrow().visit("", "", _ -> true), "is not a listing");
    }

    @Test
    void refusesAnEndlessList() {
        String page = "<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>"
                + "<Contents><Key>etcd/a</Key></Contents>".repeat(10_000);
        fail("List", 20, xml(200, "<ListBucketResult>" + page + "</ListBucketResult>"));
        String message = String.valueOf(
                assertThrows(IOException.class, () -> store.list("")).getMessage());
        assertTrue(message.contains("more than the limit of 100000 files"), message);
    }

    @Test
    void givesUpIfTheBucketsOwnRegionRedirects() {
        fail("List", 9, error(301, "PermanentRedirect", "Use the specified endpoint.", REGION));
        assertSays(() -> run("List"), "PermanentRedirect", "Check snapshot.endpoint");
        assertEquals(2, requests("List").size());
    }

    @ParameterizedTest
    @CsvSource({
        "Complete, 409, ConditionalRequestConflict",
        "Complete, 200, ConditionalRequestConflict",
        "Complete, 404, NoSuchUpload",
        "Complete, 400, InvalidPart",
        "Part, 404, NoSuchUpload"
    })
    @Tag("slow")
    void startsALostUploadAgain(String operation, int status, String code) throws IOException {
        fail(operation, 1, error(status, code, "It is gone."));
        fail("Abort", 1, error(404, "NoSuchUpload", "It is gone."));
        assertTrue(saveSnapshot().isPresent());
        assertEquals(3, requests("Create").size(), "two uploads, and one that reads the time between them");
        assertEquals(1, requests("Put").size(), "the description");
    }

    @Test
    void givesUpAfterThreeLostUploads() {
        fail("Complete", 9, error(409, "ConditionalRequestConflict", "A conflicting operation occurred."));
        IOException failure = assertSays(this::saveSnapshot, "ConditionalRequestConflict", "3 uploads in a row");
        assertInstanceOf(AwsCallException.class, failure.getCause());
        assertEquals(List.of(), requests("Put"));
    }

    @ParameterizedTest
    @CsvSource({"404, NoSuchUpload", "412, PreconditionFailed"})
    void recognizesItsOwnFileIfTheAnswerToTheLastRequestWasLost(int status, String code) throws IOException {
        fail("Complete", 1, ScriptedServer.RESET);
        fail("Complete", 1, error(status, code, "No."));
        fail("Abort", 1, error(404, "NoSuchUpload", "It is gone."));
        String writer = "x-amz-meta-etcd-aws-writer";
        faultsOf("Head")
                .add(_ -> http(
                        200,
                        XML,
                        "",
                        writer + ": "
                                + requests("Create").getFirst().header(writer).orElseThrow()));
        assertTrue(write(TWO_PARTS));
    }

    @ParameterizedTest
    @CsvSource({"409, ConditionalRequestConflict", "412, PreconditionFailed", "200, PreconditionFailed"})
    void leavesTheFileOfAnotherNode(int status, String code) throws IOException {
        fail("Complete", 1, error(status, code, "No."));
        fail("Head", 1, xml(200, ""));
        assertFalse(write(TWO_PARTS));
    }

    @Test
    void takesNoAnswerWithoutAResultForSuccess() {
        fail("Complete", 9, xml(200, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n    "));
        assertThrows(IOException.class, this::saveSnapshot);
        assertEquals(List.of(), requests("Put"));
    }

    @ParameterizedTest
    @CsvSource({
        "Part, 503, SlowDown",
        "Part, 400, RequestTimeout",
        "Part, 400, BadDigest",
        "Part, 400, IncompleteBody",
        "Complete, 200, InternalError",
        "Put, 409, ConditionalRequestConflict",
        "Delete, 409, OperationAborted",
        "Get, 400, KMS.ThrottlingException",
        "List, 503, ServiceUnavailable"
    })
    void repeatsARequestThatFailsForAMoment(String operation, int status, String code) throws IOException {
        fail(operation, 1, error(status, code, "Try again."));
        run(operation);
        assertEquals(
                requests(operation).get(0).target(), requests(operation).get(1).target());
    }

    @ParameterizedTest
    @CsvSource({"Part, ExpiredToken", "Complete, ExpiredToken", "Get, TokenRefreshRequired"})
    void continuesWithRenewedCredentials(String operation, String code) throws IOException {
        faultsOf(operation).add(_ -> {
            System.setProperty("aws.accessKeyId", "NEW");
            return error(400, code, "The provided token has expired.");
        });
        run(operation);
        assertTrue(signature(requests(operation).get(1)).contains("Credential=NEW/"));
        assertEquals(
                requests(operation).get(0).target(), requests(operation).get(1).target());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Put  | 403 | AccessDenied          | User: r is not authorized to perform: kms:GenerateDataKey | give it --kms-key
            Part | 403 | AccessDenied          | User: r is not authorized to perform: kms:Decrypt         | kms:GenerateDataKey and kms:Decrypt
            Put  | 400 | KMS.DisabledException | The key is disabled.                                      | is enabled
            Get  | 400 | KMS.NotFoundException | Invalid keyId                                             | KMS key exists
            Put  | 403 | AccessDenied          | Access Denied                                             | Allow the action s3:PutObject
            Put  | 403 | AccessDenied          | Access Denied                                             | ETCD_AWS_SNAPSHOT_ENCRYPTION
            Get  | 403 | AccessDenied          | with an explicit deny in a service control policy         | no further permission helps
            Get  | 404 | NoSuchBucket          | The specified bucket does not exist                       | correct snapshot.location
            Get  | 403 | InvalidObjectState    | Not valid for the storage class                           | RestoreObject
            List | 400 | ExpiredToken          | The provided token has expired.                           | gave no new ones
            List | 403 | AllAccessDisabled     | All access has been disabled                              | AWS Support
            List | 403 | InvalidAccessKeyId    | It does not exist in our records.                         | does not accept the credentials
            List | 503 | SlowDown              | Please reduce your request rate.                          | S3 throttles the bucket
            Put  | 501 | NotImplemented        | A header implies functionality that is not implemented    | If-None-Match
            """)
    void saysHowToFixALastingError(String operation, int status, String code, String message, String advice) {
        fail(operation, 9, error(status, code, message));
        IOException failure = assertSays(() -> run(operation), "s3://bucket/etcd: ", code, message, advice);
        assertInstanceOf(AwsCallException.class, failure.getCause());
    }

    private SnapshotStore storeWith(String encryption) {
        Map<String, String> variables = Map.of(
                "ETCD_AWS_SNAPSHOT_ENDPOINT", server.url().toString(), "ETCD_AWS_SNAPSHOT_ENCRYPTION", encryption);
        Settings settings =
                Settings.load(CommandLineOverrides.observing(Optional.empty(), Optional.empty()), variables);
        return SnapshotStoreFactory.open(URI.create("s3://bucket/etcd"), settings, "us-west-2", KIT.system());
    }

    /** Only the request that begins an object may have the headers, and the policy demands them there. */
    private void demandEncryption(String algorithm, String key) {
        server.otherwise(request -> {
            String sent = request.header("x-amz-server-side-encryption").orElse("")
                    + request.header("x-amz-server-side-encryption-aws-kms-key-id")
                            .orElse("");
            return sent.equals(List.of("Put", "Create").contains(operation(request)) ? algorithm + key : "")
                    ? answer(request)
                    : error(
                            403,
                            "AccessDenied",
                            "User: r is not authorized to perform: s3:PutObject with an explicit deny in a resource-based policy");
        });
    }

    @ParameterizedTest
    @CsvSource({"AES256, ''", "aws:kms, ''", "aws:kms, arn:aws:kms:us-west-2:123456789012:key/1234-abcd"})
    void theAdviceMakesEveryUploadPassAPolicyThatDemandsEncryption(String algorithm, String key) throws IOException {
        demandEncryption(algorithm, key);
        for (String operation : List.of("Put", "Part", "Create")) {
            IOException denied = assertSays(() -> run(operation), "was denied", "set ETCD_AWS_SNAPSHOT_ENCRYPTION");
            assertFalse(String.valueOf(denied.getMessage()).contains("role"), denied::toString);
        }
        try (SnapshotStore encrypting = storeWith(key.isEmpty() ? algorithm : key)) {
            encrypting.tryToWrite();
            for (int bytes : List.of(1, TWO_PARTS)) {
                try (SnapshotStore.Upload upload = encrypting.create("a")) {
                    upload.write(new byte[bytes]);
                    assertTrue(upload.commit());
                }
            }
            assertEquals("data", new String(encrypting.open("a").readAllBytes(), UTF_8));
        }
    }

    @Test
    void refusesAnUnknownEncryption() {
        String why = String.valueOf(assertThrows(ConfigurationException.class, () -> storeWith("yes"))
                .getMessage());
        assertTrue(why.contains("AES256, aws:kms, or the ARN"), why);
    }

    @Test
    void tellsAnEmptyFileFromAMissingOne() throws IOException {
        fail("Get", 1, error(404, "NoSuchKey", "The specified key does not exist."));
        assertThrows(NoSuchFileException.class, () -> store.open("a"));

        Snapshot saved = saveSnapshot().orElseThrow();
        fail("Get", 3, error(416, "InvalidRange", "The requested range is not satisfiable"));
        assertEquals(-1, store.open("a").read());
        assertSays(() -> snapshots.find(saved.id()), "it is not the description of a snapshot");
        assertSays(() -> snapshots.open(saved), ".db.gz is damaged: it is empty");
    }

    @Test
    void readsAnAnswerThatIgnoresTheRange() throws IOException {
        fail("Get", 1, http(200, XML, "data", "ETag: \"e\""));
        run("Get");
    }

    @Test
    void reachesAnotherStoreWhileTheAwsApisUseDualStackEndpoints() throws IOException {
        System.setProperty("aws.useDualstackEndpoint", "true");
        try (SnapshotStore other = open()) {
            assertEquals(List.of("a"), other.list(""));
        }
    }

    @ParameterizedTest
    @CsvSource({"List, 0", "Get, 0", "Put, 0", "Delete, 0", "Create, 0", "Part, 1", "Complete, 1", "Abort, 1"})
    void aCancellationEndsTheWaitAndAbortsTheUpload(String operation, int aborts) {
        cancelDuring(operation, operation);
        assertEquals(aborts, requests("Abort").size());
    }

    /** The SDK's own second attempt would follow only after the timeout. */
    @ParameterizedTest
    @ValueSource(strings = {"Put", "List", "Get", "Create", "Abort"})
    @Tag("slow")
    void sendsACopyOfASmallRequestThatGetsNoAnswer(String operation) throws IOException {
        fail(operation, 1, ScriptedServer.HANG);

        run(operation);

        String attempt = requests(operation).get(1).header("amz-sdk-request").orElseThrow();
        assertTrue(attempt.contains("attempt=1"), attempt);
    }

    /** Otherwise each request after an outage would wait for its copy, until the dead connections time out. */
    @Test
    @Tag("slow")
    void connectionsThatHangDoNotDelayLaterRequests() throws IOException {
        int connectionsOfAPool = 4;
        for (int hung = 0; hung < connectionsOfAPool; hung++) {
            fail("List", 1, ScriptedServer.HANG);
            run("List");
        }

        run("Put");

        // A copy has only one attempt.
        assertEquals(Optional.of("attempt=1; max=3"), requests("Put").getFirst().header("amz-sdk-request"));
    }

    @Test
    @Tag("slow")
    void aCopyRecognizesTheFileOfAnUploadWhoseAnswerWasLost() throws IOException {
        String writer = "x-amz-meta-etcd-aws-writer";
        fail("Put", 1, ScriptedServer.HANG);
        fail("Put", 1, error(412, "PreconditionFailed", "It exists."));
        faultsOf("Head")
                .add(_ -> http(
                        200,
                        XML,
                        "",
                        writer + ": "
                                + requests("Put").getFirst().header(writer).orElseThrow()));

        assertTrue(write(1));
        assertEquals(2, requests("Put").size());
    }

    @Test
    @Tag("slow")
    void aSlowUploadSucceedsAlthoughItsCopiesFail() throws IOException {
        faultsOf("Put").add(_ -> {
            Awaitility.await("two copies")
                    .atMost(Duration.ofSeconds(50))
                    .until(() -> requests("Put").size() > 2);
            return http(200, XML, "");
        });
        fail("Put", 10, error(503, "SlowDown", "Reduce your request rate."));

        assertTrue(write(1));
    }

    @Test
    @Tag("slow")
    void discardsTheUploadThatALateAnswerHasBegun() throws IOException {
        CompletableFuture<Answer> late = new CompletableFuture<>();
        faultsOf("Create").add(_ -> late.join());
        run("Create");

        late.complete(
                xml(200, "<InitiateMultipartUploadResult><UploadId>late</UploadId></InitiateMultipartUploadResult>"));

        Awaitility.await("its abort")
                .until(() ->
                        requests("Abort").stream().anyMatch(it -> it.target().endsWith("uploadId=late")));
    }

    @Test
    void aCancelledUploadEndsAlthoughItsAbortHangs() {
        fail("Abort", 1, ScriptedServer.HANG);
        cancelDuring("Part", "Part");
        assertEquals(1, requests("Abort").size());
    }

    @Test
    void aCancellationEndsTheSearchForTheRegion() {
        fail("List", 1, error(301, "PermanentRedirect", "Use the specified endpoint."));
        cancelDuring("HeadBucket", "List");
        assertEquals(1, requests("List").size());
    }

    private static String entry(String kind, String name, int second) {
        return "<%s><Key>etcd/%s</Key><VersionId>v%d</VersionId><LastModified>%s</LastModified></%s>"
                .formatted(kind, name, second, Instant.ofEpochSecond(second), kind);
    }

    private void listsVersions(String... entries) {
        fail(
                "Get",
                1,
                xml(
                        200,
                        "<ListVersionsResult><EncodingType>url</EncodingType>" + String.join("", entries)
                                + "</ListVersionsResult>"));
    }

    @ParameterizedTest
    @CsvSource({"10, ''", "11, v10", "20, v10", "21, v20", "30, v20", "31, ''"})
    void anEarlierStoreFollowsAFileAcrossTwoPagesOfVersions(int second, String version) throws IOException {
        listsVersions(
                entry("Version", "%01", 40),
                entry("DeleteMarker", "%40a%2Bb", 30),
                entry("Version", "%40a%2Bb", 20),
                "<IsTruncated>true</IsTruncated><NextKeyMarker>etcd/%40a%2Bb</NextKeyMarker><NextVersionIdMarker>v20</NextVersionIdMarker>");
        listsVersions(entry("Version", "%40a%2Bb", 10));
        SnapshotStore earlier = store.versions()
                .orElseThrow()
                .asOf(Instant.ofEpochSecond(second).plusMillis(500));

        assertEquals(version.isEmpty() ? List.of() : List.of("@a+b"), earlier.list(""));
        String next = requests("Get").get(1).target();
        assertTrue(next.contains("a%2Bb") && next.contains("version-id-marker=v20"), next);
        if (!version.isEmpty()) {
            earlier.open("@a+b").close();
            assertTrue(requests("Get").get(2).target().endsWith("versionId=" + version));
        }
        assertThrows(IOException.class, () -> earlier.delete("@a+b"));
    }

    @Test
    void theUrlOfAFileHasNoDoubleSlash() throws IOException {
        try (S3Store parent = new S3Store(
                KIT.system(),
                Defaults.AWS.build(),
                URI.create("s3://bucket/etcd/"),
                "us-west-2",
                Optional.of(server.url()))) {
            assertEquals(
                    "s3://bucket/etcd/group/",
                    SnapshotRepository.of(parent, "group").toString());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x-amz-expiration: expiry-date="Fri, 23 Dec 2012 00:00:00 GMT", rule-id="picture-deletion-rule" | picture-deletion-rule
            x-amz-expiration: expiry-date="Fri, 23 Dec 2012 00:00:00 GMT"                                  | ''
            x-amz-expiration: NotImplemented                                                               |
            ETag: "e"                                                                                      |
            """)
    void onlyAnExpiryDateShowsARuleThatDeletesAFile(String header, String rule) throws IOException {
        fail("Head", 1, http(200, XML, "", header));

        assertEquals(Optional.ofNullable(rule), store.lifecycle().orElseThrow().ruleThatExpires("a"));
    }

    @Test
    void aMissingFileHasNoRuleAndARefusalProvesNothing() throws IOException {
        SnapshotStore.Lifecycle lifecycle = store.lifecycle().orElseThrow();
        assertEquals(Optional.empty(), lifecycle.ruleThatExpires("a"));

        fail("Head", 1, xml(403, ""));
        assertThrows(IOException.class, () -> lifecycle.ruleThatExpires("a"));
    }

    @Test
    void findsAVanishedFileWithoutAListingOrADownload() throws IOException {
        store.tryToRead("a");
        assertEquals(
                List.of(Optional.of("bytes=0-0")),
                server.requests().stream().map(it -> it.header("Range")).toList());

        fail("Get", 1, error(404, "NoSuchKey", "The specified key does not exist."));
        assertThrows(IOException.class, () -> store.tryToRead("a"));
    }
}
