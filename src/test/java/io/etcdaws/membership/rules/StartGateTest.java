package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartFacts.Stage;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StartGateTest {
    private final Scene scene = Scene.of("a").nodes("a not-serving").set("peers-file", "true");

    private StartFacts facts(Stage asked, Optional<ScalingGroup> group) {
        Observation seen = scene.observation();
        return new StartFacts(
                asked,
                Optional.of(seen.self().id()),
                Optional.of(seen.self()),
                seen.files(),
                group,
                Map.of(),
                Optional.empty());
    }

    @Test
    void theRulesAndTheFinalCheckShareOneVerdict() {
        scene.data("member 1 of c1 written-on b");
        StartGate gate = StartGate.of(scene.observation(), scene.policy());

        Decision objection = gate.objectionOf(StartGate.Guard.NO_COPY).orElseThrow();

        assertSame(objection, gate.pass(new Decision.KeepPeersFile(Rule.START_WITH_OWN_DATA.because("it has data"))));
    }

    @Test
    void onlyAnAnswerOfAwsShowsThatTheGroupHasNoTag() {
        assertInstanceOf(Unreadable.class, facts(Stage.TAG, Optional.empty()).tag());
        assertEquals(
                new Absent<>(),
                facts(Stage.TAG, Optional.of(scene.observation().group())).tag());
    }

    @ParameterizedTest
    @EnumSource(Need.class)
    void aWholeRoundMeetsEachNeedButAFailedOneLeavesTheNeedForThePeers(Need need) {
        StartVerdict open = new StartVerdict.Needs(need, "why");

        assertEquals(open, facts(Stage.DISK, Optional.empty()).require(need, "why"));
        assertEquals(
                need == Need.PEERS ? open : StartVerdict.allows(),
                facts(Stage.PEERS, Optional.empty()).require(need, "why"));
        assertEquals(StartVerdict.allows(), StartFacts.of(scene.observation()).require(need, "why"));
    }
}
