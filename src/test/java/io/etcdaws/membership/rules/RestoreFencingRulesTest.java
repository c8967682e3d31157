package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.platform.config.Defaults;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a node does while another one restores. */
class RestoreFencingRulesTest {
    private static Scene scene(String... others) {
        return Scene.of("a").nodes("a not-serving").instances(others);
    }

    @Test
    void anOldClusterUnderTheAlarmCorruptCancelsTheRestore() {
        Scene scene = scene("b", "c").members("a", "b", "c").peers("b leader alarmed, c alarmed");
        assertDecides("write tag c1", scene.tag("restoring c2 on i-0000000b replaces c1"));
    }

    @Test
    void aRestoredClusterWithAnOldAlarmDoesNotCancelItsOwnRestore() {
        Scene scene = scene("b").members("b").peer("b", "leader alarmed");
        assertDecides("wait for others", scene.tag("restoring c1 on i-0000000b fenced i-0000000a"));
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            50+1:7:90 | c1@50          | true
            48+2:7:90 | c1@50          | false
            50+1:7:90 | c1@50@log:7:89 | true
            50+1:7:90 | c1@50@log:6:99 | true
            50+1:7:90 | c1@50@log:7:90 | false
            50+1:7:90 | c1@50@log:8:80 | false
            51+0:7:90 | c1@50@log:7:90 | false
            51+0:0:91 | c1@50@log:7:90 | true
            51        | c1@50@log:7:90 | true
            50+1:7:90 | c1@50@log:0:0  | false
            51+0:7:90 | c1@50@log:0:0  | true
            """)
    void theWritesInASurvivorsLogCountUnlessTheRestoreHasSeenThem(String revision, String limit, boolean isNewer) {
        String summary = scene("b", "c")
                .data("member 1 of c1 revision " + revision)
                .tag("restoring c2 on i-0000000b replaces c1 " + limit)
                .decide()
                .summary();

        assertTrue(summary.endsWith(isNewer ? "c1@50@i-0000000a\"" : "set the old data on this node aside"), summary);
    }

    @Test
    void allNodesOfALargeGroupConfirmAndTheLimitStays() {
        List<String> ids = IntStream.range(1, 15)
                .mapToObj("i-0123456789abcde%02x"::formatted)
                .toList();
        String[] instances = ids.stream()
                .map(id -> id + " 10.0.1." + (ids.indexOf(id) + 1) + " InService running")
                .toArray(String[]::new);
        String limit = "f".repeat(16) + "@1798855457569004";
        Map<String, String> tags = new HashMap<>(Map.of(
                "etcd-aws:cluster-id",
                "restoring " + "e".repeat(16) + " on " + ids.getFirst() + " replaces " + "f".repeat(16) + " " + limit));

        for (String id : ids.subList(1, ids.size())) {
            Scene scene = scene(instances).data("empty revision 0");
            Observation seen = Defaults.of(scene.observation())
                    .with("self.id", new InstanceId(id))
                    .with("group.record", GroupRecord.in(tags))
                    .build();
            Decision decision = Decider.decide(seen, scene.policy());
            RecordChange change =
                    assertInstanceOf(Decision.WriteTag.class, decision).change();
            assertTrue(change.value().length() <= 256, change::value);
            tags.put(change.keyBeside("etcd-aws:cluster-id"), change.value());
        }

        GroupRecord record = GroupRecord.in(tags);
        assertEquals(
                ids.subList(1, ids.size()),
                ids.stream()
                        .filter(id -> record.hasConfirmedRestore(new InstanceId(id)))
                        .toList());
        assertEquals(
                Optional.of(limit), record.cluster().flatMap(ClusterTag::limit).map(String::valueOf));
        ClusterTag objected = record.cluster().orElseThrow().withNewerDataOn(new InstanceId(ids.getLast()));
        assertEquals(
                Optional.of(new InstanceId(ids.getLast())),
                objected.limit().flatMap(ReplaceableRevisionLimit::exceededOn));
        assertTrue(objected.toString().length() <= 256, objected::toString);
        GroupRecord next = record.with(Optional.of(ClusterTag.parse("restoring c3 on " + ids.getFirst())));
        assertFalse(next.hasConfirmedRestore(new InstanceId(ids.getLast())));
    }

    @Test
    void aLimitThatAnEarlierVersionHasLeftIsNoCluster() {
        assertEquals("c2 replaces c1", ClusterTag.parse("c2 replaces c1 c1@50").toString());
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
                tag = tag.withFenced(new InstanceId(instance.substring(0, 19)), group)
                        .orElseThrow();
            }
        }
        assertTrue(tag.toString().length() <= 256, tag.toString());
        assertEquals(8, tag.restore().orElseThrow().fenced().size());
        assertEquals(tag, ClusterTag.parse(tag.toString()));
    }
}
