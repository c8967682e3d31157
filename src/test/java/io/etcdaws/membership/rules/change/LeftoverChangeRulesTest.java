package io.etcdaws.membership.rules.change;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.config.Defaults;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeftoverChangeRulesTest {
    private static Scene once(String own, String other) {
        return Scene.of("c").tag("c1").nodes("a leader", "b voter", own, other);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c voter             | d voter silent, terminated outside 0s 1 | remove d
            c voter not-serving | d voter silent, terminated outside 0s 1 | remove d
            c voter             | d voter silent, not-found outside 0s 1  | wait for time
            c voter             | d voter silent, not-found outside 10s 2 | remove d
            c voter not-serving | d voter silent, not-found outside 0s 1  | write new
            c voter             | d voter silent, stopped outside 5m 3    | write new
            c voter             | d voter silent                          | write new
            c voter             | d learner                               | promote d
            c learner           | d voter                                 | promote c
            c voter             | d learner not-serving                   | write new
            c voter             | d learner, Terminating:Wait             | write new
            c not-serving       | d learner                               | promote d
            c not-serving       | d learner not-serving                   | add http://10.0.0.3:2380 as a voter
            """)
    void oneShotModeFinishesOnlyWhatIsSafe(String own, String other, String decided) {
        assertDecides(decided, once(own, other));
    }

    @Test
    void aPauseKeepsTheMemberAndAFailedChangeIsNotTriedAgain() {
        Scene scene = once("c voter", "d voter silent, terminated outside 0s 1");
        Observation paused = Defaults.of(scene.observation())
                .with("history.pause", Optional.of(Samples.pause()))
                .build();
        Observation failed = scene.observation().with(ActionResults.NONE.withoutLeftovers());

        assertInstanceOf(Decision.WritePeersFile.class, Decider.decide(paused, scene.policy()));
        assertInstanceOf(Decision.WritePeersFile.class, Decider.decide(failed, scene.policy()));
    }
}
