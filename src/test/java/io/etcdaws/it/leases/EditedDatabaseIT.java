package io.etcdaws.it.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonObject;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.DatabaseMover;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each supported etcd takes a database that etcd-aws has edited for its own. */
@Tag("leases")
class EditedDatabaseIT extends RecordingTest {
    private static final List<String> BUCKETS =
            List.of("alarm auth authRoles authUsers cluster key lease members members_removed meta".split(" "));

    @ParameterizedTest
    @EnumSource(Etcd.class)
    void aLargeDatabaseGoesBackWithoutItsLeasedKeys(Etcd version) throws IOException {
        LabNode node =
                groupOf(1, version, "--max-txn-ops=1000").serving().node(0).knowingItsData();
        KeyClient etcd = new KeyClient(node);
        long ended = etcd.grant(3600);
        long lasting = etcd.grant(3600);
        for (int turn = 0; turn < 5; turn++) {
            putMany(etcd, "plain/" + turn, 0);
            putMany(etcd, "leased/" + turn, turn % 2 == 0 ? ended : lasting);
        }
        Path file = directory.resolve("saved.db");
        node.etcdctl("snapshot", "save", file.toString()).succeeded();
        assertMovingEqualsCopying(file, version);

        etcdctl(node, "lease revoke " + Long.toHexString(ended));
        putMany(etcd, "leased/1", lasting);
        etcd.call("kv/put", KeyClient.put("leased/large", "x".repeat(1_200_000), etcd.grant(3600)));
        Map<String, String> expected = KeyClient.keysIn(keysOf(etcd));
        etcdctl(node, "del --prefix plain/");
        node.machine().boot();
        node.run("snapshot", "restore", file.toString(), "--replace", "--yes").succeeded();

        assertEquals(expected, KeyClient.keysIn(keysOf(etcd)));
        // etcd now splits and merges the pages that it has not written itself.
        etcdctl(node, "lease revoke " + Long.toHexString(lasting));
        etcdctl(node, "compact --physical " + etcd.write("last", ""));
        node.etcdctl("snapshot", "save", file.toString()).succeeded();
        assertEquals(KeyClient.revisionIn(keysOf(etcd)), toolOf(version).revision("the edited database", file));
        assertEquals(5002, KeyClient.keysIn(keysOf(etcd)).size(), "the plain keys, the large one, and the last one");
    }

    private static JsonObject keysOf(KeyClient etcd) {
        return etcd.call("kv/range", KeyClient.range("\0", "\0").replace("}", ",\"keys_only\":true}"));
    }

    private static void putMany(KeyClient etcd, String prefix, long lease) {
        etcd.call(
                "kv/txn",
                IntStream.range(0, 1000)
                        .mapToObj(key ->
                                "{\"request_put\":" + KeyClient.put(prefix + "/" + key, "x".repeat(500), lease) + "}")
                        .collect(Collectors.joining(",", "{\"success\":[", "]}")));
    }

    private void assertMovingEqualsCopying(Path file, Etcd version) throws IOException {
        EtcdSnapshotTool tool = toolOf(version);
        EtcdSnapshotTool.NewMember member = new EtcdSnapshotTool.NewMember("new", "http://127.0.0.1:2380", "token");
        Path copied = directory.resolve("copied");
        Path moved = directory.resolve("moved");
        Path original = Files.copy(file, directory.resolve("original.db"));
        tool.restore(file, copied, member, 1000);

        DatabaseMover.move(original, moved, small -> {
            assertFalse(Files.size(small) > 100_000, "the tool gets no keys");
            tool.restore(small, moved, member, 1000);
        });

        assertFalse(Files.exists(original));
        for (String bucket : BUCKETS) {
            assertEquals(entriesOf(copied, bucket), entriesOf(moved, bucket), bucket);
        }
    }

    private static EtcdSnapshotTool toolOf(Etcd version) {
        return new EtcdSnapshotTool(Path.of(version.binary(version == Etcd.V3_4 ? "etcdctl" : "etcdutl")));
    }

    private static List<ByteBuffer> entriesOf(Path data, String bucket) throws IOException {
        List<ByteBuffer> entries = new ArrayList<>();
        try (DatabaseFile file = new DatabaseFile(data.resolve(DatabaseFile.IN_DATA_DIRECTORY))) {
            file.visit(bucket, (key, value) -> entries.addAll(List.of(key, value)));
        }
        return entries;
    }
}
