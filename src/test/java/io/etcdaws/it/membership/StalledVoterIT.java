package io.etcdaws.it.membership;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.WholeProgramTest;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("periodic")
class StalledVoterIT extends WholeProgramTest {
    @Test
    void aReplacedVoterKeepsItsVoteAlthoughItsEtcdStalls() {
        LiveGroup live = live(groupOf(3), node -> node.without("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER"))
                .formed();
        live.enableHooks();
        LabNode old = live.follower();
        live.retire(old);
        awaitSaid(old, "its vote is needed until its replacement has one");

        old.machine().etcd().signal("STOP");
        awaitSaid(old, "Its etcd is unhealthy");
        Awaitility.await("three voters")
                .during(Duration.ofSeconds(12))
                .until(() -> LabGroup.members(live.leader()).size() == 3);
        old.machine().etcd().signal("CONT");

        LabGroup.awaitMembers(live.running());
        live.join();
        live.awaitLeft(old);
        awaitSaid(old, "the group has enough voters without it");
    }

    private static void awaitSaid(LabNode node, String text) {
        Awaitility.await(text).until(() -> ProgramLogs.messages(node).anyMatch(it -> it.contains(text)));
    }
}
