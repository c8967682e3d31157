package io.etcdaws.backup.restore.rules.stages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.rules.RequestedData;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.stages.RestoringNodeRules.Start.Kind;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.advice.ClientPortFailures;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a restore may begin, and when the restored cluster may start. */
class RestoringNodeRulesTest {
    private static final ClusterId RESTORED = new ClusterId(0xc2);

    private static Scene scene(String... others) {
        return Scene.of("a").nodes("a not-serving").instances(others);
    }

    private static RestoringNodeRules.Start start(Scene scene) {
        return RestoringNodeRules.mayStart(RESTORED, scene.observation());
    }

    @Test
    void startsWhenAllOthersHaveConfirmedThatTheyHoldNoOldData() {
        Scene scene = scene("b", "c").tag("restoring c2 on i-0000000a fenced i-0000000b i-0000000c replaces c1");
        assertEquals(Kind.ALLOWED, start(scene).kind());
    }

    @Test
    void waitsForANodeThatHasFormedAnotherClusterSinceItConfirmed() {
        Scene scene = scene("b").peer("b", "holds-data");
        scene.tag("restoring c2 on i-0000000a fenced i-0000000b replaces c1");
        assertEquals(Kind.MUST_WAIT, start(scene).kind());
    }

    @Test
    void startsAloneIfThereIsNobodyElse() {
        Scene alone = scene().tag("restoring c2 on i-0000000a");
        assertTrue(start(alone).isAllowedAfter(1));
        RestoringNodeRules.Start lacking = start(alone.desired(2));
        assertFalse(lacking.isAllowedAfter(1), "the answer of AWS may be incomplete");
        assertTrue(lacking.isAllowedAfter(10), "the group cannot launch instances");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "InService running",
                "Pending pending",
                "Standby stopped",
                "Terminating:Wait running",
                "InService shutting-down"
            })
    void waitsForEveryInstanceThatMayStillStartEtcd(String state) {
        Scene scene = scene("b " + state)
                .tag("restoring c2 on i-0000000a replaces c1")
                .peer("b", "not-serving");
        RestoringNodeRules.Start wait = start(scene);
        assertEquals(Kind.MUST_WAIT, wait.kind());
        assertTrue(wait.instances().getFirst().startsWith("i-0000000b"), wait::toString);
    }

    @Test
    void doesNotWaitForATerminatedInstance() {
        Scene scene = scene("b Terminating terminated").tag("restoring c2 on i-0000000a replaces c1");
        assertTrue(start(scene).isAllowedAfter(10));
    }

    @ParameterizedTest
    @ValueSource(strings = {"c1", "restoring c3 on i-0000000a fenced i-0000000b", "c2"})
    void doesNotStartWhileTheTagSaysSomethingElse(String tag) {
        assertEquals(Kind.UNTAGGED, start(scene("b").tag(tag)).kind());
    }

    @Test
    void givesWayToARestoreThatTaggedTheGroupLater() {
        Scene scene = scene("b").tag("restoring c3 on i-0000000b fenced i-0000000a replaces c1");
        assertEquals(new RestoringNodeRules.Start(Kind.OVERTAKEN, List.of("i-0000000b")), start(scene));
        Duration timeout = Duration.ofMinutes(1);
        assertFalse(
                start(scene).givesWayAfter(9, timeout, timeout),
                "a node that confirms this restore may write it into the tag again");
        assertTrue(start(scene).givesWayAfter(10, Duration.ofSeconds(10), timeout));
        assertTrue(start(scene).givesWayAfter(1, timeout.plusSeconds(1), timeout));
        assertFalse(start(scene).isAllowedAfter(10));
    }

    @Test
    void endsWhenTheOldClusterServesAfterAll() {
        Scene scene = scene("b")
                .members("a", "b", "c")
                .peers("b leader, c serving")
                .tag("restoring c2 on i-0000000a replaces c1");
        assertEquals(Kind.CANCELLED, start(scene).kind());
    }

    private static String refusal(Scene scene, boolean replace) {
        return RestoringNodeRules.whyNotBegin(scene.observation(), replace)
                .map(refuse -> refuse.reason().why())
                .orElse("");
    }

    @Test
    void beginsWhenNoClusterServes() {
        assertEquals("", refusal(scene("b").tag("c1"), false));
    }

    @Test
    void replacesAClusterThatServesOnlyIfToldTo() {
        Scene scene = scene("b").members("a", "b").peers("a leader, b serving");
        assertEquals("the group's cluster serves with quorum, so nothing needs to be restored", refusal(scene, false));
        assertEquals("", refusal(scene, true));
    }

    @Test
    void replacesAClusterUnderTheAlarmCorruptOnlyIfToldTo() {
        Scene scene = scene("b").members("a", "b").peers("a leader alarmed, b alarmed");
        assertTrue(refusal(scene, false).contains("only the alarm CORRUPT"), refusal(scene, false));
        assertEquals("", refusal(scene, true));
        assertEquals("", refusal(scene.peers("a no-quorum corrupt, b not-serving"), false), "it has no leader");
    }

    @Test
    void theAlarmCorruptDoesNotHideAnOldClusterThatReturnsDuringTheRestore() {
        Scene scene = scene("b", "c").members("a", "b", "c").peers("b leader alarmed, c alarmed");
        assertEquals(
                Kind.CANCELLED,
                start(scene.tag("restoring c2 on i-0000000a replaces c1")).kind());
        assertEquals(
                Kind.MUST_WAIT,
                start(scene.tag("replacing c2 on i-0000000a replaces c1")).kind());
    }

    @Test
    void anIsolatedNodeBeginsOnlyIfToldToReplaceWhatItDoesNotSee() {
        Scene scene = scene("b", "c").peer("b", "silent");
        assertEquals("", refusal(scene, false), "one of three cannot serve alone");
        String refusal = refusal(scene.peer("c", "rejected"), false);
        assertTrue(
                refusal.startsWith(
                        "the old cluster may still be running, because most nodes do not answer or reject this node: i-0000000b"),
                refusal);
        assertEquals("", refusal(scene, true));
    }

    @Test
    void nodesThatRejectThisOneAreNotToBeTerminated() {
        Scene scene = scene("b", "c").peer("b", "rejected").peer("c", "rejected");

        var refusal = RestoringNodeRules.whyNotBegin(scene.observation(), false).orElseThrow();

        assertTrue(refusal.reason().why().endsWith("i-0000000b gives no usable answer: certificate required"));
        assertEquals(
                "if etcd was just starting or stopping there, run this again. Otherwise " + ClientPortFailures.FIX,
                refusal.fix().toString());
    }

    @Test
    void aClusterIsLostOnlyWhenItHasHadTimeToRecover() {
        assertFalse(RestoringNodeRules.isLost(Duration.ofSeconds(14)));
        assertTrue(RestoringNodeRules.isLost(Duration.ofSeconds(15)));
    }

    @Test
    void doesNotBeginWhileAQuorumOutsideTheGroupCouldGoOn() {
        Scene scene =
                scene().members("a", "8 other 10.9.9.8", "9 another 10.9.9.9").peers("a leader, 10.9.9.8 serving");
        assertEquals("", refusal(scene.peer("10.9.9.9", "not-serving"), true), "one of three cannot go on alone");
        String refusal = refusal(scene.peer("10.9.9.9", "holds-data"), true);
        assertTrue(
                refusal.startsWith("members of the cluster serve outside the group: other at 10.9.9.8, another"),
                refusal);
    }

    @ParameterizedTest
    @CsvSource({
        "holds-data, holds-data, false",
        "forming cluster c1, forming cluster c1, false",
        "holds-data, not-serving, true",
        "holds-data, forming cluster c1, true"
    })
    void membersWithDnsNamesAreOutsideUnlessAsManyWaitInTheGroup(String named, String onC, boolean outside) {
        Scene scene = Scene.running("a", "a voter no-quorum", "b " + named, "c " + onC)
                .members("a", "8 other one.example", "9 another two.example")
                .peer("one.example", named)
                .peer("two.example", named);

        assertEquals(outside, refusal(scene, true).startsWith("old members that are not in the group"));
    }

    @Test
    void doesNotBeginOnAnInstanceThatIsLeaving() {
        Scene scene = Scene.of("a").instances("a Terminating:Wait");
        assertTrue(refusal(scene, true).startsWith("this instance is leaving"), refusal(scene, true));
    }

    @ParameterizedTest
    @CsvSource({"member 1 of c2, true", "member 1 of c2 damaged, false"})
    void restoredDataThatWasDamagedInItsPlaceMustBeRestoredAgain(String data, boolean placed) {
        Scene scene = scene("b").data(data).tag("restoring c2 on i-0000000a replaces c1 data:latest");
        RestoreStateMachine stateMachine = new RestoreStateMachine(
                RestoreRequest.LATEST,
                new RestoreRequestIdentity(RequestedData.parse("latest"), "latest", Optional.empty(), false, false),
                Duration.ZERO);
        RestoreDiskState disk = new RestoreDiskState(
                Optional.empty(), false, Optional.empty(), Optional.of(RESTORED), Optional.empty());

        assertEquals(
                placed, stateMachine.first(disk, scene.observation(), Duration.ZERO) instanceof RestoreStep.Resume);
    }

    @Test
    void doesNotBeginWhileAnotherNodeRestores() {
        String tag = "restoring c2 on i-0000000b replaces c1";
        assertEquals(
                "another restore is under way on i-0000000b", refusal(scene("b").tag(tag), true));
        Scene gone = scene("b Terminating terminated").tag(tag);
        assertEquals("", refusal(gone, false), "its node is lost, and this one takes over");
        assertEquals("", refusal(scene("b").tag("restoring c2 on i-0000000a"), false), "it is finished here");
    }

    @Test
    void newerDataEndsTheRestoreAndBringsTheOldTagBack() {
        Scene scene = scene("b").tag("restoring c2 on i-0000000a replaces c1 c1@50@i-0000000b c0");
        assertEquals(Kind.NEWER_DATA, start(scene).kind());
        assertEquals(
                "c1 replaces c0",
                RestoringNodeRules.withdrawn(RESTORED, new ClusterId(0xc1), scene.observation())
                        .orElseThrow()
                        .toString());
    }

    @Test
    void theTagReplacesEveryClusterThatIsKnown() {
        Scene scene = scene("b").tag("c5 replaces c4").data("member 1 of c6");
        String tag =
                RestoringNodeRules.tag(RESTORED, scene.observation(), false).toString();
        assertEquals("restoring c2 on i-0000000a replaces c6 c5 c4", tag);
        assertEquals(tag, ClusterTag.parse(tag).toString());
        assertEquals(
                "c2 replaces c6 c5 c4", ClusterTag.parse(tag).served(RESTORED).toString());
    }
}
