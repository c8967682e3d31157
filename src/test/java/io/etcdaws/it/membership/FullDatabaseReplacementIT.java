package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.WholeProgramTest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes are replaced while the database is full, so etcd refuses the membership lock. */
@Tag("hindsight")
class FullDatabaseReplacementIT extends WholeProgramTest {
    private static final int SMALL_QUOTA = 10_000_000;
    private static final byte[] MEGABYTE = new byte[1_000_000];

    private int quota = SMALL_QUOTA;

    private LiveGroup formed(int nodes) {
        LiveGroup live = live(groupOf(nodes), node -> node.with("ETCD_QUOTA_BACKEND_BYTES", "" + quota))
                .formed();
        RestoringTest.awaitTag(live.group());
        live.enableHooks();
        return live;
    }

    private static void fill(LabNode node) {
        for (int key = 0; !node.etcdctl("alarm", "list").stdout().contains("NOSPACE"); key++) {
            assertTrue(key < 100, "the database is never full");
            EtcdGateway.put(node, "large/" + key, MEGABYTE, Duration.ofSeconds(10));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 1})
    void nodesWithALargerQuotaReplaceAllMembersAndEtcdAcceptsWritesAgain(int nodes) {
        LiveGroup live = formed(nodes);
        fill(live.leader());
        quota = 10 * SMALL_QUOTA;

        for (LabNode old : live.running()) {
            live.retire(old);
            LabNode successor = live.join();
            live.awaitLeft(old);
            Awaitility.await("both hooks")
                    .until(() ->
                            live.isReleased(old) && live.lifecycle(successor).equals("InService"));
            live.terminate(old);
        }

        int before = live.writer().acknowledged();
        Awaitility.await("writes").until(() -> live.writer().acknowledged() > before + 10);
        assertEquals("", live.leader().etcdctl("alarm", "list").succeeded());
        live.verify();
    }

    @Test
    void twoNodesLeaveAtOnceAndTheThirdKeepsTheQuorum() {
        LiveGroup live = formed(3);
        LabNode staying = live.follower();
        List<LabNode> leaving =
                live.running().stream().filter(node -> node != staying).toList();
        fill(staying);

        live.group().cloud().setDesired(1);
        leaving.forEach(live::retire);

        leaving.forEach(live::awaitLeft);
        leaving.forEach(live::terminate);
        assertServes(staying, 1);
        assertEquals(Set.of(), live.writer().lost());
    }

    /** Of four voters, one hangs. One more could go, but both removals together would leave one healthy voter of two. */
    @Test
    void twoNodesStayWhileAnotherVoterHangs() {
        LiveGroup live = formed(4);
        LabNode staying = live.leader();
        List<LabNode> others =
                live.running().stream().filter(node -> node != staying).toList();
        List<LabNode> leaving = others.subList(1, 3);
        fill(staying);
        others.getFirst().machine().etcd().signal("STOP");

        live.group().cloud().setDesired(1);
        leaving.forEach(live::retire);

        Awaitility.await("both refusals")
                .until(() -> leaving.stream()
                        .allMatch(node ->
                                ProgramLogs.messages(node).anyMatch(it -> it.contains("cannot lock the membership"))));
        assertServes(staying, 4);
        others.getFirst().machine().etcd().signal("CONT");
        leaving.forEach(live::awaitLeft);
        assertServes(staying, 2);
    }

    /** A read needs a quorum, and works while the database is full. */
    private static void assertServes(LabNode node, int members) {
        Awaitility.await("a read").until(() -> node.etcdctl("get", "any").exitCode() == 0);
        assertEquals(members, LabGroup.members(node).size());
    }
}
