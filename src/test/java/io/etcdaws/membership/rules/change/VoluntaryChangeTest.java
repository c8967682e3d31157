package io.etcdaws.membership.rules.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.aws.TerminationNotice;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoluntaryChangeTest {
    private static Scene terminating(String own, String others, String failed) {
        Scene scene = Scene.running("a", ("a " + own + ", Terminating:Wait; " + others).split("; "))
                .notice(TerminationNotice.Kind.TERMINATING);
        Stream.of(failed.split(" ")).filter(it -> !it.equals("-")).forEach(it -> scene.set("unstable", it));
        return scene;
    }

    private static boolean leaves(Scene scene) {
        return scene.decide() instanceof Decision.ChangeMembership;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 | b leader; c voter                               | -   | true
            3 | b leader; c voter                               | c   | false
            4 | b leader; c voter; d voter                      | c d | true
            5 | b leader; c voter; d voter; e voter             | c   | true
            5 | b leader; c voter; d voter; e voter             | c d | false
            5 | b leader; c voter; d voter; e voter not-serving | c   | false
            2 | b leader; c voter                               | c   | true
            """)
    void aVoterThatStaysUnhealthyLeavesOnlyIfTheOthersAreASteadyQuorum(
            int desired, String others, String failed, boolean leaves) {
        assertEquals(
                leaves, leaves(terminating("voter not-serving", others, failed).desired(desired)));
    }

    @ParameterizedTest
    @CsvSource({"-, true", "c, false"})
    void theTimeoutOfTheReplacementGivesUpNoVoteThatIsNeeded(String failed, boolean leaves) {
        assertEquals(
                leaves,
                leaves(terminating("voter", "b leader; c voter", failed)
                        .desired(3)
                        .set("noticed-for", "31m")));
    }

    @Test
    void anInterruptedInstanceLeavesBecauseItsVoteEndsAnyway() {
        assertTrue(leaves(
                terminating("voter", "b leader; c voter", "c").desired(3).notice(TerminationNotice.Kind.INTERRUPTED)));
    }

    @Test
    void theReasonNamesTheOtherVoter() {
        String why = terminating("voter not-serving", "b leader; c voter", "c")
                .desired(3)
                .decide()
                .reason()
                .why();

        assertTrue(why.contains("etcd on i-0000000c has failed or started within the last"), why);
    }

    @Test
    void aVoteThatIsNeverThereLeavesBesideAVoterThatKeepsFailing() {
        Scene scene = terminating("voter not-serving", "b leader; c voter", "c").desired(3);

        assertTrue(leaves(scene.set("absent", "a")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader                               | -   | true
            a leader                               | d   | false
            a leader                               | a   | true
            a leader, Terminating:Wait             | d   | true
            a leader; b voter                      | d   | true
            a leader; b voter                      | b d | true
            a leader; b voter; c voter             | d   | true
            a leader; b voter; c voter             | c   | true
            a leader; b voter; c voter             | c d | false
            a leader; b voter; c voter not-serving | d   | false
            """)
    void anUnstableLearnerGetsNoVoteOnWhichTheQuorumWouldDepend(String voters, String unstable, boolean isReady) {
        Scene scene = Scene.running("a", (voters + "; d learner").split("; "));
        Stream.of(unstable.split(" ")).filter(it -> !it.equals("-")).forEach(it -> scene.set("unstable", it));

        LearnerRules rules = new LearnerRules(scene.view(), scene.observation());

        assertEquals(isReady, rules.promoteFirstReady().isPresent());
    }
}
