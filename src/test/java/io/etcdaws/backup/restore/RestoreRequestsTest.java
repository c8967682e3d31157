package io.etcdaws.backup.restore;

import static io.etcdaws.ScriptedServer.xml;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.backup.changes.ChangeFileWriter;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreConsent;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.RestoreSelection;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.MemoryStore;
import io.etcdaws.backup.store.S3Store;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts what the choice of a restore asks of a bucket with 120,000 files of changes. */
@Tag("thorough")
class RestoreRequestsTest {

    private static final int FILES = 120_000;
    private static final int BETWEEN_SNAPSHOTS = 10_000;
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final ClusterId CLUSTER = new ClusterId(0xc1);
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final MemoryStore BUCKET = new MemoryStore();

    @TempDir
    Path directory = Path.of("unset");

    @AutoClose
    private final ScriptedServer server = ScriptedServer.start().otherwise(this::answer);

    private final AtomicInteger listings = new AtomicInteger();
    private final List<Long> read = new CopyOnWriteArrayList<>();
    private String deniedPrefix = "none";

    @BeforeAll
    static void fill() {
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        for (int revision = 1; revision <= FILES + 5; revision++) {
            Instant at = START.plusSeconds(revision);
            BUCKET.changes(CLUSTER, new ChangeFileName(revision, revision, at, 0, false));
            if (revision % BETWEEN_SNAPSHOTS == 0) {
                BUCKET.snapshot(CLUSTER, at, at, revision);
            }
        }
    }

    @AfterAll
    static void end() {
        Stream.of("aws.accessKeyId", "aws.secretAccessKey").forEach(System::clearProperty);
        BUCKET.files.clear();
        KIT.shutdownTestKit();
    }

    private static String parameter(ScriptedServer.Request request, String name, String otherwise) {
        return Pattern.compile("[?&]" + name + "=([^&]*)")
                .matcher(request.target())
                .results()
                .map(it -> URLDecoder.decode(it.group(1), StandardCharsets.UTF_8))
                .findFirst()
                .orElse(otherwise);
    }

    /** One page of ListObjectsV2. */
    private ScriptedServer.Answer answer(ScriptedServer.Request request) {
        listings.incrementAndGet();
        String prefix = parameter(request, "prefix", "");
        if (prefix.equals(deniedPrefix)) {
            return xml(403, "<Error><Code>AccessDenied</Code></Error>");
        }
        String after = parameter(request, "continuation-token", parameter(request, "start-after", prefix));
        StringBuilder page = new StringBuilder("<ListBucketResult>");
        for (int left = Integer.parseInt(parameter(request, "max-keys", "1000")); left > 0; left--) {
            String key = BUCKET.files.higherKey(after);
            if (key == null || !key.startsWith(prefix)) {
                return xml(200, page + "<IsTruncated>false</IsTruncated></ListBucketResult>");
            }
            String common = request.target().contains("delimiter=")
                    ? key.substring(0, key.indexOf('/', prefix.length()) + 1)
                    : "";
            page.append(
                    common.isEmpty()
                            ? "<Contents><Key>" + key + "</Key></Contents>"
                            : "<CommonPrefixes><Prefix>" + common + "</Prefix></CommonPrefixes>");
            after = common.isEmpty() ? key : common + "~";
        }
        return xml(
                200,
                page + "<IsTruncated>true</IsTruncated><NextContinuationToken>" + after
                        + "</NextContinuationToken></ListBucketResult>");
    }

    private InputStream open(String name) throws IOException {
        Optional<ChangeFileName> file = ChangeFileName.parse(name.substring(name.lastIndexOf('/') + 1));
        if (file.isEmpty()) {
            return BUCKET.open(name);
        }
        read.add(file.get().last());
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (ChangeFileWriter writer = new ChangeFileWriter(content, CLUSTER)) {
            writer.beginRevision(file.get().last(), file.get().at());
            writer.change(
                    new KeyChange(file.get().last(), ByteString.fromString("k"), ByteString.fromString("v"), 1, 0));
            writer.end();
        }
        return new ByteArrayInputStream(content.toByteArray());
    }

    /** The listings are S3's requests, and the files come from memory. */
    private SnapshotStore withFiles(SnapshotStore s3) {
        return (SnapshotStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, (_, method, arguments) -> {
                    try {
                        return method.getName().equals("open")
                                ? open((String) arguments[0])
                                : method.invoke(s3, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private RestoreSelection choose(PointInTime until) throws Exception {
        FakePorts fake = new FakePorts(directory);
        DataDirectorySwap data =
                new DataDirectorySwap(directory, new EtcdData(directory, EtcdData.Origin.SETTING, Optional.empty()));
        RestoreRequest call = RestoreRequest.LATEST.at(until).with(RestoreOption.ACCEPT_LOSS);
        try (RestoreWorkspace workspace = data.workspace();
                SnapshotStore s3 = new S3Store(
                        KIT.system(),
                        Defaults.AWS.build(),
                        URI.create("s3://bucket"),
                        "us-east-1",
                        Optional.of(server.url()))) {
            fake.snapshots = Optional.of(SnapshotRepository.of(withFiles(s3), "etcd"));
            NodeDataFinder nodes = new NodeDataFinder(
                    fake.ports(), new EtcdSnapshotTool(Path.of("unused")), data, workspace, fake.observe());
            RestoreSourceLoader loader = new RestoreSourceResolver(
                            fake.ports(), workspace, RestoreExecutor.Invocation.unattended(call, Duration.ZERO))
                    .inGroup(nodes, RestoreConsent.unattended(call));
            DataStateVersion chosen = loader.choose().candidate().version();
            assertEquals(
                    until.isLatest(),
                    loader.backup()
                            .orElseThrow()
                            .backup()
                            .lastChangesAfter(chosen)
                            .isEmpty());
            return loader.choice();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {FILES, BETWEEN_SNAPSHOTS})
    void readsOnlyTheChangesAfterItsSnapshotAndListsAFewPages(long snapshot) throws Exception {
        RestoreSelection chosen = choose(snapshot == FILES ? PointInTime.LATEST : PointInTime.atRevision(snapshot + 5));

        assertEquals(
                snapshot + 5, chosen.chosen().orElseThrow().data().version().revision());
        assertEquals(
                LongStream.rangeClosed(snapshot + 1, snapshot + 5).boxed().toList(),
                read.stream().sorted().toList());
        assertTrue(listings.get() <= 10, () -> listings + " listings: " + server.requests());
    }

    @Test
    void provesATimeWithTheFilesNearIt() throws Exception {
        long revision = 5 * BETWEEN_SNAPSHOTS + 5;
        RestoreSelection chosen =
                choose(PointInTime.at(START.plusSeconds(revision).plusMillis(500)));

        assertEquals(revision, chosen.chosen().orElseThrow().data().version().revision());
        assertTrue(read.size() <= 5 + 4, read::toString);
        assertTrue(listings.get() <= 12, () -> listings + " listings: " + server.requests());
    }

    @Test
    void aLaterClusterWithoutSnapshotsIsFoundAmongThatManyFiles() throws Exception {
        ChangeFileName later =
                BUCKET.changes(new ClusterId(0xc2), new ChangeFileName(9, 9, START.plusSeconds(2 * FILES), 0, false));
        try {
            assertEquals(
                    List.of(9L),
                    choose(PointInTime.LATEST)
                            .inventory()
                            .all(InventoryEntry.Recorded.class)
                            .map(it -> it.version().revision())
                            .toList());
        } finally {
            BUCKET.files.remove("@changes/etcd/c2/" + later);
        }
    }

    @Test
    void aSearchForLaterClustersThatFailsIsReported() throws Exception {
        deniedPrefix = "@changes/etcd/";
        String why = choose(PointInTime.LATEST)
                .inventory()
                .all(InventoryEntry.Unexamined.class)
                .findFirst()
                .orElseThrow()
                .why();
        assertTrue(why.startsWith("cannot tell whether a later cluster has recorded changes"), why);
    }
}
