package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.membership.peersfile.EtcdStartLock;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only one restore runs on a node. A restore that reads its data from a pipe stays in its plan for as long as a test needs. */
@Tag("restore")
class TwoRestoresIT extends RestoringTest {
    @Test
    void aSecondRestoreIsRefusedWhileTheFirstMakesItsPlanButNotAfterThatOneWasKilled() throws IOException {
        LiveGroup live = withoutRecording(groupOf(1));
        LabNode node = live.running().getFirst();
        String[] goBack = goBack(live, "--yes");
        Map<String, String> tags = Awaitility.await("the location of the backup")
                .until(live.group()::tagsWithoutMarks, it -> it.containsKey("etcd-aws:backup"));
        Running first = startPlanning(node, "--yes");
        String named = "another restore is running on this node: snapshot restore - (process "
                + first.process().pid() + ", since ";

        assertEnds(7, named, node.run(goBack));
        assertEnds(0, "would be refused, because " + named, node.run(goBack(live, "--dry-run")));
        assertEquals(tags, live.group().tagsWithoutMarks());
        assertEquals("k\nnew\n", node.etcdctl("get", "k").succeeded());
        assertTrue(first.process().isAlive());

        first.process().destroyForcibly().onExit().join();
        node.run(goBack).succeeded();
        assertEquals("k\nold\n", node.etcdctl("get", "k").succeeded());
    }

    @Test
    void neitherADryRunNorTheLockOfARoundRefusesARestore() throws IOException {
        LiveGroup live = withoutRecording(groupOf(1));
        LabNode node = live.running().getFirst();
        Running dryRun = startPlanning(node, "--dry-run");
        EtcdStartLock ofRound = new EtcdStartLock(node.peersFile());
        Awaitility.await("the lock").until(ofRound::tryTake);

        Running restore = node.start(goBack(live, "--yes"));
        Awaitility.await("the plan")
                .atMost(LabNode.LIMIT)
                .until(() -> !restore.process().isAlive()
                        || Files.readString(restore.stdout()).contains("Data to restore"));
        assertEquals("k\nnew\n", node.etcdctl("get", "k").succeeded());
        ofRound.release();

        restore.await(LabNode.LIMIT).succeeded();
        assertEquals("k\nold\n", node.etcdctl("get", "k").succeeded());
        assertTrue(dryRun.process().isAlive());
        dryRun.process().destroyForcibly().onExit().join();
    }

    private String[] goBack(LiveGroup live, String option) throws IOException {
        String newest = store(live.group()).list().getFirst().toString();
        return new String[] {"snapshot", "restore", newest, "--replace", option};
    }

    private Running startPlanning(LabNode node, String option) {
        Running run = node.startAnswering(directory.resolve("pipe"), "snapshot", "restore", "-", "--replace", option);
        Awaitility.await("the workspace of the plan")
                .atMost(LabNode.LIMIT)
                .until(() -> !run.process().isAlive()
                        || Files.exists(node.dataDirectory().resolve("restoring")));
        assertTrue(run.process().isAlive(), () -> run.await(LabNode.LIMIT).toString());
        return run;
    }
}
