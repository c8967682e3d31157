package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.WholeProgramTest;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two of three voters crash in turn, as when memory is short. {@link FlappingVoterIT} has the opposite case. */
@Tag("hindsight")
class CrashesInTurnIT extends WholeProgramTest {
    private static final Duration DOWN = Duration.ofSeconds(5);
    private static final Duration BETWEEN_CRASHES = Duration.ofSeconds(9);
    private static final int TURNS = 5;

    @Test
    void theTerminatingVoterStaysAndSavesTheQuorum() {
        LiveGroup live = live(groupOf(3), node -> node.with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "15s"))
                .formed();
        live.enableHooks();
        LabNode steady = live.leader();
        List<LabNode> failing =
                live.running().stream().filter(node -> node != steady).toList();
        LabNode old = failing.get(0);
        live.retire(old);
        failing.forEach(node -> node.machine().etcd().disable());

        for (int turn = 0; turn < TURNS; turn++) {
            failing.forEach(node -> crash(node, steady));
        }

        assertTrue(ProgramLogs.messages(old).anyMatch(it -> it.contains("the next failure would cost the quorum")));
        live.join();
        live.awaitLeft(old);
        live.terminate(old);
        live.verify();
    }

    @Test
    void aTerminatingVoterThatIsDeadForGoodLeavesBesideOneThatKeepsCrashing() throws InterruptedException {
        LiveGroup live = live(groupOf(3), node -> node.with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "8s"))
                .formed();
        live.withoutInvariants();
        live.enableHooks();
        LabNode steady = live.leader();
        List<LabNode> failing =
                live.running().stream().filter(node -> node != steady).toList();
        LabNode dead = failing.get(0);
        LabNode crashing = failing.get(1);
        failing.forEach(node -> node.machine().etcd().disable());
        dead.killEtcd();
        live.retire(dead);
        LabNode successor = live.join();

        // Each crash comes well within the 24 s for which the one before counts.
        for (int crashes = 0; !live.isReleased(dead); crashes++) {
            assertTrue(crashes < 8, "the dead voter still blocks its successor");
            crashing.killEtcd();
            crashing.startEtcd();
            LabGroup.awaitHealthy(List.of(crashing));
            Thread.sleep(BETWEEN_CRASHES.toMillis());
        }

        assertTrue(ProgramLogs.messages(dead).anyMatch(it -> it.contains("the next failure would cost the quorum")));
        live.terminate(dead);
        LabGroup.awaitMembers(List.of(steady, crashing, successor));
        crash(crashing, steady);
    }

    private static void crash(LabNode node, LabNode steady) {
        node.killEtcd();
        Awaitility.await("writes while " + node.id() + " is down")
                .during(DOWN)
                .atMost(Duration.ofSeconds(30))
                .until(() -> EtcdGateway.put(steady, "turn", new byte[1], Duration.ofSeconds(3)));
        assertEquals(3, LabGroup.members(steady).size());
        node.startEtcd();
        LabGroup.awaitHealthy(List.of(node));
    }
}
