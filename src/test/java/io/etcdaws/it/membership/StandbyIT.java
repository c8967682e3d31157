package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

@Tag("hand-work")
class StandbyIT extends WholeProgramTest {
    @Test
    void aRetiringVoterWaitsForItsSuccessorBesideAVoterOnStandby() {
        LiveGroup live = live(groupOf(3)).formed();
        live.enableHooks();
        LabNode stays = live.leader();
        List<LabNode> others = live.running().stream().filter(it -> it != stays).toList();
        LabNode standby = others.get(0);
        LabNode old = others.get(1);
        live.group().cloud().enterStandby(standby.id(), true);

        live.retire(old);
        Awaitility.await("a decision").until(() -> hasSaid(old, "this instance is terminating, "));
        assertFalse(hasSaid(old, "enough voters without it"));
        stopEtcd(standby);
        int before = live.writer().acknowledged();
        Awaitility.await("more writes").until(() -> live.writer().acknowledged() > before + 10);

        LabNode fresh = live.join();
        live.awaitLeft(old);
        live.terminate(old);
        LabGroup.awaitMembers(List.of(stays, fresh));
        // An operator may check the node before it returns to service.
        standby.machine().etcd().enable();
        live.verify();
        assertEquals("Standby", live.lifecycle(standby));
    }

    @Test
    void aStoppedMemberOnStandbyMakesRoomForItsSuccessorAndReturnsAfterTheStandby() {
        LiveGroup live = live(groupOf(3)).formed();
        live.enableHooks();
        LabGroup group = live.group();
        LabNode standby = live.follower();
        group.cloud().enterStandby(standby.id(), false);
        Awaitility.await("a member on standby whose etcd runs")
                .during(Duration.ofSeconds(8))
                .until(live::isConverged);

        stopEtcd(standby);
        LabNode fresh = live.join();
        LabGroup.awaitMembers(
                live.running().stream().filter(it -> it != standby).toList());

        String doctor = fresh.run("doctor").stdout();
        assertTrue(doctor.contains(standby.id() + " is on standby"), doctor);
        assertFalse(doctor.contains("of 3 instances") || doctor.contains("start etcd there"), doctor);
        group.runAdvised("exit-standby", doctor);
        standby.machine().etcd().enable();
        Awaitility.await("the launch hook").until(() -> live.lifecycle(standby).equals("InService"));
        live.verify();
    }

    private static void stopEtcd(LabNode node) {
        node.machine().etcd().disable();
        node.killEtcd();
    }

    private static boolean hasSaid(LabNode node, String text) {
        return ProgramLogs.messages(node).anyMatch(it -> it.contains(text));
    }
}
