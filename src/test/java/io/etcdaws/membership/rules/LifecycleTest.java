package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.aws.TerminationNotice.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a node does in each lifecycle state of its instance. */
class LifecycleTest {
    private static Scene voterIn(String state) {
        return Scene.running("c", "a leader", "b voter", "c voter, " + state);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A hook follows, or holds the instance.
            TERMINATING | Terminating             | wait until safe
            TERMINATING | Terminating:Wait        | hold terminating
            WARM_POOL   | Warmed:Pending          | wait until safe
            WARM_POOL   | Warmed:Pending:Wait     | hold terminating
            # The group's answer may be much older than the notice.
            TERMINATING | InService               | wait until safe
            # The notice may be older than the instance's return from the pool.
            WARM_POOL   | Pending:Wait            | wait until safe
            # Nothing delays the end.
            TERMINATING | Terminating:Proceed     | remove c
            TERMINATING | Terminating:Retained    | remove c
            WARM_POOL   | Warmed:Pending:Proceed  | remove c
            WARM_POOL   | Warmed:Pending:Retained | remove c
            WARM_POOL   | Warmed:Running          | remove c
            INTERRUPTED | Terminating             | remove c
            INTERRUPTED | Terminating:Wait        | remove c
            """)
    void aNeededVoterStaysOnlyWhileAHookCanKeepItsInstance(Kind notice, String state, String decided) {
        assertDecides(decided, voterIn(state).notice(notice).set("noticed-for", "25s"));
    }

    @Test
    void aVoterLeavesWhileItsConnectionsAreDrainedIfNoHookFollows() {
        assertDecides(
                "remove c", voterIn("Terminating").notice(Kind.TERMINATING).set("terminate-hook-missing", "true"));
    }

    @ParameterizedTest
    @CsvSource({
        "InService, true, 1s, no hook can delay that",
        "Terminating:Wait, false, 31m, no replacement has become a voter"
    })
    void saysWhyItLeavesWithoutAReplacement(String state, String hookMissing, String waited, String reason) {
        Scene scene = voterIn(state).notice(Kind.TERMINATING).set("noticed-for", waited);
        assertDecides("leave-cluster", "remove c", reason, scene.set("terminate-hook-missing", hookMissing));
    }

    @ParameterizedTest
    @CsvSource({"Standby", "EnteringStandby", "Quarantined", "Detaching", "ReplacingRootVolume", "RootVolumeReplaced"})
    void aVoterWithoutANoticeStays(String state) {
        assertDecides("converged", voterIn(state));
    }

    @Test
    void aVoterThatReturnsToTheWarmPoolLeavesAndCompletesTheTerminateHook() {
        assertDecides(
                "remove c",
                voterIn("Warmed:Pending:Wait").notice(Kind.WARM_POOL).desired(2));

        Scene left = Scene.running("c", "a leader", "b voter", "c not-serving, Warmed:Pending:Wait");
        left.notice(Kind.WARM_POOL).data("member 3 of c1");
        assertDecides("enter-warm-pool", "complete terminating", "not a member", left);
        assertEquals(
                "let the auto scaling group put this instance into its warm pool",
                left.decide().summary());
    }

    @Test
    void aClusterWithoutATagIsTaggedBeforeItIsShutDownIntoTheWarmPool() {
        Scene scene = Scene.of("a").periodic().nodes("a leader, Warmed:Pending").data("member 1 of c1");
        scene.notice(Kind.WARM_POOL).desired(0);
        assertDecides("tag-group", "write tag c1", "shut down into the warm pool", scene);
        assertDecides("enter-warm-pool", "wait for others", "members and data stay", scene.tag("c1"));
    }

    @Test
    void anInstanceWithoutDataCompletesBothHooksBecauseEitherMayHoldIt() {
        Scene scene = Scene.of("c").periodic().nodes("a leader", "b voter", "c not-serving, Warmed:Pending:Wait");
        scene.notice(Kind.WARM_POOL);
        assertDecides("complete launching", scene);
        assertDecides("complete terminating", scene.set("hook-handled", "launching"));
        assertDecides(
                "enter-warm-pool", "wait for others", "leave the warm pool", scene.set("hook-handled", "terminating"));
        assertDecides("join-cluster", "wait for others", "leave the warm pool", scene.once());
    }

    @Test
    void anInstanceThatRunsInTheWarmPoolSendsNoHeartbeats() {
        Scene scene = Scene.of("c").periodic().nodes("a leader", "b voter", "c not-serving, Warmed:Running");
        assertFalse(LeaveClusterRulesTest.isExtended(scene.notice(Kind.WARM_POOL)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader; c voter                              | 1m | complete terminating | keep the quorum
            a leader; c voter, ReplacingRootVolume:Wait    | 1m | complete terminating | keep the quorum
            a leader, ReplacingRootVolume:Wait; c voter    | 1m | hold terminating     | root volume of i-0000000a
            a leader; c voter, ReplacingRootVolume:Proceed | 1m | hold terminating     | root volume of i-0000000c
            a leader; c voter                              | 2s | hold terminating     | another instance goes first
            a leader; c voter, Terminating:Wait            | 1m | hold terminating     | i-0000000c to leave the cluster
            a leader; c voter silent                       | 1m | hold terminating     | a quorum of healthy voters
            a leader                                       | 1m | hold terminating     | grow the group to three
            """)
    void rootVolumesAreReplacedOneAtATimeBesideAQuorum(String others, String waited, String decided, String reason) {
        Scene scene = Scene.running("b", "b voter, ReplacingRootVolume:Wait").nodes(others.split("; "));
        assertDecides("replace-root-volume", decided, reason, scene.set("lifecycle-for", waited));
    }

    @Test
    void noVoterLeavesWhileAnotherRebootsWithANewRootVolume() {
        Scene scene =
                Scene.running("c", "a leader", "b voter, ReplacingRootVolume:Proceed", "c voter, Terminating:Wait");
        assertDecides(
                "leave-cluster",
                "hold terminating",
                "i-0000000b reboots",
                scene.notice(Kind.TERMINATING).desired(2));
    }

    @Test
    void withoutQuorumTheRootVolumeIsKept() {
        assertTrue(LeaveClusterRulesTest.isExtended(
                Scene.running("b", "a voter silent", "b voter no-quorum, ReplacingRootVolume:Wait", "c voter silent")));
    }

    @Test
    void aRestoreOnAnotherNodeDoesNotReleaseTheRootVolume() {
        Scene scene = Scene.running("a", "a not-serving, ReplacingRootVolume:Wait", "b not-serving")
                .data("unknown")
                .tag("restoring c2 on i-0000000b replaces c1");

        assertTrue(LeaveClusterRulesTest.isExtended(scene));
    }
}
