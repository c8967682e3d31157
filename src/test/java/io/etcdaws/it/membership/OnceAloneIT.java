package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No periodic mode runs in the group, so each {@code --once} finishes the changes that are left. */
@Tag("once-alone")
class OnceAloneIT extends WholeProgramTest {
    private static final Duration REQUEST = Duration.ofSeconds(3);

    private LabGroup serving(int size) {
        LabGroup group = groupOf(size).serving();
        group.nodes().forEach(LabNode::knowingItsData);
        // The first run notes that the data is this instance's own.
        group.node(0).onceSucceeds();
        return group;
    }

    private static LabNode join(LabGroup group) {
        return join(group.launch().knowingItsData());
    }

    private static LabNode launchLearner(LabGroup group) {
        return group.launch().knowingItsData().with("ETCD_AWS_MEMBERSHIP_JOIN_AS", "learner");
    }

    private static LabNode join(LabNode node) {
        node.decideAndStartEtcd();
        awaitServing(node);
        return node;
    }

    private static void awaitServing(LabNode node) {
        Awaitility.await("the status of " + node.id())
                .until(() -> EtcdGateway.status(node, REQUEST).join().isPresent());
    }

    private static void awaitWrite(LabNode node) {
        Awaitility.await("a write through " + node.id()).until(() -> EtcdGateway.put(node, "k", new byte[1], REQUEST));
    }

    private static String roleOf(LabNode node, LabNode asked) {
        return LabGroup.members(asked).getOrDefault(node.peerUrl(), "no member");
    }

    @Test
    void eachNodeServesClientsAlthoughItIsLaunchedBeforeAnOldOneIsTerminated() {
        LabGroup group = serving(3);
        List<LabNode> old = List.copyOf(group.nodes());
        List<LabNode> fresh = new ArrayList<>();

        for (LabNode leaving : old) {
            fresh.add(join(group));
            awaitWrite(fresh.getLast());
            leaving.terminate();
            awaitWrite(fresh.getLast());
        }

        fresh.forEach(node -> assertEquals(node.id(), roleOf(node, fresh.getFirst())));
    }

    @Test
    void aJoinWhoseEtcdNeverStartsCostsNoQuorum() {
        LabGroup group = serving(3);

        group.launch().knowingItsData().onceSucceeds();

        assertEquals(4, LabGroup.members(group.node(0)).size());
        awaitWrite(group.node(0));
    }

    @Test
    void aTimerRemovesTheMembersOfAScaleInSoThatAReplacementKeepsTheQuorum() {
        LabGroup group = serving(5);
        LabNode timer = group.node(0);
        group.cloud().setDesired(3);
        group.node(3).terminate();
        group.node(4).terminate();
        awaitWrite(timer);

        timer.with("ETCD_AWS_MEMBERSHIP_CONFIRM_AFTER", "1s").onceSucceeds();

        assertEquals(3, LabGroup.members(timer).size());
        group.node(2).terminate();
        awaitWrite(timer);
        LabGroup.awaitMembers(List.of(timer, group.node(1), join(group)));
    }

    @Test
    void aSickLearnerNeitherVotesNorBlocksAJoin() {
        LabGroup group = serving(3);
        LabNode sick = join(launchLearner(group));
        sick.killEtcd();
        group.node(2).terminate();
        awaitWrite(group.node(0));

        LabNode next = join(group);
        group.node(0).onceSucceeds();

        assertEquals("learner " + sick.id(), roleOf(sick, next));
        assertEquals(next.id(), roleOf(next, next));
    }

    @Test
    void aNodeThatNeedsThePlaceOfASickLearnerTakesItAfterAWhile() {
        LabGroup group = serving(3);
        LabNode sick = join(launchLearner(group));
        sick.killEtcd();
        LabNode next = launchLearner(group);

        assertEnds(ExitCode.TIMED_OUT.code(), "to become a voter", next.run("--once", "--timeout", "6s"));
        next.with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "1s").decideAndStartEtcd();

        awaitServing(next);
        assertEquals("no member", roleOf(sick, group.node(0)));
        assertEquals("learner " + next.id(), roleOf(next, group.node(0)));
    }

    @Test
    void aForeignLearnerNeitherVotesNorBlocksAJoin() {
        LabGroup group = serving(2);
        LabNode voter = group.node(0);
        LabNode replica = group.outsider("replica");
        voter.etcdctlUntilAccepted("member", "add", "replica", "--learner", "--peer-urls=" + replica.peerUrl());
        replica.writePeersFile("ETCD_INITIAL_CLUSTER_STATE=existing\nETCD_NAME=replica\nETCD_INITIAL_CLUSTER="
                + LabGroup.initialCluster(List.of(voter, group.node(1))) + ",replica=" + replica.peerUrl() + "\n");
        replica.startEtcd();
        awaitServing(replica);
        group.cloud().setDesired(3);

        LabNode next = join(group);
        voter.onceSucceeds();

        assertEquals("learner replica", roleOf(replica, voter));
        assertEquals(next.id(), roleOf(next, voter));
    }

    @Test
    void aNodeWithItsOwnDataNeedsNoAwsWhetherOrNotItsEtcdRuns() {
        LabGroup group = serving(3);
        LabNode node = group.node(0);
        group.node(2).terminate();
        awaitWrite(node);
        Map<String, String> members = LabGroup.members(node);
        group.aws().failApis(_ -> EmulatedOutage.GARBAGE);

        node.onceSucceeds();
        node.killEtcd();
        node.decideAndStartEtcd();

        awaitWrite(node);
        assertEquals(members, LabGroup.members(node));
    }
}
