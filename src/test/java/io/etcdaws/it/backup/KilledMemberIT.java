package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.DatabaseFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a restore from a member whose last writes are only in its write-ahead log. */
@Tag("survivor")
class KilledMemberIT extends RecordingTest {
    @Test
    void theLastWritesOfAKilledEtcdAreRestored() throws IOException {
        // This etcd saves its database so seldom that the kill always comes first.
        LabGroup group =
                groupOf(1, Etcd.CURRENT, "--backend-batch-interval=10m").serving();
        LabNode node = backedUp(group.node(0));
        KeyClient etcd = new KeyClient(node);
        etcd.write("saved", "in both");
        node.etcdctl("defrag").succeeded(); // Commits the database.
        node.run("snapshot", "save").succeeded();
        etcd.call("kv/put", KeyClient.put("leased", "value", etcd.grant(600)));
        etcd.write("large", "x".repeat(200_000));
        long last = etcd.write("last", "acknowledged");
        Map<String, String> acknowledged = KeyClient.keysIn(etcd.all());
        node.killEtcd();
        assertTrue(ChangeReplayer.revisionOf(node.dataDirectory().resolve(DatabaseFile.IN_DATA_DIRECTORY)) < last);

        assertSays(
                node.run(
                                "snapshot",
                                "export",
                                "latest",
                                directory.resolve("export.db").toString())
                        .succeeded(),
                "this node's own data (revision " + last + ",");
        Processes.Running restore = node.start("snapshot", "restore", "latest", "--replace", "--yes");
        Awaitility.await("the restored data")
                .until(() -> Files.readString(restore.stdout()).contains("The restored data is in place")
                        || !restore.process().isAlive());
        node.decideAndStartEtcd();

        assertSays(restore.await(LabNode.LIMIT).succeeded(), "of etcd's log, up to revision " + last);
        assertEquals(acknowledged, KeyClient.keysIn(etcd.all()));
    }

    /** Each row has what happens to the log, a command that does so at the offset of the last value, and whether acknowledged writes may be lost. */
    private static final String LOGS = """
            it is whole                         | true                                                         | false
            a crash has torn its last record    | truncate -s $(((AT + 1024) / 512 * 512)) $LOG; truncate -s 64M $LOG | false
            it is cut off in a record           | truncate -s $((AT + 1024)) $LOG                              | true
            a byte of its last write is wrong   | printf y >byte; dd if=byte of=$LOG bs=1 seek=$AT conv=notrunc  | true
            a sector in its middle is empty     | dd if=/dev/zero of=$LOG bs=512 seek=$((AT / 512 - 8)) count=1 conv=notrunc | true
            """;

    @TestFactory
    Stream<DynamicTest> aBrokenLogNeedsConsentAndOneThatACrashLeavesDoesNot() {
        LabNode node = backedUp(groupOf(1, Etcd.CURRENT, "--backend-batch-interval=10m")
                .serving()
                .node(0));
        KeyClient etcd = new KeyClient(node);
        etcd.write("saved", "in both");
        node.etcdctl("defrag").succeeded();
        node.run("snapshot", "save").succeeded();
        etcd.write("earlier", "x".repeat(8000));
        etcd.write("last", "LAST VALUE" + "x".repeat(8000));
        node.killEtcd();
        String shell = "cd " + directory + "; LOG=$(ls " + node.dataDirectory() + "/member/wal/*.wal); ";
        Processes.run(shell + "cp $LOG whole");
        String again = shell + "cp whole $LOG; AT=$(grep -abo 'LAST VALUE' $LOG | cut -d: -f1); ";
        return LOGS.lines()
                .map(line -> Stream.of(line.split("\\|", -1)).map(String::strip).toList())
                .map(row -> DynamicTest.dynamicTest(row.getFirst(), () -> {
                    Processes.run(again + row.get(1));
                    checkRestore(node, Boolean.parseBoolean(row.get(2)));
                }));
    }

    private static void checkRestore(LabNode node, boolean mayLoseWrites) {
        Processes.Result plain = restore(node, "latest --replace --yes");

        assertEquals(mayLoseWrites, plain.toString().contains("is cut off or damaged"), plain::toString);
        assertEquals(mayLoseWrites ? ExitCode.REFUSED.code() : 0, plain.exitCode(), plain::toString);
        if (mayLoseWrites) {
            assertSays(
                    restore(node, "latest --replace --yes --accept-data-loss").succeeded(), "is cut off or damaged");
        }
    }

    /** Nobody can tell this write from one that the two lost members have acknowledged. */
    @Test
    void theLogOfASurvivorCountsAlthoughItsEtcdRuns() throws IOException {
        // The leader must still lead when the write arrives.
        LabGroup group = groupOf(3, Etcd.CURRENT, "--election-timeout=5000").serving();
        LabNode leader = backedUp(
                group.nodes().stream().filter(LabGroup::leads).findFirst().orElseThrow());
        long committed = new KeyClient(leader).write("key", "committed");
        group.nodes().stream().filter(it -> it != leader).forEach(LabNode::terminate);
        leader.etcdctl("--command-timeout=1s", "put", "key", "only in the log");
        group.cloud().setDesired(1);
        Awaitility.await("the end of the leadership").until(() -> !LabGroup.leads(leader));
        leader.machine().boot();

        assertSays(
                leader.run("snapshot", "restore", "latest", "--yes").succeeded(),
                "of etcd's log, up to revision " + (committed + 1));
        assertEquals("key\nonly in the log\n", etcdctl(leader, "get key"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestoreOnANewNodeNamesTheSurvivorOnlyIfItsLogHasMore(boolean hasMore) {
        LabGroup group = groupOf(3, Etcd.CURRENT, "--election-timeout=5000").serving();
        LabNode survivor = loseFollowers(group, hasMore);
        group.cloud().setDesired(2);
        LabNode added = backedUp(group.launch());
        for (LabNode node : List.of(survivor, added)) {
            node.machine().boot();
            node.machine().supervise();
        }

        Processes.Result first = added.run("snapshot", "restore", "latest", "--yes");

        if (hasMore) {
            assertEnds(ExitCode.REFUSED.code(), survivor.id() + " has newer data than the plan showed", first);
            assertEquals(0, survivor.dataSetAside());
            survivor.run(RestoringTest.adviceIn(first, "--yes")).succeeded();
        } else {
            first.succeeded();
        }
        LabGroup.awaitMembers(List.of(survivor, added));
        assertEquals(hasMore ? "key\nonly in the log\n" : "key\ncommitted\n", etcdctl(added, "get key"));
    }

    /** Returns the leader, which has a snapshot of all that it has applied. */
    private LabNode loseFollowers(LabGroup group, boolean writesOnceMore) {
        LabNode survivor = backedUp(
                group.nodes().stream().filter(LabGroup::leads).findFirst().orElseThrow());
        new KeyClient(survivor).write("key", "committed");
        survivor.run("snapshot", "save").succeeded();
        group.nodes().stream().filter(it -> it != survivor).forEach(LabNode::terminate);
        if (writesOnceMore) {
            survivor.etcdctl("--command-timeout=1s", "put", "key", "only in the log");
        }
        Awaitility.await("the end of the leadership").until(() -> !LabGroup.leads(survivor));
        return survivor;
    }

    /** A group of nine has up to 18 instances while they are replaced. The survivor sees the restore last, so the tag is full by then. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLogOfASurvivorCountsInALargeGroup(boolean hasMore) {
        LabGroup group = groupOf(3, Etcd.CURRENT, "--election-timeout=5000").serving();
        LabNode survivor = loseFollowers(group, hasMore);
        group.cloud().setDesired(9);
        LabNode added = backedUp(group.launch());
        List<LabNode> others =
                Stream.generate(() -> backedUp(group.launch())).limit(16).toList();
        added.machine().boot();
        added.machine().supervise();

        Processes.Running restore = added.start("snapshot", "restore", "latest", "--yes");
        Awaitility.await("the restore")
                .until(() -> GroupRecord.in(group.cloud().tags())
                        .cluster()
                        .flatMap(ClusterTag::restore)
                        .isPresent());
        for (LabNode node : others) {
            Processes.Running once = node.start("--once");
            Awaitility.await("the confirmation")
                    .until(() -> GroupRecord.in(group.cloud().tags()).hasConfirmedRestore(new InstanceId(node.id())));
            kill(once);
        }
        assertTrue(
                group.cloud().tags().values().stream().anyMatch(it -> it.contains("confirms=")),
                group.cloud().tags()::toString);
        survivor.machine().boot();
        survivor.machine().supervise();

        Processes.Result result = restore.await(LabNode.LIMIT);
        if (hasMore) {
            assertEnds(ExitCode.REFUSED.code(), survivor.id() + " has newer data than the plan showed", result);
        } else {
            result.succeeded();
            assertEquals("key\ncommitted\n", etcdctl(added, "get key"));
        }
    }
}
