package io.etcdaws.backup.restore.rules.recovery;

import static io.etcdaws.Samples.M0;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberlessLaunchHookRulesTest {
    private static final String[] ONE_FROZEN = {"b voter no-quorum", "c voter silent", "d voter silent, outside"};

    @Test
    void theHookIsCompletedAfterAMinuteBesideAFrozenVoterAndOneWithoutQuorum() {
        MemberlessLaunchHookRules rule = ruleIn(beside(ONE_FROZEN));

        assertTrue(rule.isPossible());
        assertFalse(rule.needsSigns());
        assertFalse(rule.hasLasted(M0.minus(Duration.ofSeconds(59))));
        assertTrue(rule.hasLasted(M0.minus(Duration.ofSeconds(60))));
    }

    @Test
    void aNodeThatReachesNoMemberNeedsTheEndOfTheirSigns() {
        MemberlessLaunchHookRules rule = ruleIn(beside("b silent", "c silent"));

        assertTrue(rule.isPossible() && rule.needsSigns());
        assertTrue(rule.haveEnded(signOf(Samples.CLUSTER, 61), Scene.NOW));
        assertFalse(rule.haveEnded(signOf(Samples.CLUSTER, 10), Scene.NOW));
        assertFalse(rule.haveEnded(signOf(new ClusterId(0xc2), 61), Scene.NOW));
        assertFalse(rule.haveEnded(LastSignsOfLife.NONE, Scene.NOW));
    }

    @Test
    void theHookStaysWhileTheClusterServesOrTheGroupIsPausedOrShutDown() {
        assertFalse(ruleIn(beside("b leader", "c voter", "d voter silent")).isPossible());
        assertFalse(ruleIn(beside(ONE_FROZEN).paused()).isPossible());
        assertFalse(ruleIn(beside(ONE_FROZEN).desired(0)).isPossible());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "b not-serving",
                "b rejected",
                "b silent, Standby",
                "b silent, Pending:Wait",
                "b silent, Terminating:Wait",
                "b silent, InService stopped"
            })
    void theHookStaysIfItDelaysNoReplacement(String other) {
        assertFalse(ruleIn(beside(other)).isPossible());
    }

    private static Scene beside(String... others) {
        return Scene.of("a")
                .periodic()
                .nodes("a not-serving, Pending:Wait")
                .nodes(others)
                .tag("c1");
    }

    private static MemberlessLaunchHookRules ruleIn(Scene scene) {
        return new MemberlessLaunchHookRules(scene.observation());
    }

    private static LastSignsOfLife signOf(ClusterId cluster, int secondsAgo) {
        return new LastSignsOfLife(List.of(new SignOfLife(Scene.NOW.minusSeconds(secondsAgo), cluster, 1)), List.of());
    }
}
