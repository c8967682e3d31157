package io.etcdaws.membership.rules.change;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Lines;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each guard against removing member 3 of three, while the other two serve. */
class DeadMemberRemovalRulesTest {
    private final Scene scene = Scene.of("d").nodes("a leader", "b voter", "c voter silent, outside", "d unasked");

    private static String verdict(Scene scene) {
        ClusterView view = scene.view();
        DeadMemberRemovalRules.Verdict verdict =
                DeadMemberRemovalRules.judge(view.members().get(2), view, scene.observation(), scene.policy());
        return switch (verdict.kind()) {
            case STAYS -> "stays";
            case WAIT_FOR_TIME -> "wait for time";
            case WAIT_FOR_VOTERS -> "wait for others";
            case REMOVE -> "remove";
        };
    }

    @ParameterizedTest
    @CsvSource({
        // Terminal states need one read.
        "c terminated outside 0s 1, remove",
        "c shutting-down in-group 0s 1, remove",
        // Not known to EC2: two reads over ten seconds.
        "c not-found outside 10s 2, remove",
        "c not-found outside 9s 2, wait for time",
        "c not-found outside 1h 1, wait for time",
        "c not-found in-group 1h 100, stays",
        // Stopped: remove-after.
        "c stopped outside 60s 2, remove",
        // Silent while the machine runs: it may be cut off from us alone.
        "c running outside 1h 99, stays",
        "c stopping in-group 1h 99, stays",
        // An unresponsive member of the group is only down.
        "c running in-group 24h 999, stays",
        "c pending in-group 24h 999, stays"
    })
    void theInstanceStateDecides(String sighting, String verdict) {
        assertEquals(verdict, verdict(scene.sighting("c", sighting)));
    }

    @ParameterizedTest
    @CsvSource({
        "c stopping in-group 59s 9, wait for time",
        "c running outside 60s 2, remove",
        "c running outside 59s 9, wait for time",
        "c pending outside 1h 1, wait for time"
    })
    void aRunningMachineOutsideTheGroupMustRefuseConnections(String sighting, String verdict) {
        assertEquals(verdict, verdict(scene.peer("c", "not-serving").sighting("c", sighting)));
    }

    @ParameterizedTest
    @CsvSource({"0, 8, wait for time", "0, 9, wait for time", "0, 10, remove", "1, 10, wait for time"})
    void anInstanceIsUnknownFromTheFirstReadToTheLastAndNotUntilNow(int first, int last, String verdict) {
        MonotonicTime start = scene.observation().now().minus(Duration.ofSeconds(10));
        Optional<InstanceId> id = Optional.of(Lines.instanceId("c"));
        InstanceSighting unknown = new InstanceSighting(
                id,
                InstanceState.NOT_FOUND,
                false,
                start.plus(Duration.ofSeconds(first)),
                start.plus(Duration.ofSeconds(last)),
                2);
        assertEquals(verdict, verdict(scene.sighting("c", unknown)));
    }

    @ParameterizedTest
    @CsvSource({
        "silent, remove",
        "not-serving, remove",
        "serving, stays",
        "serving no-quorum, stays",
        "rejected, stays",
        "holds-data, stays",
        "holds-data cluster c2, stays",
        "forming, stays",
        // Another member answers at its address, so this one is unresponsive.
        "serving as 9, remove"
    })
    void aMemberWhoseEtcdMayRunStaysThoughItsInstanceIsSaidToBeTerminated(String state, String verdict) {
        assertEquals(
                verdict,
                verdict(scene.sighting("c", "c terminated outside 1h 99").peer("c", state)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # One answer may be stale. Two reads at least ten seconds apart confirm the loss.
            silent, not-found outside 2s 1      | wait for time | EC2 does not know i-0000000c
            silent, not-found outside 11s 2     | remove c      | unknown to EC2
            # It was detached, and its etcd does not run.
            not-serving, running outside 61s 12 | remove c      | not in the group
            # Termination is final, so one look-up is enough. A terminated instance's address is normally silent.
            silent, terminated outside 0s 1     | remove c      | is terminated
            """)
    void aJoiningNodeRemovesAnUnresponsiveMemberWhenEc2HasConfirmedItsLoss(
            String third, String decided, String reason) {
        assertDecides("remove-dead-member", decided, reason, joining(third));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A firewall, such as a security group, may hide the member from this node only.
            silent, running outside 1h 100    | wait for others                       | healthy voters
            # An instance in Pending or Terminating:Wait still exists.
            not-serving, Terminating:Wait     | wait for others                       | more healthy voters
            # etcd may run on standby, although it does not answer.
            silent, Standby                   | wait for others                       | more healthy voters
            # Otherwise one wrong answer from AWS could remove a live member.
            serving, terminated outside 1h 50 | add http://10.0.0.4:2380 as a voter   | not a member yet
            """)
    void aJoiningNodeRemovesNoMemberThatMayLive(String third, String decided, String reason) {
        assertDecides("join-cluster", decided, reason, joining(third));
    }

    private static Scene joining(String third) {
        return Scene.of("d").nodes("a leader", "b voter", "c voter " + third, "d not-serving");
    }

    @Test
    void aMemberWhoseInstanceNobodyLookedUpStays() {
        assertEquals("stays", verdict(scene));
    }

    @ParameterizedTest
    @ValueSource(strings = {"silent", "rejected", "not-serving", "serving no-quorum"})
    void theHealthyVotersThatAreLeftMustBeAQuorum(String other) {
        assertEquals(
                "wait for others",
                verdict(scene.sighting("c", "c terminated outside 1h 99").peer("b", other)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # An unstarted member gets remove-after, since somebody may be adding a machine by hand.
            unnamed  | - not-found outside 10s 2   | wait for time
            unnamed  | - not-found outside 59s 9   | wait for time
            unnamed  | - not-found outside 60s 2   | remove
            # Its instance is known.
            unnamed  | c terminated outside 0s 1   | remove
            unnamed  | c running in-group 24h 999  | stays
            # A member with another name is foreign, unless its address has led to an instance.
            onprem-1 | - not-found outside 24h 999 | stays
            etcd2    | c terminated outside 1m 2   | remove
            """)
    void aMemberThatIsNotNamedAfterAnInstanceNeedsMoreProof(String name, String sighting, String verdict) {
        scene.members("a", "b", "3 " + name + " 10.0.0.3").sighting("c", sighting);
        assertEquals(verdict, verdict(scene));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A node that died after it was added must not block the group forever.
            d terminated outside 20s 1 | remove d      | is terminated
            # No instance is known. An operator may be adding a machine of another kind by hand, so remove-after must pass.
            - not-found outside 30s 12 | wait for time | the instance at 10.0.0.4 (30 s left)
            # EC2 forgets the addresses of terminated instances.
            - not-found outside 60s 24 | remove d      | unknown to EC2
            """)
    void aJoiningNodeRemovesAnUnstartedMemberWhoseInstanceIsGone(String sighting, String decided, String reason) {
        Scene unstarted = Scene.of("e").nodes("a leader", "b voter", "c voter", "d voter unnamed silent, outside");
        unstarted.nodes("e not-serving").sighting("d", sighting);
        assertDecides("remove-dead-member", decided, reason, unstarted);
    }

    @Test
    void aDeadLearnerCostsNoQuorum() {
        scene.members("a", "b", "c learner").sighting("c", "c terminated outside 1m 2");
        assertEquals("remove", verdict(scene));
        assertEquals("wait for others", verdict(scene.peer("b", "silent")));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 2", "4, 3", "5, 3", "6, 4", "7, 4"})
    void aQuorumIsMoreThanHalf(int voters, int quorum) {
        assertEquals(quorum, ClusterView.quorumOf(voters));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The node observes the cluster again after each removal.
            a leader; b voter; c voter; d voter silent, terminated outside 1m 3; e voter silent, terminated outside 1m 3; f not-serving | remove d        | 3 of 4 voters are healthy
            # This node sees too few healthy voters, and the cluster must still work after a removal.
            a leader; b voter silent; c voter silent; d voter silent, terminated outside 1m 3; f not-serving                            | wait for others | needs 2 healthy voters and has 1
            """)
    void aJoiningNodeRemovesOneDeadMemberAtATimeAndKeepsQuorum(String nodes, String decided, String reason) {
        assertDecides("remove-dead-member", decided, reason, Scene.of("f").nodes(nodes.split("; ")));
    }
}
