package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.RecordingTest;
import java.time.Instant;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code --at} for a write that the cluster has acknowledged while the recorder's member stalled. */
@Tag("replay")
class StalledRecorderIT extends RecordingTest {
    private record Stall(long revision, Instant time, Result undo) {}

    @Test
    void thePlanNamesTheRevisionThatIncludesAWriteWhichTheRecorderSawLate() {
        Recorded cluster = recorded(groupOf(3).serving());
        LabNode node = cluster.etcd().node();

        // On a busy machine, the stall can get so long that the time is refused.
        Stall stall = Awaitility.await("an accepted time")
                .pollInSameThread()
                .until(() -> stall(cluster), it -> it.undo().exitCode() == 0);

        String including = "--revision " + stall.revision();
        assertSays(
                stall.undo().stdout(),
                "Back to revision " + (stall.revision() - 1),
                "is proven to have all writes up to",
                "etcd-aws undo key " + including);
        assertSays(
                restore(node, "latest --replace --at " + stall.time()).succeeded(),
                "is proven to have all writes up to",
                "snapshot restore latest " + including + "@");
        Instant quiet = Instant.now();
        String exact =
                node.run("undo", "key", "--dry-run", "--at", quiet.toString()).succeeded();
        assertFalse(exact.contains("left out"), exact);

        cluster.etcd().write("key", "mistake");
        node.run(("undo key --yes " + including).split(" ", -1)).succeeded();
        assertEquals("key\nacknowledged\n", etcdctl(node, "get key"));
    }

    private static Stall stall(Recorded cluster) throws InterruptedException {
        LabNode node = cluster.etcd().node();
        LabNode leader = cluster.group().nodes().stream()
                .filter(LabGroup::leads)
                .findFirst()
                .orElseThrow();
        awaitSaved(cluster.files(), cluster.etcd().write("key", "old"));
        node.machine().etcd().signal("STOP");
        long revision = new KeyClient(leader).write("key", "acknowledged");
        Instant time = Instant.now();
        Thread.sleep(300); // The length of the stall.
        node.machine().etcd().signal("CONT");
        awaitSaved(cluster.files(), revision);
        return new Stall(revision, time, node.run("undo", "key", "--dry-run", "--at", time.toString()));
    }
}
