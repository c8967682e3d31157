package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonObject;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group is created again with the same name and location, and without its tag. */
@Tag("restore-advice")
class EarlierGroupIT extends RecordingTest {
    @Test
    void theAdviceOfStatusBringsBackTheWritesAfterTheLastSnapshot() {
        Recorded old = recorded();
        IntStream.range(0, 50).forEach(key -> old.etcd().write("key" + key, "before"));
        old.etcd().node().run("snapshot", "save").succeeded();
        IntStream.range(49, 100).forEach(key -> old.etcd().write("key" + key, "after"));
        JsonObject written = old.etcd().all();
        awaitSaved(old.files(), KeyClient.revisionIn(written));
        kill(old.program());
        LabNode node = backedUp(loseAll(old.group()))
                .with("ETCD_AWS_SNAPSHOT_INTERVAL", "12h")
                .with("ETCD_AWS_BOOTSTRAP_WAIT_IF_BACKUP_EXISTS", "false");
        old.group().cloud().tag("etcd-aws:cluster-id", "");
        node.machine().boot();
        node.machine().supervise();
        LabGroup.awaitHealthy(List.of(node));

        Processes.Result status = Awaitility.await("the advice")
                .atMost(Duration.ofMinutes(1))
                .until(() -> node.run("status"), it -> it.stdout().contains("earlier cluster"));
        node.run(RestoringTest.adviceIn(status.stdout(), "--yes")).succeeded();

        assertEquals(100, KeyClient.keysIn(written).size());
        assertEquals(KeyClient.keysIn(written), KeyClient.keysIn(new KeyClient(node).all()), status::toString);
    }

    @Test
    void aWaitingGroupGetsItsDataBackWithThePrintedRestore() throws IOException {
        LabGroup group = waitingGroup(Optional.empty());
        LabNode node = group.node(1);

        String status = node.run("status").stdout();

        assertFalse(status.contains("the new cluster"), status);
        node.run(RestoringTest.adviceIn(status, "--yes")).succeeded();

        awaitInService(group);
        assertEquals("k\nold\n", etcdctl(group.node(2), "get k"));
    }

    @Test
    void aWaitingGroupFormsAnEmptyClusterWithThePrintedCommandOnOneNode() throws IOException {
        LabGroup group = waitingGroup(Optional.empty());

        runPrintedOnce(group.node(1));

        awaitInService(group);
        assertEquals("", etcdctl(group.node(2), "get k"));
    }

    private static void runPrintedOnce(LabNode node) {
        String doctor = node.run("doctor").stdout();
        String command = doctor.lines()
                .map(String::strip)
                .filter(it -> it.startsWith("etcd-aws --once"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(doctor));
        node.run(command.substring("etcd-aws ".length()).split(" ", -1)).succeeded();
    }

    @Test
    void aGroupWithANewNameGetsTheDataOfTheOldOneWithThePrintedRestore() throws IOException {
        LabGroup group = waitingGroup(Optional.of("old-name"));
        LabNode node = group.node(1);

        String status = node.run("status").stdout();

        assertSays(status, "the backup of another group", "/old-name", "--force-empty-cluster");
        node.run(RestoringTest.adviceIn(status, "--yes")).succeeded();

        awaitInService(group);
        assertEquals("k\nold\n", etcdctl(group.node(2), "get k"));
    }

    @Test
    void aSecondClusterFormsWithThePrintedCommandAndLeavesTheOtherBackupAlone() throws IOException {
        LabGroup group = waitingGroup(Optional.of("neighbor"));
        SnapshotStore location = store(group).group().store();
        List<String> before = location.list("neighbor/");

        runPrintedOnce(group.node(1));

        awaitInService(group);
        assertEquals("", etcdctl(group.node(2), "get k"));
        group.node(2).run("snapshot", "save").succeeded();
        group.node(2).run("snapshot", "prune").succeeded();
        assertEquals(before, location.list("neighbor/"));
    }

    /**
     * Its first node has formed a cluster with the same settings, and is gone. Two new nodes wait at the launch hook.
     *
     * @param oldName the name that the group of the first node has had, if it was another one
     */
    private LabGroup waitingGroup(Optional<String> oldName) throws IOException {
        LabGroup group = groupOf(1);
        LabNode old = backedUp(group.node(0));
        old.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(old));
        etcdctl(old, "put k old");
        old.run("snapshot", "save").succeeded();
        old.terminate();
        if (oldName.isPresent()) {
            Path location = directory.resolve("store");
            Files.move(location.resolve(group.name()), location.resolve(oldName.get()));
        }
        group.cloud().tag("etcd-aws:cluster-id", "");

        group.cloud().setHooks(true);
        group.cloud().setDesired(2);
        for (LabNode node : List.of(group.launch(), group.launch())) {
            backedUp(node).with("ETCD_AWS_RECONCILE_INTERVAL", "2s").machine().boot();
            node.machine().supervise();
        }
        Awaitility.await("the heartbeats of the launch hooks")
                .until(() -> group.aws().requests().getOrDefault("RecordLifecycleActionHeartbeat", 0L) >= 2);
        assertFalse(Files.exists(group.node(1).peersFile()));
        return group;
    }

    private static void awaitInService(LabGroup group) {
        LabGroup.awaitMembers(List.of(group.node(1), group.node(2)));
        Awaitility.await("the end of the launch hooks")
                .until(() -> group.cloud().inGroup().stream().allMatch(EmulatedInstance::inService));
    }
}
