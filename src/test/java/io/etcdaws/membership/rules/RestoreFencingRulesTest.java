package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.restore.RestoreCommandLine;
import io.etcdaws.backup.rules.stages.RestoreDiskState;
import io.etcdaws.backup.rules.stages.RestoreRequestIdentity;
import io.etcdaws.backup.rules.stages.RestoreStateMachine;
import io.etcdaws.backup.rules.stages.RestoreStep;
import io.etcdaws.membership.rules.RestoreFencingRules.Start.Kind;
import io.etcdaws.membership.rules.advice.ClientPortFailures;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a restore may begin, and when the restored cluster may start. */
class RestoreFencingRulesTest {
    private static final ClusterId RESTORED = new ClusterId(0xc2);

    private static Scene scene(String... others) {
        return Scene.of("a").nodes("a not-serving").instances(others);
    }

    private static RestoreFencingRules.Start start(Scene scene) {
        return RestoreFencingRules.mayStart(RESTORED, scene.observation());
    }

    // Whether the restored cluster may start.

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
        RestoreFencingRules.Start lacking = start(alone.desired(2));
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
        RestoreFencingRules.Start wait = start(scene);
        assertEquals(Kind.MUST_WAIT, wait.kind());
        assertTrue(wait.instances().get(0).startsWith("i-0000000b"), wait::toString);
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
        assertEquals(new RestoreFencingRules.Start(Kind.OVERTAKEN, List.of("i-0000000b")), start(scene));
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

    // Whether a restore may begin.

    private static String refusal(Scene scene, boolean replace) {
        return RestoreFencingRules.whyNotBegin(scene.observation(), replace)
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
        assertDecides("write tag c1", scene.tag("restoring c2 on i-0000000b replaces c1"));
    }

    @Test
    void aRestoredClusterWithAnOldAlarmDoesNotCancelItsOwnRestore() {
        Scene scene = scene("b").members("b").peer("b", "leader alarmed");
        assertDecides("wait for others", scene.tag("restoring c1 on i-0000000b fenced i-0000000a"));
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

        var refusal =
                RestoreFencingRules.whyNotBegin(scene.observation(), false).orElseThrow();

        assertTrue(refusal.reason().why().endsWith("i-0000000b gives no usable answer: certificate required"));
        assertEquals(
                "if etcd was just starting or stopping there, run this again. Otherwise " + ClientPortFailures.FIX,
                refusal.fix().toString());
    }

    @Test
    void aClusterIsLostOnlyWhenItHasHadTimeToRecover() {
        assertFalse(RestoreFencingRules.isLost(Duration.ofSeconds(14)));
        assertTrue(RestoreFencingRules.isLost(Duration.ofSeconds(15)));
    }

    @Test
    void doesNotBeginWhileAQuorumOutsideTheGroupCouldGoOn() {
        Scene scene =
                scene().members("a", "8 other 10.9.9.8", "9 another 10.9.9.9").peers("a leader, 10.9.9.8 serving");
        assertEquals("", refusal(scene.peer("10.9.9.9", "not-serving"), true), "one of three cannot go on alone");
        String refusal = refusal(scene.peer("10.9.9.9", "holds-data"), true);
        assertTrue(
                refusal.startsWith("old members that are not in the group could keep the old cluster running"),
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

    @ParameterizedTest
    @CsvSource({"serving leader, serving", "serving, silent"})
    void aNodeThatSeesQuorumCancelsARestoreThatDidNotSeeIt(String own, String other) {
        Scene scene = scene("b").members("a", "b").peer("a", own).peer("b", other);
        assertDecides("write tag c1", scene.tag("restoring c2 on i-0000000b replaces c1"));
        Decision obeys = scene.tag("replacing c2 on i-0000000b replaces c1").decide();
        assertEquals(Rule.RESTORE_SNAPSHOT, obeys.reason().rule());
        assertFalse(obeys instanceof Decision.WriteTag, obeys::toString);
    }

    @Test
    void anEtcdThatWasStartedByMistakeCancelsNoRestore() {
        Scene scene = scene("b").members("a").peer("a", "serving leader").tag("restoring c2 on i-0000000b replaces c9");
        Decision waits = scene.decide();
        assertInstanceOf(Decision.Wait.class, waits);
        assertEquals(Rule.RESTORE_SNAPSHOT, waits.reason().rule());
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
                RestoreCommandLine.of("latest"),
                new RestoreRequestIdentity("latest", "latest", Optional.empty(), false),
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

    // Newer data.

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            member 1 of c1 revision 50 | c1@50            | set the old data on this node aside
            member 1 of c1 revision 51 | c1@50            | replaces c1 c1@50@i-0000000a"
            member 1 of c1             | c1@50            | wait for the revision of the data on this node
            member 1 of c1 revision 51 | c0               | set the old data on this node aside
            empty revision 51          | c1@50            | replaces c1 c1@50@i-0000000a"
            empty revision 0           | c1@50            | fenced i-0000000a replaces c1 c1@50"
            member 1 of c1 revision 51 | c1@50@i-0000000a | wait for the restore to be cancelled
            member 1 of c1 revision 50 | c1@50@i-0000000c | wait for the restore to be cancelled
            member 1 of c1 revision 50 | c1@50@i-0000000f | set the old data on this node aside
            """)
    void aStoppedNodeGivesUpOnlyDataThatIsNotNewer(String data, String limit, String decided) {
        String summary = scene("b", "c")
                .data(data)
                .tag("restoring c2 on i-0000000b replaces c1 " + limit)
                .decide()
                .summary();
        assertTrue(summary.endsWith(decided), summary);
    }

    @Test
    void newerDataEndsTheRestoreAndBringsTheOldTagBack() {
        Scene scene = scene("b").tag("restoring c2 on i-0000000a replaces c1 c1@50@i-0000000b c0");
        assertEquals(Kind.NEWER_DATA, start(scene).kind());
        assertEquals(
                "c1 replaces c0",
                RestoreFencingRules.withdrawn(RESTORED, new ClusterId(0xc1), scene.observation())
                        .orElseThrow()
                        .toString());
    }

    // The tag.

    @Test
    void aLimitThatAnEarlierVersionHasLeftIsNoCluster() {
        assertEquals("c2 replaces c1", ClusterTag.parse("c2 replaces c1 c1@50").toString());
    }

    @Test
    void theTagReplacesEveryClusterThatIsKnown() {
        Scene scene = scene("b").tag("c5 replaces c4").data("member 1 of c6");
        String tag =
                RestoreFencingRules.tag(RESTORED, scene.observation(), false).toString();
        assertEquals("restoring c2 on i-0000000a replaces c6 c5 c4", tag);
        assertEquals(tag, ClusterTag.parse(tag).toString());
        assertEquals(
                "c2 replaces c6 c5 c4", ClusterTag.parse(tag).served(RESTORED).toString());
    }

    @Test
    void theTagOfALargeGroupFitsItsLimit() {
        ClusterTag tag = ClusterTag.parse("restoring ffffffffffffffff on i-0123456789abcdef0 replaces " + "f".repeat(16)
                + " " + "e".repeat(16) + " " + "d".repeat(16));
        // Over time, more instances confirm and are replaced than fit in a tag.
        for (int first = 1; first <= 9; first++) {
            String[] instances = IntStream.range(first, first + 8)
                    .mapToObj(node -> "i-0123456789abcde%02x 10.0.1.%d InService running".formatted(node, node))
                    .toArray(String[]::new);
            ScalingGroup group = scene(instances).observation().group();
            for (String instance : instances) {
                tag = tag.withFenced(new InstanceId(instance.substring(0, 19)), group);
            }
        }
        assertTrue(tag.toString().length() <= 256, tag.toString());
        assertEquals(8, tag.restore().orElseThrow().fenced().size());
        assertEquals(tag, ClusterTag.parse(tag.toString()));
    }
}
