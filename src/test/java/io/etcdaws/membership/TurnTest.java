package io.etcdaws.membership;

import static io.etcdaws.membership.Decisions.assertDecides;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which node removes dead member 5, and when. The cluster has five voters and a learner, and member 2 leads. */
class TurnTest {
    private static Scene scene(String self) {
        return Scene.of(self)
                .settled()
                .mark("c1")
                .nodes(
                        "a voter",
                        "b leader",
                        "c learner",
                        "d voter",
                        "e voter silent, terminated outside 0s 1",
                        "f voter");
    }

    @Test
    void theNodeThatHostsTheLeaderActsAtOnce() {
        assertDecides("remove e", scene("b"));
    }

    @ParameterizedTest
    @CsvSource({
        // Ten seconds for each rank: the voters by id, without the leader, then the learner.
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
        assertDecides(acts ? "remove e" : "leave to b: remove e", scene(self).overdue("remove e for " + due));
    }

    @Test
    void aVoterThatIsNotHealthyHasNoRank() {
        assertDecides("remove e", scene("d").peer("a", "not-serving").overdue("remove e for 10s"));
    }

    @ParameterizedTest
    @CsvSource({"remove a for 1h", "promote c for 1h", "update e 10.0.0.9 for 1h"})
    void takesOverOnlyTheOverdueChange(String other) {
        assertDecides("leave to b: remove e", scene("a").overdue(other));
    }

    @Test
    void withoutAnythingOverdueNobodyTakesOver() {
        assertDecides("leave to b: remove e", scene("a"));
    }

    /** This node's instance is terminating, so the group does not expect it. */
    private static Scene leaving(String thisMember, String other) {
        return Scene.of("a")
                .settled()
                .mark("c1")
                .desired(2)
                .nodes(
                        "a " + thisMember + ", Terminating:Wait",
                        "b " + other,
                        "c voter silent, terminated outside 0s 1");
    }

    @Test
    void aNodeThatTheGroupDoesNotExpectHasNoTurnThoughItHostsTheLeader() {
        assertDecides("leave to b: remove c", leaving("leader", "voter"));
    }

    @Test
    void theNextNodeActsAtOnceIfTheLeaderIsOutsideTheGroup() {
        assertDecides(
                "remove c",
                Scene.of("b")
                        .settled()
                        .mark("c1")
                        .nodes(
                                "a leader, running outside 0s 1",
                                "b voter",
                                "c voter silent, terminated outside 0s 1",
                                "d voter"));
    }

    @Test
    void aNodeThatTheGroupDoesNotExpectDoesNotTakeOver() {
        assertDecides("leave to b: remove c", leaving("voter", "leader").overdue("remove c for 1h"));
    }

    @Test
    void waitsIfNoOtherVoterIsHealthy() {
        assertDecides(
                "wait for others",
                Scene.of("a")
                        .settled()
                        .mark("c1")
                        .nodes("a leader, Terminating:Wait", "b learner silent, terminated outside 0s 1"));
    }
}
