package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator keeps a learner outside the group. Only etcd knows whether it accepts another one. */
@Tag("hand-work")
class OutsideLearnerIT extends WholeProgramTest {
    private static final String REPLICA = "learner replica";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplacementJoinsBesideItIfEtcdHasRoom(boolean inEc2) {
        LiveGroup live = withLearners(2);
        LabNode replica = addReplica(live, inEc2);

        LabNode fresh = replaceOnlyVoter(live);

        awaitMembers(fresh, Map.of(fresh.peerUrl(), fresh.id(), replica.peerUrl(), REPLICA));
    }

    @Test
    void withoutRoomALearnerOnAnotherInstanceIsRemoved() {
        LiveGroup live = withLearners(1);
        addReplica(live, true);

        LabNode fresh = replaceOnlyVoter(live);

        awaitMembers(fresh, Map.of(fresh.peerUrl(), fresh.id()));
    }

    @Test
    void withoutRoomAForeignLearnerStaysAndIsNamed() {
        LiveGroup live = withLearners(1);
        LabNode replica = addReplica(live, false);

        LabNode fresh = replaceOnlyVoter(live);

        Awaitility.await("the reason")
                .until(() -> ProgramLogs.messages(fresh)
                        .anyMatch(it -> it.contains("etcd accepts no further learner beside replica")));
        assertEquals(REPLICA, LabGroup.members(live.group().node(0)).get(replica.peerUrl()));
    }

    private LiveGroup withLearners(int most) {
        return live(groupOf(1, Etcd.CURRENT, "--max-learners=" + most)).formed();
    }

    private static LabNode addReplica(LiveGroup live, boolean inEc2) {
        LabGroup group = live.group();
        LabNode voter = group.node(0);
        LabNode replica = inEc2 ? group.launch() : group.outsider("replica");
        if (inEc2) {
            group.cloud().detach(replica.id());
        }
        voter.etcdctlUntilAccepted("member", "add", "replica", "--learner", "--peer-urls=" + replica.peerUrl());
        replica.writePeersFile("ETCD_INITIAL_CLUSTER_STATE=existing\nETCD_NAME=replica\nETCD_INITIAL_CLUSTER="
                + voter.id() + "=" + voter.peerUrl() + ",replica=" + replica.peerUrl() + "\n");
        replica.startEtcd();
        awaitMembers(voter, Map.of(voter.peerUrl(), voter.id(), replica.peerUrl(), REPLICA));
        return replica;
    }

    private static LabNode replaceOnlyVoter(LiveGroup live) {
        live.enableHooks();
        live.retire(live.group().node(0));
        return live.join();
    }

    private static void awaitMembers(LabNode asked, Map<String, String> members) {
        LabGroup.awaitHealthy(List.of(asked));
        Awaitility.await("the members").untilAsserted(() -> assertEquals(members, LabGroup.members(asked)));
    }
}
