package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RestoringTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Data counts only after its etcd has stopped: in a restore, and in a shutdown. */
@Tag("restore")
class StopFirstIT extends RestoringTest {

    private static Processes.Result restoreLatest(LabNode node) {
        return node.run("snapshot", "restore", "latest", "--yes");
    }

    @Test
    void aMemberThatNoSnapshotNamesCancelsTheRestoreOfOlderData() {
        LiveGroup live = withoutRecording(groupOf(1));
        LabNode founder = live.running().getFirst();
        live.group().cloud().setDesired(2);
        LabNode late = live.join();
        LabGroup.awaitMembers(live.running());
        LabGroup.awaitHealthy(live.running());
        late.etcdctl("defrag").succeeded(); // Commits the database, so that the kill loses nothing.
        late.machine().powerOff();
        live.terminate(founder);
        LabNode fresh = live.join();
        Map<String, String> tags = live.group().tagsWithoutMarks();

        Processes.Running run = fresh.start("snapshot", "restore", "latest", "--yes");
        Awaitility.await("the tag")
                .until(() -> !run.process().isAlive()
                        || !live.group().tagsWithoutMarks().equals(tags));
        late.machine().boot();
        Processes.Result refused = run.await(LabNode.LIMIT);

        assertEnds(7, late.id() + " has newer data than the plan showed", refused);
        assertEquals(tags, live.group().tagsWithoutMarks());
        assertEquals(0, late.dataSetAside());
        late.run(adviceIn(refused, "--yes")).succeeded();
        assertEquals("k\nnew\n", late.etcdctl("get", "k").succeeded());
    }

    @Test
    void aWriteThatTheOldClusterAcknowledgesMeanwhileCancelsTheRestoreOfAFile() throws IOException {
        LiveGroup live = withoutRecording(groupOf(3));
        LabNode node = live.running().getFirst();
        List<LabNode> others = live.running().subList(1, 3);
        Path file = directory.resolve("file.db");
        node.run("snapshot", "save", file.toString()).succeeded();
        for (LabNode other : others) {
            other.machine().periodic().disable();
            other.machine().periodic().kill();
            other.machine().signal("STOP");
        }
        String[] command = {"snapshot", "restore", file.toString(), "--accept-data-loss", "--yes"};
        Processes.Running first = node.start(command);
        Awaitility.await("the wait for the others")
                .atMost(LabNode.LIMIT)
                .until(() -> Files.readString(first.stdout()).contains("Waiting for these nodes"));
        // The restoring node must not see the old cluster serve, which would cancel the restore, too.
        node.machine().periodic().disable();
        node.machine().periodic().kill();
        node.machine().etcd().disable();
        node.machine().etcd().kill();
        first.process().destroyForcibly().onExit().join();
        others.forEach(other -> other.machine().signal("CONT"));
        Awaitility.await("a write")
                .until(() -> others.get(0).etcdctl("put", "k", "late").exitCode() == 0);
        others.forEach(
                other -> other.etcdctl("defrag").succeeded()); // Commits the database, so that the kill loses nothing.
        others.forEach(other -> other.machine().powerOff());
        // If AWS answers late, members start with their own data. Two of them would be a quorum.
        List.of(node, others.get(0)).forEach(it -> it.machine().boot());

        assertEnds(7, "has newer data than the plan showed", node.run(command));

        others.get(1).machine().boot();
        Awaitility.await("the write")
                .until(() -> node.etcdctl("get", "k").stdout().equals("k\nlate\n"));
    }

    @Test
    void detachedMembersWhoseEtcdIsDownMustEndFirst() {
        LiveGroup live = withoutRecording(groupOf(3));
        List<LabNode> old = live.running();
        old.forEach(node -> node.machine().powerOff());
        live.terminate(old.get(0));
        old.subList(1, 3).forEach(node -> live.group().cloud().detach(node.id()));
        live.group().cloud().setDesired(1);
        LabNode fresh = live.join();

        assertEnds(
                7,
                "could keep the old cluster running",
                fresh.run("snapshot", "restore", "latest", "--yes", "--replace", "--accept-data-loss"));
        live.terminate(old.get(1));
        assertEnds(7, "newer data may exist at " + old.get(2).address(), restoreLatest(fresh));
        live.terminate(old.get(2));

        restoreLatest(fresh).succeeded();
        assertEquals("k\nold\n", fresh.etcdctl("get", "k").succeeded());
    }

    @Test
    void aShutdownUnderAClientLosesNoWrite() {
        LabGroup group = groupOf(3);
        LiveGroup live = live(
                        group,
                        node -> node.with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + directory.resolve("store"))
                                .with("ETCD_AWS_CHANGES_INTERVAL", "off"))
                .formed();
        List<LabNode> old = live.running();
        live.enableHooks();
        Awaitility.await("writes").until(() -> live.writer().acknowledged() > 20);
        awaitTag(group);

        group.cloud().setDesired(0);
        old.forEach(live::retire);
        Awaitility.await("all hooks").until(() -> old.stream().allMatch(live::isReleased));
        Awaitility.await("the next start of etcd")
                .until(() -> ProgramLogs.messages(old.get(0)).anyMatch(it -> it.contains("etcd stays stopped")));
        live.withoutInvariants();
        old.forEach(live::terminate);
        group.cloud().setDesired(1);

        restoreLatest(live.join()).succeeded();
        assertEquals(Set.of(), live.writer().lost());
    }
}
