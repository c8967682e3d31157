package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static io.etcdaws.membership.rules.Decisions.assertFile;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.membership.rules.lifecycle.TerminateHookHeartbeatRules;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ReconcilerProcessFacts;
import io.etcdaws.model.aws.TerminationNotice.Kind;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what a node does after a termination notice. */
class LeaveClusterRulesTest {
    /** A scene in which the first node decides after a notice. */
    private static Scene scene(Kind notice, String... nodes) {
        return Scene.running("a", nodes).notice(notice);
    }

    /** A healthy cluster of three, led by the first node, which decides. */
    private static Scene scene(Kind notice) {
        return scene(notice, "a leader", "b voter", "c voter");
    }

    private static Scene terminating(String self, String nodes) {
        return Scene.of(self).settled().notice(Kind.TERMINATING).nodes(nodes.split("; "));
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void theOneShotModeStartsAMemberAlsoAfterANotice(Kind kind) {
        assertDecides("write new", scene(kind).once());
    }

    @ParameterizedTest
    @CsvSource({
        "TERMINATING, 3, refuse",
        "INTERRUPTED, 3, refuse",
        "AT_RISK, 3, add http://10.0.0.1:2380 as a voter",
        "AT_RISK, 2, wait for others"
    })
    void aNodeThatHasLeftJoinsAgainOnlyIfTheGroupNeedsIt(Kind kind, int desired, String decided) {
        Scene scene = scene(kind, "a not-serving", "b leader", "c voter");
        assertDecides(decided, scene.desired(desired).once());
    }

    @ParameterizedTest
    @CsvSource({
        "voter, Terminating:Wait, 2, true",
        "voter, InService, 2, true",
        "voter, Terminating:Wait, 0, false",
        "not-serving, Terminating:Wait, 2, false"
    })
    void keepsTheInstanceUntilARoundLetsItEnd(String etcd, String lifecycle, int desired, boolean keeps) {
        Scene scene = scene(Kind.TERMINATING, "a " + etcd + ", " + lifecycle, "b leader", "c voter")
                .desired(desired);
        assertEquals(keeps, isExtended(scene));
    }

    @ParameterizedTest
    @CsvSource({
        "TERMINATING, InService, true",
        "TERMINATING, Terminating, true",
        "TERMINATING, Terminating:Wait, false",
        "INTERRUPTED, InService, false",
        "AT_RISK, InService, false",
        "AT_RISK, Terminating, true"
    })
    void asksAwsForTheHookOnlyIfTheInstanceShouldWaitAtItNext(Kind kind, String lifecycle, boolean asks) {
        Scene scene = scene(kind, "a voter, " + lifecycle, "b leader", "c voter");
        assertEquals(asks, TerminateHookHeartbeatRules.needsConfirmation(scene.observation()));
    }

    static boolean isExtended(Scene scene) {
        Observation seen = scene.observation();
        ReconcilerProcessFacts known = seen.process();
        return TerminateHookHeartbeatRules.isExtended(new TerminateHookHeartbeatRules.Known(
                known.lifecycle().notice(),
                seen.group(),
                known.lifecycle().hooks(),
                known.lifecycle().lastSnapshot(),
                Optional.of(scene.decide())));
    }

    @Test
    void letsAnInstanceEndThatARestoreWaitsFor() {
        Scene scene = scene(Kind.TERMINATING, "a not-serving, Terminating:Wait", "b not-serving")
                .data("unknown")
                .tag("restoring c2 on i-0000000b replaces c1");
        assertFalse(isExtended(scene));
    }

    @Test
    void aTerminatingNodeTransfersTheLeadershipWheneverItLeads() {
        Scene scene = scene(Kind.TERMINATING).peer("c", "silent");
        assertDecides("transfer leadership to b", scene.set("transferred", "true"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The group's answer is older than the notice, and a hook may hold the instance.
            TERMINATING | a leader; b voter; c voter            | wait until safe
            INTERRUPTED | a leader; b voter; c voter            | remove a
            # A group that does not show this instance does not hold it.
            TERMINATING | a leader, outside; b voter; c voter   | remove a
            # A learner never leads.
            TERMINATING | a leader, Terminating:Wait; b learner | hold terminating
            """)
    void aNeededMemberLeavesOnlyIfNoHookCanHoldItsInstance(Kind kind, String nodes, String decided) {
        assertDecides(decided, scene(kind, nodes.split("; ")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader; b voter; c voter                      | 1 | remove a
            a leader; b voter; c voter                      | 2 | remove a
            a leader; b voter; c voter                      | 3 | transfer leadership to b
            # Only healthy voters that the group expects count.
            a leader; b voter; c voter silent; d voter      | 3 | transfer leadership to b
            a leader; b voter; c voter not-serving; d voter | 3 | transfer leadership to b
            a leader; b voter; c voter rejected; d voter    | 3 | transfer leadership to b
            a leader; b voter; c voter no-quorum; d voter   | 3 | transfer leadership to b
            a leader; b voter; c voter, Terminating         | 2 | transfer leadership to b
            # One healthy voter meets the desired capacity, but is not a quorum of the two remaining voters.
            a leader; b voter; c voter silent               | 1 | transfer leadership to b
            # An unhealthy voter never gets the leadership.
            a leader; b voter silent; c voter               | 3 | transfer leadership to c
            # A group that is scaled to zero keeps its members.
            a voter; b leader; c voter                      | 0 | converged
            """)
    void aNodeAtRiskLeavesOnlyIfTheGroupHasItsVotersWithoutIt(String nodes, int desired, String decided) {
        assertDecides(decided, scene(Kind.AT_RISK, nodes.split("; ")).desired(desired));
    }

    @ParameterizedTest
    @CsvSource({
        "Terminating:Wait, complete terminating",
        "Warmed:Terminating:Wait, complete terminating",
        "InService, wait for others",
        "Terminating, wait for others",
        "Terminating:Proceed, wait for others",
        "Pending:Wait, wait for others"
    })
    void aHookIsCompletedOnlyIfOneHoldsTheInstance(String lifecycle, String decided) {
        Scene scene = scene(Kind.TERMINATING, "a not-serving, " + lifecycle, "b leader");
        assertDecides(decided, scene.data("holds-data"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # It has no vote: it only keeps others from joining.
            c | a leader; b voter; c learner, Terminating:Wait                         | remove c                 | is terminating
            # If its instance terminates anyway, no election is needed.
            a | a leader, Terminating:Wait; b voter; c voter not-serving               | transfer leadership to b | needs 2 healthy voters and has 1
            # The other healthy voters are not a quorum. A replacement may join in the meantime.
            b | a leader; b voter, Terminating:Wait; c voter not-serving               | hold terminating         | needs 2 healthy voters and has 1; i-0000000c is not healthy
            # The cluster may need this data to recover.
            b | a voter no-quorum; b voter no-quorum, Terminating:Wait; c voter silent | hold terminating         | the data on this node may be needed
            # Its client certificate may have expired, and a misconfigured data directory looks empty.
            b | a rejected; b rejected, Terminating:Wait; c rejected                   | hold terminating         | the data on this node may be needed
            # It writes no peers file, but its data may be needed.
            a | a voter no-quorum, Terminating:Wait; b holds-data cluster c2           | hold terminating         | data on this node may be needed
            """)
    void aTerminatingMemberLeavesOnlyIfTheOthersKeepQuorum(String self, String nodes, String decided, String reason) {
        assertDecides("leave-cluster", decided, reason, terminating(self, nodes));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The change transfers the leadership before it removes the leader.
            a | a leader, Terminating:Wait; b voter; c voter                        | 2 | remove a         | 2 of 2 voters are healthy
            # A member that never started raises the quorum without voting.
            d | a leader; b voter; c voter; d voter never-started, Terminating:Wait | 3 | remove d         | is terminating
            # The last voter has the only copy. Its instance is held as long as the hook allows.
            a | a leader, Terminating:Wait                                          | 1 | hold terminating | start more members
            """)
    void theLeaderAndAnUnstartedMemberLeaveButNotTheLastVoter(
            String self, String nodes, int desired, String decided, String reason) {
        assertDecides("leave-cluster", decided, reason, terminating(self, nodes).desired(desired));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader, Terminating:Wait; b voter; c voter | 3 | 1s | false
            a leader, Terminating:Wait                   | 1 | 1s | false
            a leader, Terminating:Wait                   | 1 | 1h | true
            """)
    void onlyAReplacementThatIsOverdueSaysHowToShutTheClusterDown(
            String nodes, int desired, String noticed, boolean says) {
        Scene scene = terminating("a", nodes).desired(desired).set("noticed-for", noticed);

        assertDecides("hold terminating", scene);
        assertEquals(says, scene.decide().fix().toString().contains("set the group's desired capacity to 0"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Its vote lets the cluster tolerate another failure in the meantime.
            serving     | 0s  | hold terminating | its replacement to become a voter
            # After replace-timeout the hook will expire, and leaving is better than being terminated as a member.
            serving     | 31m | remove c         | is terminating
            # etcd adds no member while a voter is down.
            not-serving | 0s  | remove c         | is terminating
            """)
    void onlyAHealthyVoterWaitsForItsReplacementAndNotForever(
            String etcd, String waited, String decided, String reason) {
        Scene scene = terminating("c", "a leader; b voter; c voter " + etcd + ", Terminating:Wait");
        scene.tag("c1").data("member 3 of c1").set("noticed-for", waited);
        assertDecides("leave-cluster", decided, reason, scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The data is of another cluster. The serving one may have been started by mistake.
            c | a leader; b voter; c voter not-serving                           | member 3 of c9 | hold terminating     | cluster c1 has quorum, but the data on this node belongs to another
            # All members may be stopped, and this node may have the only copy of the data.
            b | a not-serving; c not-serving; b not-serving                      | unknown        | hold terminating     | the data on this node may be needed
            # A removed member's data prevents joining, but is not a reason to hold the instance.
            c | a leader; b voter; c not-serving                                 | holds-data     | complete terminating | not a member of the cluster
            # A node without data could only join a cluster with quorum.
            d | a voter no-quorum; b voter silent; c voter silent; d not-serving | empty          | complete terminating | this node has no data
            """)
    void aTerminatingNodeHoldsItsInstanceOnlyIfItsDataMayBeNeeded(
            String self, String nodes, String data, String decided, String reason) {
        // This node is the last one in each row.
        Scene scene = terminating(self, nodes + ", Terminating:Wait");
        assertDecides("leave-cluster", decided, reason, scene.data(data));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # It leaves even before it has written a peers file: it does not need to start etcd, and has little time left.
            c | periodic | a leader; b voter; c voter             | remove c        | instance metadata: told so
            # It does not join, because its member would have to be removed again.
            c | periodic | a leader; b voter; c not-serving       | wait for others | EC2 to terminate
            # The quorum needs it, so it stays until its instance terminates. No hook can delay that.
            b | settled  | a leader; b voter; c voter not-serving | wait until safe | cannot leave
            """)
    void anInterruptedSpotInstanceLeavesIfItCan(String self, String mode, String nodes, String decided, String reason) {
        Scene scene = Scene.of(self).set("mode", mode).notice(Kind.INTERRUPTED);
        assertDecides("leave-cluster", decided, reason, scene.nodes(nodes.split("; ")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A sudden termination would force an election.
            a | a leader; b voter; c voter                | transfer leadership to b | its member is the leader
            # Nodes only know their own risk. Otherwise two at-risk nodes would keep swapping leadership.
            b | a voter; b leader; c voter                | transfer leadership to c | may terminate this instance soon
            # The leadership wraps around to the lowest id.
            c | a voter; b voter; c leader                | transfer leadership to a | its member is the leader
            # The other healthy voters meet the desired capacity.
            b | a leader; b voter; c voter; d voter       | remove b                 | has enough voters
            # Otherwise it would keep leaving and joining.
            b | a leader; b not-serving; c voter; d voter | wait for others          | has enough voters
            """)
    void aNodeAtRiskSaysWhyItActs(String self, String nodes, String decided, String reason) {
        Scene scene = Scene.of(self).settled().notice(Kind.AT_RISK).nodes(nodes.split("; "));
        assertDecides("leave-if-at-risk", decided, reason, scene.desired(3));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A follower stays, because its instance may never be interrupted.
            b | a leader; b voter; c voter               | false | a b c
            # A leader transfers only once. All nodes may be at risk for days, and would keep passing leadership around.
            a | a leader; b voter; c voter               | true  | a b c
            # No other member in the group can lead. A member outside the group may not run etcd-aws.
            a | a leader; b voter, running outside 1h 99 | false | a b
            """)
    void aNodeAtRiskChangesNothing(String self, String nodes, String transferred, String file) {
        Scene scene = Scene.running(self, nodes.split("; ")).notice(Kind.AT_RISK);
        assertDecides("no-change-needed", "converged", "are healthy", scene.set("transferred", transferred));
        assertFile(file, scene);
    }
}
