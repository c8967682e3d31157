package io.etcdaws.it.backup;

import static io.etcdaws.it.RestoringTest.adviceIn;
import static io.etcdaws.it.RestoringTest.awaitTag;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Capability;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.platform.os.ChildProcess;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A snapshot is restored by one command, and the old cluster never comes back beside the restored one. */
@Tag("restore")
class RestoreIT extends WholeProgramTest {
    @Test
    @Capability
    void afterAllInstancesAreLostOneOfTwoRestoresAtTheSameTimeBringsAllBack() {
        LabGroup group = groupOf(1).serving();
        LabNode lost = group.node(0);
        String snapshot = directory.resolve("snapshot.db").toString();
        lost.etcdctl("put", "kept", "yes").succeeded();
        lost.etcdctl("snapshot", "save", snapshot).succeeded();
        group.cloud().tag("etcd-aws:cluster-id", LabGroup.clusterId(lost));
        lost.terminate();
        group.cloud().setDesired(3);
        LiveGroup live = live(group);
        List<LabNode> nodes = Stream.generate(live::join).limit(3).toList();

        List<Running> restores = nodes.stream()
                .limit(2)
                .map(node -> node.start("snapshot", "restore", "--yes", snapshot))
                .toList();

        List<Result> results =
                restores.stream().map(run -> run.await(LabNode.LIMIT)).toList();
        assertEquals(
                Set.of(0, 7), results.stream().map(Result::exitCode).collect(Collectors.toSet()), results::toString);
        assertTrue(results.toString().contains("another restore"), results::toString);
        live.awaitConverged();
        assertEquals("kept\nyes\n", nodes.get(2).etcdctl("get", "kept").succeeded());
        assertSameData(nodes);
    }

    @Test
    void aNodeThatHasConfirmedARestoreFormsNoClusterWhenItsNextProcessSeesNoTag() {
        LabGroup group = groupOf(2);
        LabNode node = group.node(0).knowingItsData();
        group.cloud()
                .tag("etcd-aws:cluster-id", "restoring c2 on " + group.node(1).id());
        assertEnds(6, "cluster c2 to serve", node.run("--once", "--timeout", "10s"));

        group.cloud().tag("etcd-aws:cluster-id", "");

        assertEnds(6, "the group's tag again", node.run("--once", "--timeout", "15s"));
        assertFalse(Files.exists(node.peersFile()));
    }

    /** Periodic mode would complete the tag, so it is off. */
    @Test
    void theAdviceKeepsTheWritesOfAClusterThatLosesItsQuorumWhileTheTagStillNamesItsRestore() {
        LiveGroup live = live(groupOf(2)).formed();
        LabNode left = live.running().get(0);
        awaitTag(live.group());
        left.etcdctl("put", "kept", "yes").succeeded();
        String cluster = LabGroup.clusterId(left);
        live.recorder().forget();
        left.machine().periodic().disable();
        left.machine().periodic().kill();
        live.terminate(live.running().get(1));
        Awaitility.await("the loss of the quorum")
                .until(() -> left.etcdctl("endpoint", "health").exitCode() != 0);
        live.group()
                .cloud()
                .tag("etcd-aws:cluster-id", "replacing " + cluster + " on " + left.id() + " replaces c1 data:c1:7");
        String[] advice = adviceIn(left.run("status").stdout(), "--yes");
        assertEquals(List.of("snapshot", "restore", "latest", "--yes"), List.of(advice));

        left.run(advice).succeeded();

        assertEquals("kept\nyes\n", left.etcdctl("get", "kept").succeeded());
        assertNotEquals(cluster, LabGroup.clusterId(left));
    }

    /** Debian's etcd 3.5 has no etcdutl, so etcdctl restores. */
    @Test
    void anInterruptedRestoreIsFinishedByTheNextAndWaitsForOldMembersThatAreDown() {
        LiveGroup live = live(groupOf(3, Etcd.V3_5)).formed();
        LabNode first = live.running().get(0);
        List<LabNode> others = live.running().subList(1, 3);
        awaitTag(live.group());
        first.etcdctl("put", "kept", "yes").succeeded();
        String snapshot = directory.resolve("snapshot.db").toString();
        first.run("snapshot", "save", snapshot).succeeded();
        others.forEach(node -> node.machine().powerOff());
        live.recorder().forget();

        assertEnds(
                6,
                "can still start the old cluster",
                first.run("snapshot", "restore", "--yes", snapshot, "--replace", "--timeout", "20s"));
        assertNotEquals(0, first.etcdctl("endpoint", "health").exitCode(), "the restored cluster must not start yet");

        others.forEach(node -> node.machine().boot());
        assertEnds(7, "another restore", others.getFirst().run("snapshot", "restore", "--yes", snapshot));
        for (String step : List.of("Finishing the interrupted restore", "is in place")) {
            killAfter(step, first.start("snapshot", "restore", "--yes", snapshot));
        }
        Result last = first.run("snapshot", "restore", "--yes", snapshot);

        // Periodic mode may have finished the restore before.
        assertTrue(last.exitCode() == 0 || last.stderr().contains("serves with quorum"), last::toString);
        live.awaitConverged();
        assertEquals("kept\nyes\n", others.getFirst().etcdctl("get", "kept").succeeded());
        assertSameData(live.running());
        others.forEach(node -> assertEquals(1, node.dataSetAside(), node.id()));
    }

    /** Kills a run as soon as it prints this text, unless it has already exited. */
    private static void killAfter(String said, Running run) {
        Awaitility.await(said)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> !run.process().isAlive()
                        || Files.readString(run.stdout()).contains(said));
        ChildProcess.kill(run.process());
    }

    /** Compares all nodes with etcd-aws, and with etcd's own tool at the revision of a write. */
    private static void assertSameData(List<LabNode> nodes) {
        String doctor = nodes.getFirst().run("doctor").stdout();
        assertTrue(doctor.contains("ok    same data: 3 of 3 voters were compared"), doctor);
        for (LabNode node : nodes) {
            assertEquals(
                    List.of(),
                    ProgramLogs.messages(node)
                            .filter(line -> line.contains("data differs"))
                            .toList());
        }
        String revision = nodes.getFirst()
                .etcdctl("put", "last", "yes", "--write-out=json")
                .succeeded()
                .replaceFirst("(?s).*\"revision\":(\\d+).*", "$1");
        Set<String> hashes = nodes.stream()
                .map(node -> node.etcdctl("endpoint", "hashkv", "--rev=" + revision)
                        .succeeded()
                        .split(", ", 2)[1])
                .collect(Collectors.toSet());
        assertEquals(1, hashes.size(), hashes::toString);
    }
}
