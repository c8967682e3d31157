package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.lifecycle.LaunchHookHeartbeatRules;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.config.Defaults;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which new nodes extend their launch hook, and which ones are replaced. */
class LaunchHookTest {
    private static final String NEW = "a not-serving, Pending:Wait";
    private static final String RESTORE_ON_B = "restoring c2 on " + Lines.instanceId("b") + " replaces c1";
    private static final Optional<String> DOWN = Optional.of("the group's cluster is down, and may need a restore");
    private static final Optional<String> RESTORING = Optional.of("a restore has not finished");
    private static final Optional<String> EXPIRES = Optional.empty();

    private static Scene untagged(String... others) {
        return Scene.of("a").periodic().nodes(NEW).nodes(others);
    }

    private static Scene tagged(String... others) {
        return untagged(others).tag("c1");
    }

    private static Optional<String> why(Scene scene) {
        return LaunchHookHeartbeatRules.whyExtended(scene.observation(), scene.policy());
    }

    private static Optional<String> whyWithoutObservation(Scene scene) {
        Observation seen = scene.observation();
        return LaunchHookHeartbeatRules.whyExtended(seen.group(), seen.self().id());
    }

    @Test
    void extendsAfterTheLossOfAllInstances() {
        assertEquals(DOWN, why(tagged()));
        assertEquals(DOWN, why(tagged("b not-serving, Pending:Wait", "c not-serving, Pending:Wait")));
        assertEquals(DOWN, why(tagged("b not-serving, Pending:Wait").once()));
        assertEquals(DOWN, why(untagged().set("cluster-seen", "c1")));
    }

    @Test
    void extendsBesideASurvivorWithoutQuorum() {
        String[] others = {"b voter no-quorum", "c voter silent, outside", "d voter silent, outside"};
        assertEquals(DOWN, why(tagged(others)));
        assertEquals(DOWN, why(untagged(others)));
        assertEquals(DOWN, why(tagged("b voter no-quorum", "c voter hangs", "d voter silent, outside")));
    }

    @Test
    void anInstanceThatCannotBeAHealthyVoterDoesNotCostTheOthersTheirHooks() {
        assertEquals(DOWN, why(tagged("b silent, Pending:Wait")));
        assertEquals(DOWN, why(tagged("b silent, InService stopped")));
    }

    @Test
    void extendsDuringARestoreWhateverTheOtherNodesAnswer() {
        assertEquals(RESTORING, why(untagged("b silent", "c rejected").tag(RESTORE_ON_B)));
        assertEquals(RESTORING, why(untagged("b leader").tag(RESTORE_ON_B.replace("restoring", "replacing"))));
        assertEquals(RESTORING, why(untagged().tag(RESTORE_ON_B)), "its instance is gone");
    }

    @Test
    void extendsUntilTheFirstRestoreOfANewGroup() {
        Scene scene = untagged("b not-serving, Pending:Wait");
        DecisionPolicy policy = Defaults.POLICY
                .with("bootstrap.restoreFrom", Optional.of(new DecisionPolicy.RestoreFrom("s3://b/g", false)))
                .build();
        assertEquals(
                Optional.of("the group needs its first restore"),
                LaunchHookHeartbeatRules.whyExtended(scene.observation(), policy));
        assertEquals(
                EXPIRES, LaunchHookHeartbeatRules.whyExtended(tagged("b leader").observation(), policy));
        assertEquals(
                EXPIRES,
                LaunchHookHeartbeatRules.whyExtended(
                        scene.tag("forming c2 replaces c1").observation(), policy));
    }

    @Test
    void aNodeThatFailsToJoinIsReplaced() {
        assertEquals(EXPIRES, why(tagged("b leader", "c voter")));
        assertEquals(EXPIRES, why(tagged("b leader alarmed", "c voter alarmed")));
        assertEquals(EXPIRES, why(untagged("b leader cluster c2").tag(RESTORE_ON_B)));
    }

    @Test
    void aNodeThatCannotReadTheMembersIsReplaced() {
        assertEquals(EXPIRES, why(tagged("b silent", "c silent", "d silent")));
        assertEquals(EXPIRES, why(tagged("b rejected", "c not-serving, Pending:Wait")));
        assertEquals(EXPIRES, why(tagged("b unreadable, Terminating:Wait")));
        assertEquals(EXPIRES, why(tagged("b voter no-quorum", "c voter silent", "d voter silent")));
    }

    @Test
    void aNodeThatFailsToFormAClusterIsReplaced() {
        assertEquals(EXPIRES, why(untagged("b forming, Pending:Wait").desired(3)));
        assertEquals(EXPIRES, why(untagged("b not-serving, Pending:Wait").tag("forming c2 replaces c1")));
    }

    @Test
    void extendsOnlyAHookThatHoldsTheInstanceOnItsWayIntoService() {
        for (String state : new String[] {"InService", "Terminating:Wait", "Warmed:Pending:Wait"}) {
            Scene scene = Scene.of("a")
                    .periodic()
                    .nodes("a not-serving, " + state, "b not-serving")
                    .tag(RESTORE_ON_B);
            assertEquals(EXPIRES, why(scene), state);
            assertEquals(EXPIRES, whyWithoutObservation(scene), state);
        }
    }

    @Test
    void aShutdownEndsTheHeartbeats() {
        assertEquals(EXPIRES, why(tagged().desired(0)));
        Scene restoring = untagged("b not-serving").tag(RESTORE_ON_B).desired(0);
        assertEquals(EXPIRES, why(restoring));
        assertEquals(EXPIRES, whyWithoutObservation(restoring));
    }

    @Test
    void withoutAnObservationOnlyARestoreInTheTagCounts() {
        assertEquals(RESTORING, whyWithoutObservation(untagged("b not-serving").tag(RESTORE_ON_B)));
        assertEquals(EXPIRES, whyWithoutObservation(tagged("b not-serving")));
    }
}
