package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.Records;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.it.Certificates;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows what a restore advises when other nodes reject it, hang or are lost, until the cluster serves the data. */
@Tag("restore-advice")
class RestoreAdviceIT extends RestoringTest {
    private static Result restore(LabNode node, String arguments) {
        node.with("ETCD_AWS_LOG_LEVEL", "info").with("ETCD_AWS_LOG_FORMAT", "text");
        return node.run(("snapshot restore --yes " + arguments).split(" ", -1));
    }

    private static void awaitValue(String value, LabNode node) {
        Awaitility.await("k on " + node.id())
                .untilAsserted(() -> assertEquals(
                        "k\n" + value + "\n", node.etcdctl("get", "k").stdout()));
    }

    @Test
    void withTlsAMissingCertificateIsNamedAndNodesThatHangAreTerminated() {
        LabGroup group = groupOf(3);
        LiveGroup live = withASnapshot(group, Certificates.create(directory, group)::protect);
        LabNode survivor = live.running().get(0);
        List<LabNode> others = live.running().subList(1, 3);
        String options = survivor.variable("ETCD_CURLOPTS");
        survivor.with("ETCD_CURLOPTS", options.replaceFirst(" --cert.*", ""));
        assertEnds(7, "etcd.tls.*", restore(survivor, "latest"));
        survivor.with("ETCD_CURLOPTS", options);

        others.forEach(node -> node.machine().signal("STOP"));
        assertEnds(7, "Terminate an instance only if it cannot come back", restore(survivor, "latest"));
        others.forEach(live::terminate);
        LabNode fresh = live.join();
        restore(fresh, "latest").succeeded();

        awaitValue("new", fresh);
    }

    @Test
    void anotherNodeRestoresAfterTheRestoringOneIsLost() throws IOException {
        LiveGroup live = withASnapshot(groupOf(2), _ -> {});
        LabNode lost = live.running().get(0);
        LabNode other = live.running().get(1);
        awaitValue("new", other);
        other.machine().etcd().disable();
        other.machine().etcd().signal("TERM");
        other.machine().periodic().disable();
        other.machine().periodic().kill();
        Awaitility.await("the advice")
                .untilAsserted(() -> assertEnds(7, "which may have later changes", restore(lost, "latest --dry-run")));
        assertEnds(6, "can still start the old cluster", restore(lost, "latest --accept-data-loss --timeout 20s"));
        lost.machine().powerOff();

        assertEnds(7, "If that instance is lost, terminate it first", restore(other, "latest"));
        live.terminate(lost);
        live.group().cloud().setDesired(1);
        assertEnds(6, "systemctl start etcd", restore(other, "latest --timeout 20s"));
        other.machine().etcd().enable();
        awaitValue("new", other);

        Records.age(other.dataDirectory(), Duration.ofMinutes(11));
        assertEnds(7, "nothing needs to be restored", restore(other, "latest"));
    }

    @Test
    void theAdviceForNodesThatHangLosesNothingIfTheyRecover() {
        LiveGroup live = withASnapshot(groupOf(3), _ -> {});
        LabNode survivor = live.running().get(0);
        List<LabNode> others = live.running().subList(1, 3);
        others.forEach(node -> node.machine().signal("STOP"));
        String[] advice = adviceIn(restore(survivor, "latest"), "--yes");

        others.forEach(node -> node.machine().signal("CONT"));
        LabGroup.awaitHealthy(live.running());

        assertEnds(7, "nothing needs to be restored", survivor.run(advice));
        awaitValue("new", survivor);
    }

    @Test
    void aRelativeTimeMeansTheSameAfterAKill() throws IOException {
        LiveGroup live = withASnapshot(groupOf(1), node -> node.with("ETCD_AWS_CHANGES_INTERVAL", "1s"));
        LabNode node = live.running().get(0);
        // The restore waits for this instance, which is switched off.
        LabNode silent = live.group().launch();
        String[] command = {"snapshot", "restore", "latest", "--at", "2 seconds ago", "--replace", "--yes"};
        ChangeFileDirectory files = store(live.group()).changesOf(ClusterId.parseHex(LabGroup.clusterId(node)));
        Instant recorded = RecordingTest.awaitSaved(files, KeyClient.revisionIn(new KeyClient(node).all()))
                .at();
        Awaitility.await("the last write to be older than that")
                .until(() -> Instant.now().isAfter(recorded.plusSeconds(4)));
        Processes.Running first = node.start(command);
        Awaitility.await("its time")
                .until(() -> Files.readString(first.stdout()).contains("'2 seconds ago' is"));
        node.etcdctl("put", "k", "mistake").succeeded();
        Awaitility.await("the tag")
                .until(() -> live.group().cloud().tags().toString().contains("replacing "));
        first.process().destroyForcibly().onExit().join();
        silent.terminate();

        String said = node.run(command).succeeded();

        assertTrue(said.contains("Finishing the interrupted restore"), said);
        awaitValue("new", node);
    }
}
