package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.membership.rules.PlanRules.Unknown;
import io.etcdaws.membership.rules.decision.Decision;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlanRulesTest {
    /** A new process beside a peers file. */
    private static Scene member(String third) {
        return Scene.of("a").periodic().set("peers-file", "true").tag("c1").nodes("a leader", "b voter", third);
    }

    private static Decision plan(Scene scene) {
        return PlanRules.decide(scene.observation(), scene.policy());
    }

    private static List<Unknown> unknown(Scene scene) {
        return PlanRules.unknown(plan(scene), scene.observation(), scene.policy());
    }

    @Test
    void aHealthyNodeNeedsNoChange() {
        assertEquals("no change needed", plan(member("c voter")).summary());
        assertEquals(List.of(Unknown.FINDINGS), unknown(member("c voter")));
    }

    @Test
    void aPausedGroupShowsTheRemovalThatWaits() {
        Scene paused = member("c voter silent, terminated outside 0s 1").paused();

        assertEquals(
                "wait for the end of the pause, to remove i-0000000c",
                plan(paused).summary());
    }

    @Test
    void doesNotWaitForTheProofThatAMemberIsDeadAndSaysThatItLacksTheTime() {
        Scene stopped = member("c voter silent, stopped outside 0s 1");

        assertEquals("wait for time", Decisions.format(plan(stopped)));
        assertFalse(PlanRules.looksAgainAfter(plan(stopped)));
        assertEquals(List.of(Unknown.PROGRESS, Unknown.FINDINGS), unknown(stopped));
    }

    @Test
    void aStartAndANodeWithoutAPeersFileWriteTheFile() {
        String write = "write the peers file with 3 members";

        assertEquals(write, plan(member("c voter").once()).summary());
        assertEquals(List.of(), unknown(member("c voter").once()));
        assertEquals(write, plan(member("c voter").set("peers-file", "false")).summary());
    }
}
