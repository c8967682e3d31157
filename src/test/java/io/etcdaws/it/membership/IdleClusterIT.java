package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Rebuilds;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.Spoiling;
import io.etcdaws.it.WholeProgramTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * No client uses the cluster while its members change. The tests only read the status and the member list, which adds nothing to etcd's log.
 * {@code etcdctl endpoint health} would add an entry.
 */
@Tag("clients")
class IdleClusterIT extends WholeProgramTest {
    /** A new member gets a longer log than 5,000 entries as a snapshot. */
    private static final int MANY_WRITES = 6_000;

    private static final int AT_ONCE = 50;
    private static final Duration REQUEST = Duration.ofSeconds(30);

    @Test
    void aClusterFormsAndReplacesANodeWithoutAnyWrite() {
        LiveGroup live = formed(3);

        live.replace(live.leader());

        assertConverges(live, 0);
    }

    @Test
    void aClusterOfOneGrowsAfterItsClientsHaveStopped() {
        LiveGroup live = formed(1);
        write(live.leader(), 25_000);

        live.group().cloud().setDesired(3);
        live.join();
        live.join();

        assertConverges(live, 25_000);
    }

    @Test
    void aClusterOfOneGrowsWithoutPeriodicMode() {
        LabGroup group = groupOf(1).serving();
        write(group.node(0), MANY_WRITES);
        group.cloud().setDesired(2);
        LabNode second = group.launch();

        second.decideAndStartEtcd();

        Awaitility.await("runs of --once to promote the learner")
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> {
                    group.node(0).onceSucceeds();
                    return second.id().equals(LabGroup.members(group.node(0)).get(second.peerUrl()));
                });
    }

    @Test
    void aNodeIsReplacedAndADamagedMemberIsRebuilt() {
        LiveGroup live = formed(3);
        write(live.leader(), MANY_WRITES);
        RestoringTest.awaitTag(live.group());

        live.replace(live.follower());
        assertConverges(live, MANY_WRITES);

        LabNode sick = live.follower();
        live.mayLeave(sick.id());
        Rebuilds.whileStopped(sick, Spoiling::damageDatabase);
        Awaitility.await("the data to be set aside").until(() -> sick.dataSetAside() > 0);
        assertConverges(live, MANY_WRITES);
    }

    @Test
    void aLostClusterIsRestoredAndGrows() {
        LabGroup group = groupOf(1).serving();
        LabNode lost = group.node(0);
        write(lost, MANY_WRITES);
        String snapshot = directory.resolve("snapshot.db").toString();
        lost.run("snapshot", "save", snapshot).succeeded();
        group.cloud().tag("etcd-aws:cluster-id", LabGroup.clusterId(lost));
        lost.terminate();
        group.cloud().setDesired(3);
        LiveGroup live = live(group).withoutWrites();
        List<LabNode> nodes = Stream.generate(live::join).limit(3).toList();

        nodes.getFirst().run("snapshot", "restore", "--yes", snapshot).succeeded();

        assertConverges(live, MANY_WRITES);
    }

    private LiveGroup formed(int size) {
        return live(groupOf(size), Rebuilds::showEtcdLog).withoutWrites().formed();
    }

    private static void write(LabNode node, int keys) {
        for (int first = 0; first < keys; first += AT_ONCE) {
            IntStream.range(first, first + AT_ONCE)
                    .mapToObj(key ->
                            EtcdGateway.ask(node, "kv/put", Map.of("key", EtcdGateway.encode("old/" + key)), REQUEST))
                    .toList()
                    .forEach(answer -> assertTrue(answer.join().isPresent()));
        }
    }

    private static void assertConverges(LiveGroup live, int keys) {
        live.awaitConverged();
        assertEquals(List.of(), live.violations());
        for (LabNode node : live.running()) {
            RecordingTest.assertSays(
                    RecordingTest.etcdctl(node, "get --prefix old/ --limit 1 --write-out fields"),
                    "\"Count\" : " + keys + "\n");
        }
    }
}
