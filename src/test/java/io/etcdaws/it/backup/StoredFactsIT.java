package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.rules.recovery.SignOfLife;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.SignOfLifeFiles;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.WrongValue;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store or the group's tag has a fact without which a restore would end with exit code 0 and other data. */
@Tag("advised-restore")
class StoredFactsIT extends RecordingTest {
    private static long revisionOf(LabNode node) {
        return KeyClient.revisionIn(new KeyClient(node).all());
    }

    private String store() {
        return directory.resolve("store").toString();
    }

    @Test
    void aSnapshotWithOtherKeysInItsDrillIsSuspect() throws IOException {
        LabGroup group = groupOf(2).serving();
        group.nodes().forEach(this::backedUp);
        LabNode sick = group.node(0);
        group.cloud().tag("etcd-aws:cluster-id", LabGroup.clusterId(sick));
        WrongValue.writeRight(sick);
        group.node(1).run("snapshot", "save").succeeded();
        etcdctl(sick, "put later yes");
        WrongValue.plant(sick);
        // The drill tests only the second one.
        sick.run("snapshot", "save").succeeded();
        etcdctl(sick, "put last yes");
        sick.run("snapshot", "save").succeeded();
        assertEnds(8, "the restored keys differ", sick.run("snapshot", "verify"));
        LabNode next = backedUp(loseAll(group));
        next.machine().boot();
        next.machine().supervise();

        Processes.Result refusal = next.run("snapshot", "restore", "latest", "--yes");

        assertEnds(7, "is suspect, because its drill has failed: the restored keys differ", refusal);
        assertSays(
                next.run("snapshot", "list").succeeded(),
                "suspect: its drill has failed",
                "suspect: no second member has confirmed it");
        assertEnds(
                7,
                "its drill has failed",
                next.run(
                        "snapshot",
                        "export",
                        "file://" + store(),
                        directory.resolve("etcd.db").toString()));
        Processes.Result byUrl = restore(
                next, "--yes " + store(group).urlOfData(store(group).list().getFirst()));
        assertSays(byUrl.succeeded() + byUrl.stderr(), "This snapshot is suspect, because its drill has failed");
        next.run(RestoringTest.adviceIn(refusal, "--yes")).succeeded();
        assertSays(etcdctl(next, "get " + WrongValue.KEY), WrongValue.RIGHT);
    }

    @Test
    void aSingleMemberWhoseValueRotsDoesNotRefuteItsOwnSnapshot() {
        LabGroup group = groupOf(1).serving();
        LabNode sick = group.node(0);
        WrongValue.writeRight(sick);
        Recorded cluster = recorded(group);
        awaitSaid(cluster.program(), "has the same keys as the cluster");
        // The recorder takes no further hash for a while, which would have the wrong value.
        writeUntilHashed(store(group), cluster.files(), () -> cluster.etcd().write("k", "earlier"));
        WrongValue.plant(sick);
        Processes.Result drill = sick.run("snapshot", "verify");
        assertEnds(8, "no longer has the keys that are in this snapshot", drill);
        assertSays(sick.run(RestoringTest.adviceIn(drill, "--dry-run")).succeeded(), "would export");
        awaitSaved(cluster.files(), cluster.etcd().write("k", "last"));
        kill(cluster.program());

        LabNode next = backedUp(loseAll(group));
        assertSays(restoreOn(next), "its drill has failed");

        assertEquals("k\nlast\n", etcdctl(next, "get k"));
        assertSays(etcdctl(next, "get " + WrongValue.KEY), WrongValue.RIGHT);
    }

    @Test
    void aDeletedFileOfChangesIsNoticedByTheIndexAndByASignOfLife() throws IOException {
        LabGroup group = groupOf(1).serving();
        group.node(0).with("ETCD_AWS_RECOVERY_AUTOMATIC", "on");
        Recorded cluster = recorded(group);
        awaitSaved(cluster.files(), cluster.etcd().write("k", "kept"));
        long last = cluster.etcd().write("k", "lost");
        ChangeFileName newest = awaitSaved(cluster.files(), last);
        SignOfLifeFiles signs = new SignOfLifeFiles(store(group).group(), Duration.ZERO);
        Awaitility.await("a sign of life")
                .until(() -> signs.listSince(Instant.EPOCH).stream().anyMatch(it -> it.revision() >= last));
        kill(cluster.program());
        LabNode next = backedUp(loseAll(group));
        assertSays(restore(next, "latest --yes").succeeded(), "(revision " + last + ",");
        cluster.files().delete(List.of(newest), _ -> {});

        String byIndex = "the newest files of the backup are lost: they led to revision " + last;
        assertEnds(7, byIndex, restore(next, "latest --yes"));
        assertEnds(
                7,
                byIndex,
                next.run(
                        "snapshot",
                        "export",
                        "file://" + store(),
                        directory.resolve("etcd.db").toString()));
        assertSays(next.run("snapshot", "list").stderr(), byIndex);

        ScratchDirectory.deleteTree(directory.resolve("store/@recent"));
        next.machine().boot();
        next.machine().supervise();
        Processes.Result refusal = next.run("snapshot", "restore", "latest", "--yes");
        assertEnds(7, "a sign of life shows revision " + last, refusal);
        next.run(RestoringTest.adviceIn(refusal, "--yes")).succeeded();
        assertSays(etcdctl(next, "get k"), "kept");
    }

    @Test
    void aGroupWithoutABackupStaysAboveTheLongRevisionsOfItsTaggedCluster() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode first = backedUp(group.node(0));
        etcdctl(first, "put k v");
        first.run("snapshot", "save").succeeded();
        group.cloud().tag("etcd-aws:cluster-id", LabGroup.clusterId(first));
        String url = directory.resolve("copy").toUri().toString();
        Processes.run("cp -r " + store() + " " + directory.resolve("copy"));
        // This sign makes the next restore begin where release 0.6.0 did.
        new SignOfLifeFiles(store(group).group(), Duration.ZERO)
                .write(new SignOfLife(Instant.now(), new ClusterId(0xc0), 1_000_000_000_000_000L), List.of());
        LabNode second = backedUp(loseAll(group));
        second.machine().boot();
        second.machine().supervise();
        second.run("snapshot", "restore", url, "--yes").succeeded();
        long served = new KeyClient(second).write("k", "seen by a watch");
        assertTrue(served > 1e15, () -> "revision " + served);
        LabNode third = loseAll(group);
        third.machine().boot();
        third.machine().supervise();

        String plan = third.run("snapshot", "restore", url, "--yes").succeeded();

        long restored = revisionOf(third);
        assertTrue(restored > served, () -> restored + " after " + served);
        assertSays(plan, "the new revisions have 16 digits");
        assertSays(third.etcdctl("watch", "k", "--rev=" + (served + 1)).stderr(), "compacted");
    }

    @Test
    void noSnapshotStandsInForATimeWhoseRecordedChangesAreLost() throws IOException {
        LabGroup group = groupOf(1).serving();
        Recorded cluster = recorded(group);
        long last = cluster.etcd().write("k", "lost");
        awaitSaved(cluster.files(), last);
        kill(cluster.program());
        Instant after = Instant.now();
        LabNode next = backedUp(loseAll(group));
        Processes.run("rm -r " + directory.resolve("store/@changes"));

        assertEnds(7, "they led to revision " + last, restore(next, "latest --yes --at " + after));

        // Without the index, this is a cluster that has never recorded its changes.
        Processes.run("rm -r " + directory.resolve("store/@recent"));
        assertSays(restore(next, "latest --yes --at " + after).succeeded(), "this is the last snapshot before");
    }
}
