package io.etcdaws.membership.rules.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.platform.config.Defaults;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemberReachabilityTest {
    private static Scene withLearner(String self) {
        return Scene.running(self, "a leader", "b voter", "c learner, Pending:Wait")
                .set("overdue", "promote c for 5m");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void noNodePromotesALearnerThatNobodyHasReached(String self) {
        assertInstanceOf(Decision.ChangeMembership.class, withLearner(self).decide());

        Decision.Wait wait = assertInstanceOf(
                Decision.Wait.class, withLearner(self).set("unreached", "c 1s").decide());

        assertEquals("i-0000000c to be reached by another member", wait.waitingFor());
    }

    @Test
    void aJoiningNodeDoesNotPromoteItEither() {
        Scene scene = Scene.of("e").tag("c1").nodes("a leader", "b voter", "c voter", "d learner", "e not-serving");
        assertInstanceOf(Decision.ChangeMembership.class, scene.decide());

        assertInstanceOf(Decision.Wait.class, scene.set("unreached", "d 1s").decide());
    }

    @ParameterizedTest
    @CsvSource({"true, add http://10.0.0.3:2380 as a learner", "false, add http://10.0.0.3:2380 as a voter"})
    void oneShotModeAddsAVoterOnlyIfNoPeriodicModeCouldPromoteALearner(boolean periodicModeRuns, String change) {
        Scene scene = Scene.of("c").tag("c1").nodes("a leader", "b voter", "c not-serving");
        StoppedEtcdExamination found = Defaults.of(StoppedEtcdExamination.NONE)
                .with("notes.periodicModeRuns", periodicModeRuns)
                .build();

        Decision decision = Decider.decide(scene.observation().with(found), scene.policy());

        assertEquals(
                change,
                assertInstanceOf(Decision.ChangeMembership.class, decision)
                        .change()
                        .toString());
    }

    @Test
    void aVoterThatNobodyHasReachedDoesNotGoIntoService() {
        Scene scene = Scene.running("c", "a leader", "b voter", "c voter, Pending:Wait");
        assertInstanceOf(Decision.CompleteLifecycle.class, scene.decide());

        assertInstanceOf(Decision.Wait.class, scene.set("unreached", "c 1s").decide());
    }

    @ParameterizedTest
    @CsvSource({"29s, 0", "30s, 1"})
    void itIsAConditionOnlyAfterTheTimeThatAProofTakes(String unreachedFor, int conditions) {
        Scene scene = withLearner("c").set("unreached", "c " + unreachedFor);

        assertEquals(
                conditions,
                MemberReachability.conditions(scene.view(), scene.observation()).size());
    }
}
