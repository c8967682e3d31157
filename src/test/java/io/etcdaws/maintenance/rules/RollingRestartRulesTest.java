package io.etcdaws.maintenance.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.etcd.MemberId;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three voters. The first node decides. */
class RollingRestartRulesTest {
    private static Scene healthy() {
        return DefragmentationRulesTest.scene("", "", "");
    }

    private static String next(Scene scene) {
        return RollingRestartRules.next(scene.observation(), Map.of()).toString();
    }

    @Test
    void theLeaderTransfersTheLeadershipFirst() {
        assertEquals("transfer the leadership from i-0000000a to i-0000000b", next(healthy()));
        assertEquals("restart the etcd of i-0000000a", next(healthy().peers("a serving, b leader")));
    }

    @Test
    void waitsUntilEveryMemberHasStartedAndIsUpToDate() {
        assertEquals(
                "wait, because i-0000000c is not healthy and up to date",
                next(healthy().peer("c", "silent")));
        assertEquals(
                "wait, because the new member at 10.0.0.4 is not healthy and up to date",
                next(healthy().member("d unnamed")));
    }

    @Test
    void twoVotersWaitForTheThirdOneThatTheGroupWants() {
        Scene two = healthy().members("a", "b").peer("c", "not-serving");

        assertEquals("wait, because only 2 of 3 voters have joined so far", next(two));
    }

    @Test
    void aRestartIsOverWhenThisNodeIsBackWhateverTheOthersDo() {
        Scene withoutThird = healthy().peer("c", "silent");

        assertTrue(RollingRestartRules.isOver(withoutThird.observation()));
        assertFalse(RollingRestartRules.isOver(
                healthy().peers("a not-serving, b leader").observation()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UNLOCKED               | a leader                 | Lock
            UNLOCKED               | c silent                 | Delay UNLOCKED
            LOCKED                 | a leader                 | Take LEADERSHIP_TRANSFERRED
            LOCKED                 | a serving, b leader      | Take RESTARTED
            LOCKED                 | c silent                 | Delay UNLOCKED
            LEADERSHIP_TRANSFERRED | a serving, b leader      | Take RESTARTED
            LEADERSHIP_TRANSFERRED | a leader                 | Delay UNLOCKED
            RESTARTED              | a not-serving, b leader  | Delay RESTARTED
            RESTARTED              | a serving, b leader      | Done
            """)
    void etcdIsOnlyEndedUnderTheLockWhichStaysUntilItIsBack(RestartStep.Phase phase, String peers, String expected) {
        RestartStep step =
                RollingRestartRules.next(phase, healthy().peers(peers).observation(), Map.of());

        String then = step instanceof RestartStep.Take take
                ? " " + take.then()
                : step instanceof RestartStep.Delay pause ? " " + pause.then() : "";
        assertEquals(expected, step.getClass().getSimpleName() + then);
    }

    @Test
    void withoutAwsOnlyARestartThatHasHappenedGoesOn() {
        assertTrue(RollingRestartRules.withoutObservation(RestartStep.Phase.RESTARTED)
                .isPresent());
        assertTrue(
                RollingRestartRules.withoutObservation(RestartStep.Phase.LOCKED).isEmpty());
    }

    @Test
    void aClusterOfOneIsRestartedAtOnce() {
        assertEquals(
                "restart the etcd of i-0000000a", next(Scene.of("a").settled().nodes("a leader")));
    }

    @Test
    void theLeadershipGoesToTheMemberThatHasRestartedLast() {
        Map<MemberId, Instant> started =
                Map.of(new MemberId(2), Scene.NOW.minusSeconds(60), new MemberId(3), Scene.NOW);

        assertEquals(
                "transfer the leadership from i-0000000a to i-0000000c",
                RollingRestartRules.next(healthy().observation(), started).toString());
    }
}
