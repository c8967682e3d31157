package io.etcdaws.membership.rules.change;

import static io.etcdaws.membership.rules.Decisions.assertDecides;

import io.etcdaws.membership.rules.Scene;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which node removes dead member 5, and when. The cluster has five voters and a learner, and member 2 leads. */
class ChangeTurnRulesTest {
    private static final String DEAD = " silent, terminated outside 0s 1";

    private static Scene scene(String self) {
        return Scene.running(self, "a voter", "b leader", "c learner", "d voter", "e voter" + DEAD, "f voter");
    }

    @ParameterizedTest
    @CsvSource({
        // Ten seconds for each rank: the leader, the other voters by id, then the learner.
        "b, 0s, true",
        "a, 9s, false",
        "a, 10s, true",
        "d, 19s, false",
        "d, 20s, true",
        "f, 29s, false",
        "f, 30s, true",
        "c, 39s, false",
        "c, 40s, true"
    })
    void theOthersTakeOverOneAfterAnother(String self, String due, boolean acts) {
        assertDecides(acts ? "remove e" : "leave to b: remove e", scene(self).set("overdue", "remove e for " + due));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c voter silent, terminated outside 0s 1 | remove-dead-member | remove c  | is terminated
            c learner                               | promote-learner    | promote c | up to date
            """)
    void aFollowerLeavesAChangeToTheLeadersNode(String third, String rule, String change, String reason) {
        Scene scene = Scene.of("b").settled().nodes("a leader", "b voter", third);
        assertDecides(rule, "leave to a: " + change, reason, scene);
    }

    @Test
    void aVoterThatIsNotHealthyHasNoRank() {
        assertDecides("remove e", scene("d").peer("a", "not-serving").set("overdue", "remove e for 10s"));
    }

    @ParameterizedTest
    @CsvSource({"remove a for 1h", "promote c for 1h", "update e 10.0.0.9 for 1h"})
    void takesOverOnlyTheOverdueChange(String other) {
        assertDecides("leave to b: remove e", scene("a").set("overdue", other));
    }

    @Test
    void aNodeThatTheGroupDoesNotExpectHasNoTurn() {
        Scene leader = Scene.running("a", "a leader, Terminating:Wait", "b voter", "c voter" + DEAD);
        assertDecides("leave to b: remove c", leader);
        Scene follower = Scene.running("a", "a voter, Terminating:Wait", "b leader", "c voter" + DEAD);
        assertDecides("leave to b: remove c", follower.set("overdue", "remove c for 1h"));
    }

    @Test
    void theNextNodeActsAtOnceIfTheLeaderIsOutsideTheGroup() {
        Scene scene = Scene.running("b", "a leader, running outside 0s 1", "b voter", "c voter" + DEAD, "d voter");
        assertDecides("remove c", scene);
    }

    @Test
    void waitsIfNoOtherVoterIsHealthy() {
        assertDecides("wait for others", Scene.running("a", "a leader, Terminating:Wait", "b learner" + DEAD));
    }
}
