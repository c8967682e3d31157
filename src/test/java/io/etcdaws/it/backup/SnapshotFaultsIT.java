package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of a real etcd, with a bucket that is slow or silent, and with a location that an earlier group has used. */
@Tag("snapshots")
class SnapshotFaultsIT extends WholeProgramTest {
    private static final int MEGABYTE = 1_000_000;
    private static final Duration TIME_TO_WRITE = Duration.ofSeconds(10);

    private final CompletableFuture<Void> requestHeld = new CompletableFuture<>();
    private final CompletableFuture<Void> bucketGoesOn = new CompletableFuture<>();
    private final HttpServer bucket = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private volatile boolean holdsListings = true;

    SnapshotFaultsIT() throws IOException {
        bucket.createContext("/", this::answer);
        bucket.start();
    }

    @AfterEach
    void stopBucket() {
        bucketGoesOn.complete(null);
        bucket.stop(0);
    }

    /** Accepts every upload, but holds each part. Its listings are empty. */
    private void answer(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        boolean isListing = query.contains("list-type");
        if (query.contains("partNumber") || (isListing && holdsListings)) {
            requestHeld.complete(null);
            bucketGoesOn.join();
        }
        String upload = exchange.getRequestMethod().equals("POST") ? "<R><UploadId>1</UploadId><ETag>1</ETag></R>" : "";
        byte[] body = (isListing ? "<ListBucketResult/>" : upload).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private LabNode usingBucket(LabNode node) {
        return node.with("ETCD_AWS_SNAPSHOT_LOCATION", "s3://slow/etcd")
                .with(
                        "ETCD_AWS_SNAPSHOT_ENDPOINT",
                        "http://127.0.0.1:" + bucket.getAddress().getPort())
                .with("AWS_ACCESS_KEY_ID", "lab")
                .with("AWS_SECRET_ACCESS_KEY", "lab");
    }

    /** The second data only fits into the pages of the first, which etcd cannot reuse while it streams a snapshot. */
    @Test
    void aSlowBucketDoesNotFillTheDatabase() {
        LabGroup group = groupOf(1, Etcd.CURRENT, "--quota-backend-bytes=" + 50 * MEGABYTE);
        LabNode node = usingBucket(group.serving().node(0));
        writeThirtyMegabytes(node);
        holdsListings = false;

        var save = node.start("snapshot", "save");
        Awaitility.await("the first part").until(requestHeld::isDone);
        Awaitility.await("the end of etcd's stream")
                .atMost(Duration.ofSeconds(50))
                .until(() -> Files.readString(node.directory().resolve("etcd.log"))
                        .contains("successfully sent database snapshot"));
        node.etcdctl("del", "--prefix", "large/").succeeded();
        node.etcdctl("compaction", "--physical", "32").succeeded();
        writeThirtyMegabytes(node);
        bucketGoesOn.complete(null);

        String saved = save.await(Duration.ofMinutes(1)).succeeded();
        assertTrue(saved.contains("revision 31 at least,"), saved);
    }

    private static void writeThirtyMegabytes(LabNode node) {
        byte[] value = new byte[MEGABYTE];
        for (int key = 0; key < 30; key++) {
            new Random(key).nextBytes(value);
            assertTrue(EtcdGateway.put(node, "large/" + key, value, TIME_TO_WRITE), "write " + key + " was refused");
        }
    }

    @Test
    void aSilentBucketDoesNotDelayTheFirstStartIfTheNodesDoNotWaitForABackup() {
        LabNode node = usingBucket(groupOf(1).node(0));
        node.with("ETCD_AWS_BOOTSTRAP_WAIT_IF_BACKUP_EXISTS", "false");

        Result once = node.run("--once");

        once.succeeded();
        assertFalse(requestHeld.isDone(), "it has asked the bucket");
        assertTrue(once.took().toSeconds() < 20, once::toString);
        assertFalse(once.stderr().contains("WARN") || once.stderr().contains("ERROR"), once::toString);
    }

    @Test
    void roundsGoOnAcrossAReloadWhileTheBucketHangsAndDoctorNamesAJobThatFails(@TempDir Path directory)
            throws IOException {
        Path configuration = Files.writeString(
                directory.resolve("etcd-aws.conf"), "etcd-aws.snapshot.location = \"s3://slow/etcd\"");
        LabNode node = usingBucket(groupOf(1).node(0))
                .without("ETCD_AWS_SNAPSHOT_LOCATION")
                .knowingItsData();
        node.with("ETCD_AWS_MANAGEMENT_ADDRESS", node.address() + ":2378").with("ETCD_AWS_RECONCILE_INTERVAL", "1s");
        node.decideAndStartEtcd();
        node.start("--config", configuration.toString());
        Awaitility.await("the request that hangs").until(requestHeld::isDone);

        Path blocked = Files.createFile(directory.resolve("backup"));
        Files.writeString(configuration, "etcd-aws.snapshot { location = \"file://" + blocked + "\", interval = 10s }");
        String failure = "the job 'snapshot' has failed: ";
        // Jobs only take up a new configuration after a round, and the request hangs for longer than this.
        Awaitility.await("a round")
                .atMost(Duration.ofSeconds(50))
                .until(() ->
                        status(node).contains("backups-failing") && status(node).contains(blocked.toString()));
        Result doctor = node.run("doctor");
        assertTrue(doctor.stdout().contains("FAIL  jobs: " + failure), doctor::toString);

        Files.delete(blocked);
        Awaitility.await("the end of the condition")
                .until(() -> node.run("doctor").stdout().contains("ok    jobs: "));
    }

    private static String status(LabNode node) {
        return EtcdGateway.management(node, "/status").orElseThrow().body();
    }

    @Test
    void doctorNamesTheSnapshotsOfAnEarlierGroupIfTheNodesDoNotWaitForThem(@TempDir Path location) throws IOException {
        LabGroup group = groupOf(1);
        LabNode node = group.node(0).with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + location);
        SnapshotId id = SnapshotId.parse("a1/2026-01-01T120000Z").orElseThrow();
        Path description = location.resolve(group.name() + "/" + id + ".json");
        Files.createDirectories(description.getParent());
        Files.writeString(description, new Snapshot(id, id.at(), 500, 0, "", "3.5.16", List.of()).toJson());
        Files.createFile(location.resolve(group.name() + "/" + id + ".db.gz"));
        String advice = "etcd-aws snapshot restore " + id + " --replace";
        node.with("ETCD_AWS_BOOTSTRAP_WAIT_IF_BACKUP_EXISTS", "false").decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(node));

        Result doctor = node.run("doctor");
        assertTrue(doctor.stdout().contains(advice), doctor::toString);
    }
}
