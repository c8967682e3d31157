package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.change.UnhealthyMembers;
import io.etcdaws.model.aws.TerminationNotice.Kind;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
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
        return scene.set("briefly-unhealthy", member);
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

    /** Each round is its second, and the state of member c. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 voter silent                                                           | true
            0 voter silent; 30 voter silent; 59 voter silent                         | true
            0 voter silent; 30 voter not-serving; 60 voter no-quorum                 | false
            0 voter silent; 600 voter silent                                         | true
            0 voter silent; 30 voter silent; 60 voter; 90 voter silent               | true
            0 voter silent; 30 voter silent; 60 outage; 90 voter silent              | true
            0 learner holds-data; 600 learner holds-data; 1200 learner silent        | true
            0 learner; 600 learner; 1200 learner silent                              | true
            0 learner silent; 30 learner silent; 60 learner silent                   | false
            # The third failure counts, once the first one is a minute old.
            0 voter silent; 20 voter; 30 voter silent; 50 voter; 60 voter silent     | false
            0 voter silent; 20 voter; 30 voter silent; 50 voter; 59 voter silent     | true
            0 learner silent; 20 learner holds-data; 30 learner silent; 50 learner holds-data; 60 learner silent | false
            # A minute of health ends the count, and so does a round without quorum.
            0 voter silent; 10 voter; 20 voter silent; 30 voter; 89 voter; 90 voter silent | false
            0 voter silent; 10 voter; 20 voter silent; 30 voter; 90 voter; 91 voter silent | true
            0 voter silent; 20 voter; 30 voter silent; 50 outage; 60 voter silent    | true
            # A member that works is not unhealthy at all.
            0 voter silent; 20 voter                                                 | false
            """)
    void aFailureIsBriefUntilItHasLastedOrRepeatedForAMinute(String rounds, boolean brief) {
        UnhealthyMembers history = UnhealthyMembers.NONE;
        for (String round : rounds.split("; ", -1)) {
            String[] words = round.split(" ", 2);
            Scene scene = words[1].equals("outage")
                    ? Scene.running("a", "a voter no-quorum", "b voter silent", "c voter silent")
                    : Scene.running("a", "a leader", "b voter", "c " + words[1]);
            history = history.after(
                    scene.observation().clusters(),
                    Samples.M0.plus(Duration.ofSeconds(Long.parseLong(words[0]))),
                    scene.policy());
        }

        assertEquals(
                brief ? Set.of(Samples.C.id()) : Set.of(),
                history.brieflyUnhealthy(Scene.of("a").policy()));
    }
}
