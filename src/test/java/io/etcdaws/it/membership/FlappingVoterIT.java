package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.WholeProgramTest;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("periodic")
class FlappingVoterIT extends WholeProgramTest {
    private static final Duration UP = Duration.ofSeconds(4);
    private static final Duration DOWN = Duration.ofSeconds(5);

    @Test
    void aRetiringVoterThatFailsAgainAndAgainMakesRoomForItsSuccessor() throws InterruptedException {
        LiveGroup live = live(groupOf(3), node -> node.with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "30s"))
                .formed();
        live.enableHooks();
        LabNode old = live.follower();
        LabNode leader = live.leader();
        live.retire(old);
        old.machine().etcd().disable();
        old.killEtcd();

        Instant limit = Instant.now().plusSeconds(120);
        int starts = 0;
        while (LabGroup.members(leader).containsKey(old.peerUrl())) {
            assertTrue(Instant.now().isBefore(limit), "the voter still blocks its successor");
            old.startEtcd();
            starts++;
            Thread.sleep(UP.toMillis());
            old.killEtcd();
            Thread.sleep(DOWN.toMillis());
        }

        assertTrue(starts >= 3, "it has left after " + starts + " starts");
        live.awaitLeft(old);
        assertTrue(ProgramLogs.messages(old).anyMatch(it -> it.contains("its member stays unhealthy")));
        live.terminate(old);
        live.join();
        live.verify();
    }
}
