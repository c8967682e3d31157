package io.etcdaws.membership.rules.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.config.Defaults;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnreachedMemberTest {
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
                LearnerRules.findUnreached(scene.view(), scene.observation()).size());
    }

    @Test
    void aReadThatHasFailedIsNamedAndDoesNotBlameTheFirewall() {
        Scene scene = withLearner("c").set("unreached", "c 1m");
        Map<MemberId, MemberRecord> records =
                new HashMap<>(scene.observation().history().members());
        records.replaceAll((_, it) -> Defaults.of(it)
                .with("unread", Optional.of("GET /metrics: reset"))
                .build());
        Observation unread = Defaults.of(scene.observation())
                .with("history.members", records)
                .build();

        String said = LearnerRules.findUnreached(scene.view(), unread).toString();

        assertTrue(said.contains("GET /metrics: reset") && !said.contains("firewall"), said);
        assertTrue(LearnerRules.findUnreached(scene.view(), scene.observation())
                .toString()
                .contains("firewall"));
        assertInstanceOf(Decision.Wait.class, Decider.decide(unread, scene.policy()));
    }
}
