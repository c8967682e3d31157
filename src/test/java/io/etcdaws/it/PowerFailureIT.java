package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.it.Tools.Etcd;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first node has its files on a real ext4, which loses what was not flushed when the power fails. Requires root. */
@Tag("power")
class PowerFailureIT extends RestoringTest {
    private final List<Path> disks = new ArrayList<>();

    private LabGroup groupWithDisk(int size) {
        LabGroup group = groupOf(size, Etcd.CURRENT, "--unsafe-no-fsync=false");
        newDisk(group.node(0).directory());
        return group;
    }

    private Path newDisk(Path mountPoint) {
        disk(mountPoint, "create");
        disks.add(mountPoint);
        return mountPoint;
    }

    @AfterEach
    void removeDisks() {
        disks.forEach(it -> disk(it, "remove"));
    }

    private static void disk(Path mountPoint, String action) {
        Processes.run("/usr/bin/python3 scripts/lab/emulators/power_disk.py " + mountPoint + " " + action);
    }

    private static void failPower(LabNode node, String loss) {
        node.machine().powerOff();
        disk(node.directory(), loss);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONTENT", "EVERYTHING"})
    void aRepeatedRestoreKeepsTheMomentOfItsFirstRun(String loss) {
        LiveGroup live = withoutRecording(groupWithDisk(2));
        LabNode node = live.running().get(0);
        LabNode late = live.running().get(1);
        Instant meant = Instant.now().plusSeconds(2);
        // The restore waits until this node has confirmed it.
        late.machine().periodic().disable();
        late.machine().periodic().kill();
        awaitTime(meant.plusSeconds(15));
        node.run("snapshot", "save").succeeded();
        Instant saved = Instant.now();
        long ago = Duration.between(meant, saved).toSeconds();
        String[] command = {"snapshot", "restore", "latest", "--at", ago + " seconds ago", "--replace", "--yes"};
        Processes.Running restore = node.start(command);
        Awaitility.await("the tag of the restore")
                .failFast(() -> !restore.process().isAlive())
                .until(() -> live.group().cloud().tags().toString().contains("replacing "));

        RecordingTest.kill(restore);
        failPower(node, loss);
        node.machine().boot();
        late.machine().periodic().enable();
        awaitTime(saved.plusSeconds(ago + 2));
        Processes.Result repeated = node.run(command);

        RecordingTest.assertSays(repeated.succeeded(), "Finishing the interrupted restore");
        failPower(node, loss);
        node.machine().boot();
        LabGroup.awaitMembers(live.running());
        assertEquals("k\nold\n", node.etcdctl("get", "k").succeeded());
    }

    private static void awaitTime(Instant time) {
        Awaitility.await(time.toString()).until(() -> Instant.now().isAfter(time));
    }

    @Test
    void aSnapshotThatWasReportedIsInItsDirectory() throws IOException {
        LabGroup group = groupOf(1).serving();
        Path store = newDisk(directory.resolve("store"));
        group.node(0).run("snapshot", "save", "file://" + store).succeeded();

        disk(store, "EVERYTHING");

        List<Snapshot> saved = store(group).catalog().readable();
        assertEquals(1, saved.size());
        try (InputStream checked = store(group).open(saved.getFirst())) {
            assertTrue(checked.readAllBytes().length > saved.getFirst().size());
        }
    }

    @Test
    void aFirstStartKeepsItsDecisionAndThenItsData() throws IOException {
        LabNode node = groupWithDisk(1).node(0).knowingItsData();
        Files.createDirectory(node.dataDirectory());
        node.onceSucceeds();
        String decided = node.peers();

        failPower(node, "EVERYTHING");

        assertEquals(decided, node.peers());
        assertEquals(node.id() + "\n", Files.readString(node.dataDirectory().resolve("etcd-aws-instance")));
        node.machine().boot();
        LabGroup.awaitHealthy(List.of(node));
        node.etcdctl("put", "k", "kept").succeeded();
        failPower(node, "CONTENT");
        node.machine().boot();
        LabGroup.awaitHealthy(List.of(node));
        assertEquals("k\nkept\n", node.etcdctl("get", "k").succeeded());
    }

    @Test
    void aRebuildGoesOnAndKeepsTheDamagedDataAside() {
        LiveGroup live = live(groupWithDisk(3)).formed();
        LabNode sick = live.running().get(0);
        live.mayLeave(sick.id());
        live.mayBeUnaudited(_ -> true); // The log is on that disk.
        sick.machine().powerOff();
        Spoiling.damageDatabase(sick);
        Processes.run("sync -f " + sick.directory());
        sick.machine().boot();
        Awaitility.await("the data to be set aside").until(() -> sick.dataSetAside() > 0);

        failPower(sick, "EVERYTHING");
        sick.machine().boot();

        live.verify();
        assertTrue(sick.dataSetAside() > 0);
    }
}
