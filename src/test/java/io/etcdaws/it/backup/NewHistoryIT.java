package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.released.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the backup of a cluster whose volume is put back from an earlier copy, with real etcd. */
@Tag("rollback")
class NewHistoryIT extends RecordingTest {
    private Path copyOfVolume(LabNode node) {
        Path copy = directory.resolve("volume");
        node.killEtcd();
        Processes.run("cp -a --sparse=always " + node.dataDirectory() + " " + copy);
        startEtcd(node);
        return copy;
    }

    private static void rollBack(LabNode node, Path copy) {
        node.killEtcd();
        node.wipeData();
        Processes.run("mv " + copy + " " + node.dataDirectory());
        startEtcd(node);
    }

    private static void startEtcd(LabNode node) {
        node.startEtcd();
        LabGroup.awaitHealthy(List.of(node));
    }

    /** Returns the last revision. */
    private static long write(LabNode node, String value, int times) {
        KeyClient etcd = new KeyClient(node);
        for (int done = 1; done < times; done++) {
            etcd.write("key", value);
        }
        return etcd.write("key", value);
    }

    private ChangeFileDirectory awaitHistoryAfter(ClusterId abandoned, LabGroup group) {
        ClusterId history = BackupHistories.successorOf(abandoned);
        Awaitility.await("a snapshot of the new history")
                .until(() -> !store(group).listUnmarked().of(history).isEmpty());
        return store(group).changesOf(history);
    }

    private String exported(LabNode node, String revision) throws IOException {
        Path file = directory.resolve(revision + ".db");
        return node.run("snapshot", "export", "latest", file.toString(), "--revision", revision)
                .succeeded();
    }

    @Test
    void latestMeansTheWritesAfterARollbackAndTheOldHistoryCanBeNamed() throws IOException {
        Recorded cluster = recorded();
        LabGroup group = cluster.group();
        LabNode node = group.node(0);
        ClusterId old = cluster.files().cluster();
        Path volume = copyOfVolume(node);
        long end = write(node, "abandoned", 100);
        awaitSaved(cluster.files(), end);
        node.run("snapshot", "save", "--name", "abandoned").succeeded();

        rollBack(node, volume);
        ChangeFileDirectory files = awaitHistoryAfter(old, group);
        long wanted = write(node, "wanted", 2);
        long mistake = write(node, "mistake", 1);
        awaitSaved(files, mistake);

        String abandoned = "history " + old + " was abandoned at";
        assertSays(node.run("snapshot", "list").succeeded(), abandoned, "changes of " + files.cluster());
        Awaitility.await("the status")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertSays(
                        node.run("status").stdout(),
                        "revision " + mistake,
                        "has lost writes",
                        "snapshot restore " + old + "/"));
        assertSays(node.run("snapshot", "verify").succeeded(), files.cluster() + "/", "has the same keys");
        assertEnds(7, abandoned, node.run("snapshot", "verify", "abandoned"));
        String history = node.run("history", "key", "--values").succeeded();
        assertTrue(history.contains("wanted") && !history.contains("abandoned"), history);
        etcdctl(node, "compact " + mistake);
        node.run("undo", "key", "--yes", "--revision", Long.toString(wanted)).succeeded();
        awaitSaved(files, mistake + 1);
        kill(cluster.program());

        LabNode next = backedUp(loseAll(group));
        assertEnds(7, "more than one cluster may have had revision", restore(next, "latest --revision " + wanted));
        assertSays(exported(next, end + "@" + old), "(revision " + end + ",", abandoned);
        assertSays(restore(next, directory.resolve("store").toUri() + " --yes").succeeded(), files.cluster() + "/");
        assertSays(restoreOn(next), files.cluster() + "/");
        assertEquals("key\nwanted\n", etcdctl(next, "get key"));
    }

    @Test
    void aClusterThatHasPassedItsBackupUnnoticedGetsANewHistoryToo() throws IOException {
        Recorded cluster = recorded();
        LabNode node = cluster.group().node(0);
        Path volume = copyOfVolume(node);
        long end = write(node, "abandoned", 5);
        awaitSaved(cluster.files(), end);
        kill(cluster.program());

        rollBack(node, volume);
        write(node, "unnoticed", 10);
        Processes.Running program = periodicMode(node);
        ChangeFileDirectory files = awaitHistoryAfter(cluster.files().cluster(), cluster.group());
        awaitSaved(files, write(node, "latest", 1));
        kill(program);

        assertEquals(end, cluster.files().lastNear(end).orElseThrow().last());
        LabNode next = backedUp(loseAll(cluster.group()));
        restoreOn(next);
        assertEquals("key\nlatest\n", etcdctl(next, "get key"));
    }

    @Test
    void aSnapshotBeginsTheNewHistoryWithoutPeriodicMode() {
        LabGroup group = groupOf(1).serving();
        LabNode node = backedUp(group.node(0));
        Path volume = copyOfVolume(node);
        write(node, "abandoned", 10);
        node.run("snapshot", "save").succeeded();

        rollBack(node, volume);
        write(node, "latest", 1);
        assertSays(node.run("snapshot", "save").stderr(), "it has lost writes");

        write(node, "only on the disk", 1);
        node.killEtcd();
        assertSays(restore(node, "latest --yes").succeeded(), "this node's own data (revision 3,");
        LabNode next = backedUp(loseAll(group));
        restoreOn(next);
        assertEquals("key\nlatest\n", etcdctl(next, "get key"));
    }

    @Test
    void theLastReleaseNeverRestoresAnAbandonedHistoryAsTheLatest() {
        LabGroup group = groupOf(1).serving();
        LabNode node = backedUp(group.node(0));
        Path volume = copyOfVolume(node);
        write(node, "abandoned", 10);
        node.run("snapshot", "save").succeeded();
        rollBack(node, volume);
        write(node, "latest", 1);
        node.run("snapshot", "save").succeeded();

        LabNode old = backedUp(loseAll(group)).withRelease(Release.last());
        assertSays(restore(old, "latest --yes").succeeded(), "(revision 2,");

        LabNode next = backedUp(loseAll(group));
        restoreOn(next);
        assertEquals("key\nlatest\n", etcdctl(next, "get key"));
    }

    @Test
    void aMemberThatLagsBehindTheBackupBeginsNoHistory() throws IOException {
        LabGroup group = groupOf(3).serving();
        LabNode lagging = backedUp(group.node(0));
        LabNode other = backedUp(group.node(1));

        lagging.killEtcd();
        other.etcdctlUntilAccepted("put", "key", "first");
        write(other, "saved", 100);
        other.run("snapshot", "save").succeeded();

        periodicMode(lagging);
        startEtcd(lagging);
        lagging.run("snapshot", "save").succeeded();

        awaitSaved(files(group, LabGroup.clusterId(other)), write(other, "later", 1));
        assertEquals(BackupHistories.NONE, store(group).histories());
    }
}
