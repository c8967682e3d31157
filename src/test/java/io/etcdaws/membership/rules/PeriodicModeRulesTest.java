package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static io.etcdaws.membership.rules.Decisions.assertFile;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.decision.Decision;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of the periodic rules, and cases that the scenarios leave open. */
class PeriodicModeRulesTest {
    /** A scene in which the first node decides. */
    private static Scene scene(String... nodes) {
        return Scene.running("a", nodes);
    }

    private static void decides(String expected, Scene scene) {
        Decision decision = scene.decide();
        String rule = decision.reason().rule().toString();
        assertEquals(expected, rule + ": " + Decisions.format(decision), Decisions.explanation(decision));
    }

    @Test
    void completesItsLaunchBeforeRemovingDeadMembers() {
        Scene scene = scene("a leader, Pending:Wait", "b voter", "c voter silent, terminated outside 0s 1");
        decides("complete-launch: complete launching", scene);
    }

    @ParameterizedTest
    @CsvSource({
        "index 9000, silent, remove-dead-member: remove e",
        "index 9000, serving, promote-learner: promote d",
        "index 10, serving, remove-stuck-learner: remove d",
    })
    void removesDeadMembersThenPromotesThenRemovesStuckLearners(String learner, String fifth, String decided) {
        Scene scene = scene("a leader index 9000", "b voter", "c voter", "d learner " + learner)
                .nodes("e voter " + fifth + ", terminated outside 0s 1");
        decides(decided, scene.set("learners-idle", "d 1h"));
    }

    /** Member 3 is listed at an address that its instance no longer has. */
    private static Scene moved(String instance, String seen) {
        return scene("a leader", "b voter", "c voter silent, outside")
                .instances(instance)
                .peer("10.0.0.9", seen);
    }

    @ParameterizedTest
    @CsvSource({
        // It sees no quorum, but is still the same member.
        "i-0000000c 10.0.0.9 InService running, as 3 no-quorum, correct-peer-url: update c to http://10.0.0.9:2380",
        "i-0000000c 10.0.0.9 InService running, as 3 no-quorum cluster c2, wait-for-others: wait for others",
        "i-0000000c 10.0.0.9 InService running, silent, wait-for-others: wait for others",
        "i-0000000c 10.0.0.9 Terminating:Wait running, as 3, no-change-needed: converged",
        // The listed address is an alias of the instance.
        "i-0000000c 10.0.0.9 InService running 10.0.0.3, as 3, no-change-needed: converged"
    })
    void aPeerUrlIsCorrectedIfTheMemberItselfAnswersAtItsInstance(String instance, String seen, String decided) {
        decides(decided, moved(instance, seen));
    }

    @ParameterizedTest
    @CsvSource({
        // One of its two URLs points to its instance.
        "'3 i-0000000c 10.0.0.3,10.0.0.9', no-change-needed: converged",
        // Another member has the URL.
        "'c, 9 i-0000000f 10.0.0.9 learner', wait-for-others: wait for others",
        "c never-started, wait-for-others: wait for others"
    })
    void aPeerUrlIsNotCorrectedInVain(String members, String decided) {
        Scene scene = moved("i-0000000c 10.0.0.9 InService running", "as 3");
        decides(decided, scene.list("members", "a, b, " + members));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Only the member itself proves where it is.
            serving | c         | as 4 | wait-for-others | wait for others | to become healthy
            # The change may briefly isolate the member, so the other healthy voters must be a quorum.
            silent  | c         | as 3 | wait-for-others | wait for others | to become healthy
            # Updating the peer URL of a learner would make etcd promote it, even if it is behind.
            serving | c learner | as 3 | promote-learner | promote c       | up to date
            """)
    void aPeerUrlIsNotCorrectedWhileThatIsUnsafe(
            String second, String third, String seen, String rule, String decided, String reason) {
        Scene scene = moved("i-0000000c 10.0.0.9 InService running", seen);
        assertDecides(rule, decided, reason, scene.peer("b", second).members("a", "b", third));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The tagged cluster may hold the real data.
            a | tag         | c2
            # AWS's refusal is reported once, and everything else still works.
            a | tag-refused | 5s
            # Only one node needs to write the tag, so the others wait for the leader's node.
            b | untagged-for | 9s
            """)
    void doesNotTagTheGroup(String self, String key, String value) {
        Scene scene = Scene.of(self).settled().nodes("a leader", "b voter", "c voter");
        assertDecides("no-change-needed", "converged", "are healthy", scene.set(key, value));
        assertFile("a b c", scene);
    }

    @Test
    void doesNotRewriteTheTagOfTheSameClusterWhenForced() {
        Scene scene = scene("a leader", "b voter", "c voter");
        decides("no-change-needed: converged", scene.set("force-empty-cluster", "c1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"not-serving", "silent", "no-quorum"})
    void anUnhealthyNodeChangesNoMembers(String own) {
        Scene scene =
                scene("a voter " + own, "b leader", "c voter, outside", "d voter silent, terminated outside 0s 1");
        decides("continue-as-member: write new", scene);
    }

    @Test
    void aStuckLearnerIsNotRemovedByItsOwnNode() {
        Scene scene = Scene.running("c", "a leader index 9000", "b voter", "c learner index 10");
        decides(
                "wait-for-others: wait for others",
                scene.set("learners-idle", "c 1h").set("overdue", "remove c for 1h"));
    }

    @Test
    void distinguishesWaitingForTimeFromWaitingForOthers() {
        String pending = "c voter silent, not-found outside 1s 1";
        decides("wait-for-others: wait for time", scene("a leader", "b voter", pending));
        decides("wait-for-others: wait for others", scene("a leader", "b voter", pending, "d unasked"));
    }

    @Test
    void waitsIfRemovingADeadMemberWouldCostQuorum() {
        Scene scene =
                scene("a leader", "b voter silent, not-found outside 1s 1", "c voter silent, terminated outside 1s 1");
        decides("wait-for-others: wait for others", scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The tag keeps new nodes from forming an empty cluster.
            a leader; b voter; c voter
            # If the healthy voters were lost before that voter starts, only the tag would show that a cluster existed.
            a leader; b voter; c voter not-serving
            # Without the tag, a group that loses all its members looks like a new one.
            a leader, Pending:Wait; b voter; c voter
            """)
    void theLeadersNodeTagsTheGroup(String nodes) {
        Scene scene = Scene.of("a").settled().nodes(nodes.split("; "));
        assertDecides("tag-group", "write tag c1", "the cluster has quorum", scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Only one look-up has missed the instance, and AWS may lag.
            a leader; b voter; c voter silent, not-found outside 0s 1 | wait for time   | waiting for confirmation
            # The leader has quorum, but this node reaches no other voter, so the quorum may not last.
            a leader; b voter silent; c voter silent; d learner       | wait for others | to become a voter
            # The instance is about to join.
            a leader; b voter; c not-serving                          | wait for others | i-0000000c at 10.0.0.3 (InService) to join
            # It was added a moment ago.
            a leader; b voter; c voter unnamed                        | wait for others | the new member at 10.0.0.3 to start
            """)
    void saysWhatItWaitsFor(String nodes, String decided, String reason) {
        Scene scene = Scene.of("a").settled().tag("c1").nodes(nodes.split("; "));
        assertDecides("wait-for-others", decided, reason, scene);
    }
}
