package io.etcdaws.membership.rules.change;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.etcd.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LearnerStabilityTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader                               | -  | true
            a leader                               | d  | false
            a leader                               | a  | true
            a leader, Terminating:Wait             | d  | true
            a leader; b voter                      | d  | true
            a leader; b voter; c voter             | d  | true
            a leader; b voter; c voter not-serving | d  | false
            """)
    void aLearnerThatHasFailedGetsNoVoteOnWhichTheQuorumWouldDepend(String voters, String failed, boolean isReady) {
        for (String evidence : List.of("recently-failed", "unproven-learner")) {
            Scene scene = Scene.running("a", (voters + "; d learner").split("; "));
            Stream.of(failed).filter(it -> !it.equals("-")).forEach(it -> scene.set(evidence, it));

            LearnerRules rules = new LearnerRules(scene.view(), scene.observation(), Duration.ZERO);

            assertEquals(isReady, !rules.ready().isEmpty(), evidence);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true, false", "true, false, true", "false, true, true"})
    void eachHealthyVoterMustHaveKeptItsConnection(boolean keptByA, boolean keptByB, boolean waits) {
        Scene scene = Scene.running("a", "a leader", "b voter", "c voter not-serving", "d learner");
        Function<Boolean, PeerDetails> answer =
                kept -> new PeerDetails(Set.of(), Map.of(Samples.member(4).id(), kept ? 0 : 1), 0, Optional.empty());

        Set<MemberId> unproven = LearnerStability.unproven(
                scene.observation().clusters(),
                Map.of(Samples.A.id(), answer.apply(keptByA), Samples.B.id(), answer.apply(keptByB)),
                scene.policy());

        assertEquals(waits, !unproven.isEmpty());
    }
}
