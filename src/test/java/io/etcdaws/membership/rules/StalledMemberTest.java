package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.aws.TerminationNotice.Kind;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One bad round is no reason for a step that cannot be undone. */
class StalledMemberTest {
    private static Scene replaced(Kind notice, String own) {
        return Scene.running("c", "a leader", "b voter", own).desired(3).notice(notice);
    }

    private static Scene stalled(String member, Scene scene) {
        return scene.set("unstable", member);
    }

    @ParameterizedTest
    @ValueSource(strings = {"silent", "no-quorum", "not-serving", "rejected"})
    void aReplacedVoterKeepsItsVoteUnlessItStaysUnhealthy(String etcd) {
        Scene scene = replaced(Kind.TERMINATING, "c voter " + etcd + ", Terminating:Wait");

        assertDecides("leave-cluster", "remove c", "stays unhealthy", scene);
        assertDecides("leave-cluster", "hold terminating", "leaves if that lasts", stalled("c", scene));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            INTERRUPTED | c voter silent, Terminating:Wait
            TERMINATING | c voter silent, Terminating:Proceed
            TERMINATING | c voter never-started, Terminating:Wait
            TERMINATING | c learner silent, Terminating:Wait
            """)
    void aMemberLeavesAtOnceWithoutTimeOrWithoutAVoteToKeep(Kind notice, String own) {
        assertDecides("remove c", stalled("c", replaced(notice, own)));
    }

    @Test
    void aLearnerKeepsItsLongCopyUnlessItStaysSilent() {
        Scene scene =
                Scene.running("a", "a leader", "b voter", "c learner silent").set("learners-idle", "c 20m");

        assertDecides("remove c", scene);
        assertDecides("wait for others", stalled("c", scene));
    }

    @Test
    void aDisputedLearnerGetsNoVoteBecauseAGoodVoterStalls() {
        Scene scene = Scene.running("a", "a leader", "b voter silent", "c voter, Terminating:Wait", "d learner")
                .disputed("a", "d");

        assertDecides("promote d", scene);
        assertDecides("wait for others", stalled("b", scene));
    }

    @Test
    void aMemberWithWrongValuesIsNotRebuiltDuringAReplacementBecauseItStalls() {
        Scene scene = Scene.running("c", "a leader", "b voter, Terminating:Wait", "c voter silent")
                .data("member 3 of c1 differs");

        assertDecides("remove c", scene);
        assertEquals(
                Optional.empty(), RebuildMemberRules.decide(stalled("c", scene).observation(), scene.policy()));
    }
}
