package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Firewall;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Tools;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.released.Release;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The firewall of a new node drops incoming connections. Its etcd replicates through the connections that it opens. No client writes, because
 * a leader with a longer log sends its database instead, which needs an incoming connection.
 */
@Tag("reachability")
class UnreachableMemberIT extends WholeProgramTest {
    private static final String UNREACHED = "no other member has reached";

    private static void setUp(LabNode node) {
        node.behindFirewall().with("ETCD_AWS_MEMBERSHIP_LEARNER_TIMEOUT", "10m");
    }

    private static LabNode launchBehindFirewall(LiveGroup live, boolean alsoClientPort) {
        live.enableHooks();
        LabNode node = live.group().launch().behindFirewall();
        if (alsoClientPort) {
            Firewall.cut(node, Firewall.Cut.INBOUND);
        } else {
            Firewall.closePeerPort(node);
        }
        return node;
    }

    /** The condition comes after 30 s, which is later than this node's turn to promote its member. */
    private static void assertStaysOutUntilTheFirewallOpens(LiveGroup live, LabNode node, String listedAs) {
        try {
            Awaitility.await("the condition")
                    .until(() -> ProgramLogs.messages(node).anyMatch(it -> it.contains(UNREACHED)));
            assertEquals(listedAs, LabGroup.members(live.group().node(0)).get(node.peerUrl()));
            assertEquals("Pending:Wait", live.lifecycle(node));
            Result status = node.run("status");
            assertTrue(status.stdout().contains("Cause: " + UNREACHED + " " + node.id()), status::toString);
        } finally {
            Firewall.heal(node);
        }
        awaitInService(live, node);
    }

    private static void awaitInService(LiveGroup live, LabNode node) {
        Awaitility.await("the launch hook").until(() -> live.lifecycle(node).equals("InService"));
        assertEquals(node.id(), LabGroup.members(node).get(node.peerUrl()));
    }

    /** The group has two voters, as after the loss of an instance. One-shot mode would then add a voter at once. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itGetsNoVoteAndStaysOutOfService(boolean alsoClientPort) {
        LiveGroup live =
                live(groupOf(2), UnreachableMemberIT::setUp).withoutWrites().formed();
        live.group().cloud().setDesired(3);

        LabNode node = live.join(launchBehindFirewall(live, alsoClientPort));

        assertStaysOutUntilTheFirewallOpens(live, node, "learner " + node.id());
        live.verify();
    }

    @Test
    void aNodeWhoseClientPortAloneIsClosedDoesNotGiveItselfTheVote() {
        LiveGroup live =
                live(groupOf(2), UnreachableMemberIT::setUp).withoutWrites().formed();
        live.group().cloud().setDesired(3);
        live.enableHooks();
        LabNode node = live.group().launch().behindFirewall();
        Firewall.closeClientPort(node);
        try {
            live.join(node);
            Awaitility.await("the reason")
                    .until(() -> ProgramLogs.messages(node)
                            .anyMatch(it -> it.contains("reaches this member's client port")));
            // This is longer than the node would wait for its turn.
            Awaitility.await("no vote")
                    .during(Duration.ofSeconds(25))
                    .until(() -> LabGroup.members(live.group().node(0)).containsValue("learner " + node.id()));
            assertEquals("Pending:Wait", live.lifecycle(node));
        } finally {
            Firewall.heal(node);
        }
        awaitInService(live, node);
    }

    @Test
    void aNodeThatJoinsAsAVoterStaysOutOfService() {
        LiveGroup live =
                live(groupOf(2), UnreachableMemberIT::setUp).withoutWrites().formed();
        live.group().cloud().setDesired(3);

        LabNode node = live.join(launchBehindFirewall(live, true).with("ETCD_AWS_MEMBERSHIP_JOIN_AS", "voter"));

        assertStaysOutUntilTheFirewallOpens(live, node, node.id());
    }

    /** Only etcd on the other node can then say that it has reached the learner. */
    @ParameterizedTest
    @ValueSource(strings = {"V3_4", "V3_5", "V3_6", "CURRENT"})
    void besideAMemberWithoutPeriodicModeItPromotesItselfOnceItIsReached(Tools.Etcd version) {
        LabGroup group = groupOf(1, version);
        group.node(0).behindFirewall();
        group.serving().cloud().setDesired(2);
        LiveGroup live = live(group, UnreachableMemberIT::setUp);
        live.withoutInvariants();

        LabNode node = live.join(launchBehindFirewall(live, true));

        assertStaysOutUntilTheFirewallOpens(live, node, "learner " + node.id());
    }

    @Test
    void aClusterOfOneGoesIntoServiceAlthoughNobodyReachesIt() {
        LiveGroup live = live(groupOf(1), UnreachableMemberIT::setUp);
        live.withoutInvariants();
        live.group().node(0).terminate();
        LabNode node = live.join(launchBehindFirewall(live, true));
        try {
            awaitInService(live, node);
        } finally {
            Firewall.heal(node);
        }
    }

    @Test
    void besideTheLastReleaseItGoesIntoServiceOnceItIsReached() {
        LabGroup group = groupOf(1);
        group.node(0).withRelease(Release.last());
        LiveGroup live = live(group, UnreachableMemberIT::setUp).withoutWrites().formed();
        group.cloud().setDesired(2);

        LabNode node = live.join(launchBehindFirewall(live, true));

        assertStaysOutUntilTheFirewallOpens(live, node, "learner " + node.id());
        live.verify();
    }
}
