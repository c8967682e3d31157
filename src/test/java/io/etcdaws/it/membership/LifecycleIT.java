package io.etcdaws.it.membership;

import static io.etcdaws.it.RestoringTest.awaitTag;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.sandbox.aws.ControlledGroup;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests ordinary events in the life of an auto scaling group, as AWS documents them. */
@Tag("periodic")
class LifecycleIT extends WholeProgramTest {
    @Test
    void twoOfThreeSpotInstancesWithBothNoticesLeaveAtOnce() {
        LiveGroup live = live(groupOf(3)).formed();
        live.enableHooks();
        List<LabNode> interrupted = live.running().subList(0, 2);

        interrupted.forEach(live::retire);
        interrupted.forEach(node -> live.aws().interrupt(node.id()));

        interrupted.forEach(live::awaitLeft);
        interrupted.forEach(live::terminate);
        live.verify();
    }

    @Test
    void instancesThatReturnToTheWarmPoolLeaveAndJoinAgainWhenTheyAreNeeded() {
        LiveGroup live = live(groupOf(3)).formed();
        live.enableHooks();
        ControlledGroup emulatedGroup = live.group().cloud();
        List<LabNode> returning = live.running().subList(0, 2);

        emulatedGroup.setDesired(1);
        for (LabNode node : returning) {
            live.mayLeave(node.id());
            emulatedGroup.returnToWarmPool(node.id());
        }

        for (LabNode node : returning) {
            Awaitility.await("the completed hook")
                    .until(() -> live.lifecycle(node).equals("Warmed:Running"));
            live.awaitLeft(node);
        }
        emulatedGroup.setDesired(2);
        live.terminate(returning.get(1));
        emulatedGroup.resume(returning.get(0).id());
        Awaitility.await("the launch hook")
                .until(() -> live.lifecycle(returning.get(0)).equals("InService"));
        live.verify();
    }

    @Test
    void votersKeepTheirVotesWhileTheirConnectionsAreDrained() {
        LiveGroup live = live(groupOf(3)).formed();
        live.enableHooks();
        List<LabNode> drained = live.running().subList(0, 2);

        drained.forEach(node -> live.group().cloud().drain(node.id()));

        drained.forEach(node -> awaitLogged(node, "its replacement to become a voter"));
        int before = live.writer().acknowledged();
        Awaitility.await("more writes").until(() -> live.writer().acknowledged() > before + 80);
        live.verify();
    }

    @Test
    void aShutdownWaitsUntilASnapshotHasEveryWrite() throws IOException {
        Path store = directory.resolve("snapshots");
        LabGroup group = groupOf(3);
        LiveGroup live = live(
                        group,
                        node -> node.with(
                                "ETCD_AWS_SNAPSHOT_LOCATION", store.toUri().toString()))
                .formed();
        live.enableHooks();
        SnapshotRepository snapshots = SnapshotRepository.of(new DirectoryStore(store), group.name());
        Awaitility.await("a regular snapshot").until(() -> !snapshots.list().isEmpty());
        for (int key = 0; key < 200; key++) {
            assertTrue(EtcdGateway.put(group.node(0), "key " + key, new byte[1], Duration.ofSeconds(20)));
        }
        long revision = EtcdGateway.status(group.node(0), Duration.ofSeconds(20))
                .join()
                .orElseThrow()
                .getAsJsonObject("header")
                .get("revision")
                .getAsLong();
        Path away = Files.move(store, directory.resolve("away"));
        Files.createFile(store);

        group.cloud().setDesired(0);
        group.nodes().forEach(live::retire);

        group.nodes().forEach(node -> awaitLogged(node, "cannot save a last snapshot: cannot create " + store));
        group.nodes().forEach(node -> assertEquals("Terminating:Wait", live.lifecycle(node)));
        Files.delete(store);
        Files.move(away, store);
        Awaitility.await("a completed hook").until(() -> group.nodes().stream().anyMatch(live::isReleased));
        long saved = snapshots.catalog().readable().stream()
                .mapToLong(Snapshot::revision)
                .max()
                .orElseThrow();
        assertTrue(saved >= revision, () -> saved + " is before " + revision);
        Awaitility.await("all hooks").until(() -> group.nodes().stream().allMatch(live::isReleased));
    }

    @Test
    void weightedInstancesFormACluster() {
        LabGroup group = groupOf(3);
        group.cloud().setWeight(2);

        live(group).formed().verify();
    }

    @Test
    void aGroupThatIsInUseGetsItsTagLater() {
        LabGroup group = groupOf(1);
        AtomicBoolean inUse = new AtomicBoolean(true);
        group.aws()
                .failApis(action -> action.equals("CreateOrUpdateTags") && inUse.getAndSet(false)
                        ? EmulatedOutage.RESOURCE_IN_USE
                        : EmulatedOutage.NONE);

        live(group).formed();

        awaitTag(group);
        assertFalse(inUse.get());
        assertFalse(hasLogged(group.node(0), "cannot tag the group"));
    }

    private static void awaitLogged(LabNode node, String text) {
        Awaitility.await(node.id() + " to log '" + text + "'").until(() -> hasLogged(node, text));
    }

    private static boolean hasLogged(LabNode node, String text) {
        return ProgramLogs.messages(node).anyMatch(message -> message.contains(text));
    }
}
