package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A restored cluster takes writes, or the plan says why not. */
@Tag("restore")
class RestoredQuotaIT extends RecordingTest {
    private static final String QUOTA = "--quota-backend-bytes=" + (16 << 20);

    @ParameterizedTest
    @EnumSource(Etcd.class)
    void historyThatWasCompactedDoesNotFillTheRestoredDatabase(Etcd version) {
        Recorded cluster = recorded(groupOf(1, version, QUOTA).serving());
        KeyClient etcd = cluster.etcd();
        etcd.call("kv/put", KeyClient.put("leased", "value", etcd.grant(3600)));
        for (int write = 1; write <= 480; write++) {
            long revision = etcd.write("key" + write % 5, write + "x".repeat(50_000));
            if (write % 80 == 0) {
                awaitSaved(cluster.files(), revision);
                etcdctl(etcd.node(), "compact --physical " + revision);
            }
        }
        etcdctl(etcd.node(), "del key0");
        JsonObject before = etcd.all();
        awaitSaved(cluster.files(), KeyClient.revisionIn(before));
        kill(cluster.program());
        LabNode next = backedUp(loseAll(cluster.group()));

        assertSays(restoreOn(next), "Compacted and defragmented the database");

        KeyClient restored = new KeyClient(next);
        assertEquals(KeyClient.keysIn(before), KeyClient.keysIn(restored.all()));
        assertTrue(restored.write("new", "x".repeat(50_000)) > KeyClient.revisionIn(before));
        assertEquals("", etcdctl(next, "alarm list").strip());
    }

    @Test
    void thePlanSaysThatTheKeysDoNotFitASmallerQuota() {
        LabNode node = groupOf(1).serving().node(0);
        for (int key = 0; key < 20; key++) {
            new KeyClient(node).write("key" + key, "x".repeat(1_000_000));
        }
        Path file = directory.resolve("large.db");
        node.run("snapshot", "save", file.toString()).succeeded();
        node.killEtcd();
        node.withEtcdFlag(QUOTA).knowingItsData().startEtcd();
        LabGroup.awaitHealthy(List.of(node));

        assertSays(
                restore(node, file + " --replace").succeeded(),
                "the quota in this group is",
                "the cluster will refuse writes",
                "--etcd-set ETCD_QUOTA_BACKEND_BYTES=");
    }
}
