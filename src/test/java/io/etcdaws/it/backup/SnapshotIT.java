package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.etcdaws.Samples;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.it.Capability;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.S3Server;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Snapshots of a real etcd in a real S3 server. */
@Tag("s3-server")
@Tag("snapshots")
class SnapshotIT extends WholeProgramTest {
    private static final int MEGABYTE = 1_000_000;

    @BeforeAll
    static void startServer() throws IOException {
        S3Server.start();
    }

    /** So large that S3 needs several parts, and random, so that it cannot be compressed. */
    private static byte[] random(int seed, int size) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    @Test
    @Capability
    void savesListsAndVerifiesASnapshotWithTheSmallHeapThatTheLauncherAllows() {
        saveListAndVerify(Etcd.CURRENT);
    }

    @Test
    void verifiesASnapshotOfAnEtcdWithoutEtcdutl() {
        saveListAndVerify(Etcd.V3_4);
    }

    private void saveListAndVerify(Etcd version) {
        LabNode node =
                S3Server.use(groupOf(1, version).serving().node(0), "saved").without("JVM_OPTIONS");
        for (int key = 0; key < 25; key++) {
            assertTrue(EtcdGateway.put(node, "key " + key, random(key, MEGABYTE), Duration.ofSeconds(10)));
        }
        long revision = KeyClient.revisionIn(new KeyClient(node).call("maintenance/status", "{}"));

        String id = node.run("snapshot", "save").succeeded().replaceAll("^saved | .*\n$", "");

        String listed = node.run("snapshot", "list").succeeded();
        assertTrue(listed.startsWith(id + "  revision " + revision + " at least, "), listed);
        String verified = node.run("snapshot", "verify").succeeded();
        assertTrue(verified.contains("has the same keys as the cluster"), verified);

        node.with("AWS_ACCESS_KEY_ID", "reader").with("AWS_SECRET_ACCESS_KEY", "reader");
        assertEnds(5, "s3:PutObject was denied", node.run("snapshot", "save"));
    }

    @Test
    void retriesTemporaryS3Errors() throws IOException {
        Iterator<Integer> answers = List.of(503, 500, 200).iterator();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            byte[] nothing = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(answers.next(), nothing.length);
            exchange.getResponseBody().write(nothing);
            exchange.close();
        });
        server.start();
        try (SnapshotStore store = S3Server.store(
                "retried", "http://127.0.0.1:" + server.getAddress().getPort())) {
            assertEquals(List.of(), store.list(""));
            assertFalse(answers.hasNext());
        } finally {
            server.stop(0);
        }
    }

    @Test
    void prunesMoreThanAThousandSnapshotsAndNoneOfAnotherGroup() throws IOException {
        LabGroup group = groupOf(1);
        LabNode node = S3Server.use(group.node(0), "pruned");
        try (SnapshotStore store = S3Server.store("pruned", S3Server.URL)) {
            Instant newest = Instant.parse("2026-01-31T12:00:00Z");
            IntStream.range(0, 1100)
                    .parallel()
                    .forEach(hours -> describe(store, group.name(), newest.minus(Duration.ofHours(hours))));
            IntStream.range(2000, 2009)
                    .forEach(days -> describe(store, group.name() + "-2", newest.minus(Duration.ofDays(days))));

            long deleted = node.run("snapshot", "prune").succeeded().lines().count();

            assertEquals(
                    1100,
                    deleted + SnapshotRepository.of(store, group.name()).list().size());
            assertTrue(deleted > 1000, () -> "only " + deleted);
            assertEquals(
                    9, SnapshotRepository.of(store, group.name() + "-2").list().size());
        }
    }

    private static void describe(SnapshotStore store, String group, Instant at) {
        Snapshot snapshot = new Snapshot(new SnapshotId(Samples.CLUSTER, at), at, 1, 0, "", "3.5.16", List.of());
        try (SnapshotStore.Upload file = store.create(group + "/" + snapshot.id() + ".json")) {
            file.write(snapshot.toJson().getBytes(StandardCharsets.UTF_8));
            file.commit();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void keepsTheFirstOfTwoLargeFilesWithOneNameAndNoneThatIsNotComplete() throws IOException {
        byte[] kept = random(1, 20 * MEGABYTE);
        try (SnapshotStore store = S3Server.store("written", S3Server.URL)) {
            try (SnapshotStore.Upload first = store.create("name");
                    SnapshotStore.Upload second = store.create("name");
                    SnapshotStore.Upload incomplete = store.create("other")) {
                first.write(kept);
                second.write(random(2, 20 * MEGABYTE));
                incomplete.write(kept);
                assertTrue(first.commit());
                assertFalse(second.commit());
            }

            assertEquals(List.of("name"), store.list(""));
            assertArrayEquals(kept, store.open("name").readAllBytes());
        }
    }
}
