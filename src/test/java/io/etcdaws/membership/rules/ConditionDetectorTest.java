package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when each condition is reported. The base scene has no conditions. */
class ConditionDetectorTest {
    private static final String A = "a leader, InService running zone=a";
    private static final String B = "b voter, InService running zone=b";
    private static final String C = "c voter, InService running zone=c";
    private static final String D = "d voter, InService running zone=a";

    private static Scene scene(String... nodes) {
        return Scene.running("a", nodes);
    }

    private static List<Finding> conditions(Scene scene) {
        return ConditionDetector.of(scene.observation(), scene.policy());
    }

    private static Optional<Finding> find(Kind kind, Scene scene) {
        return conditions(scene).stream().filter(it -> it.kind() == kind).findFirst();
    }

    private static void has(Kind kind, String message, String fix, Scene scene) {
        Finding found = find(kind, scene).orElseThrow(() -> new AssertionError(conditions(scene)));
        assertTrue(found.message().contains(message) && found.fix().toString().contains(fix), found::toString);
    }

    private static void hasNot(Kind kind, Scene scene) {
        assertEquals(Optional.empty(), find(kind, scene));
    }

    @Test
    void aHealthyClusterHasNoConditions() {
        assertEquals(List.of(), conditions(scene(A, B, C)));
    }

    @Test
    void nodesThatStartedWithDifferentListsAreToldTheFix() {
        Scene scene = scene("a forming list one", "b forming list other", "c not-serving")
                .list("one", "a, b")
                .list("other", "b, c");
        has(Kind.VOID_BOOTSTRAP, "the other nodes are in cluster", "move its member directory away", scene);
        hasNot(Kind.VOID_BOOTSTRAP, scene.peer("b", "forming list one"));
    }

    @Test
    void aNodeWithAShortLogAdvisesAStepForEachNodeThatDoesNotAnswer() {
        Scene scene = scene("a voter not-serving", "b voter not-serving", "c voter hangs")
                .data("member 1 of c1 short_log");

        has(Kind.BAD_DATA, "must not start", "i-0000000b: see why etcd does not run there", scene);
        has(Kind.BAD_DATA, "must not start", "i-0000000c: etcd hangs there", scene);
    }

    @Test
    void afterARollbackOfAllVolumesOnlyARestoreIsAdvised() {
        Scene scene = scene("a voter not-serving", "b voter not-serving", "c voter not-serving")
                .data("member 1 of c1 short_log rolled-back");

        has(Kind.BAD_DATA, "must not start", "snapshot restore latest --accept-data-loss", scene);
    }

    @Test
    void aMemberThatMapsToNoInstanceIsForeign() {
        Scene scene = scene(A, B)
                .member("15 onprem 10.0.0.3")
                .peer("c", "serving")
                .sighting("15", "- not-found outside 1h 9");
        has(Kind.FOREIGN_MEMBER, "onprem", "etcdctl member remove f", scene);
        hasNot(Kind.OUTSIDE_GROUP, scene);
        hasNot(Kind.FOREIGN_MEMBER, scene(A, B, C).sighting("c", "c not-found outside 1h 9"));
    }

    @Test
    void aSuggestedCommandQuotesTheNameOfTheGroup() {
        Scene scene = scene(A, B, "c voter, running outside 1h 9").groupName("etcd prod $(id)");
        has(Kind.OUTSIDE_GROUP, "i-0000000c", "--auto-scaling-group-name 'etcd prod $(id)' --instance-ids", scene);
    }

    @Test
    void aMemberThatServesOutsideTheGroupIsReported() {
        Scene scene = scene(A, B, "c voter, running outside 1h 9");
        has(Kind.OUTSIDE_GROUP, "i-0000000c", "--auto-scaling-group-name etcd --instance-ids i-0000000c", scene);
        hasNot(Kind.FOREIGN_MEMBER, scene);
        hasNot(Kind.OUTSIDE_GROUP, scene.peer("c", "not-serving"));
    }

    @Test
    void aMemberOfAnotherNameOutsideTheGroupIsReportedByItsInstance() {
        Scene scene =
                scene(A, B).member("3 etcd3 10.0.0.3").peer("c", "serving").sighting("c", "c running outside 1h 9");
        has(Kind.OUTSIDE_GROUP, "its instance i-0000000c is not in group", "etcdctl member remove 3", scene);
    }

    @ParameterizedTest
    @ValueSource(strings = {"serving leader cluster c2", "serving no-quorum cluster c2", "holds-data cluster c2"})
    void moreThanOneClusterInTheGroupIsReported(String seen) {
        Scene scene = scene(A, B, C).peer("c", seen);
        has(
                Kind.SEVERAL_CLUSTERS,
                "c2 on i-0000000c; c1 on i-0000000a, i-0000000b",
                "stop etcd on the members of the others",
                scene);
    }

    @Test
    void aClusterOutsideTheGroupIsNotReported() {
        hasNot(Kind.SEVERAL_CLUSTERS, scene(A, B, C).peer("10.0.0.9", "serving cluster c2 as 9"));
    }

    @ParameterizedTest
    @CsvSource({
        "3.5.16, 3.5.30, false",
        // As in an upgrade.
        "3.5.30, 3.4.23, false",
        "3.5.16, 3.6.1, false",
        "3.6.1, 3.4.23, true",
        "3.4.23, 3.6.1, true",
        "2.3.8, 3.0.17, false",
        "2.3.8, 3.1.20, true",
        "3.5.16, 2.3.8, true",
        "3.5.16, 4.5.0, true"
    })
    void versionsMoreThanOneMinorApartAreReported(String some, String other, boolean reported) {
        Scene scene = scene(A, B, C)
                .peer("a", "serving leader version " + some)
                .peer("b", "serving version " + some)
                .peer("c", "serving version " + other);
        if (reported) {
            has(Kind.VERSION_SKEW, "i-0000000c", "one minor version at a time", scene);
        } else {
            hasNot(Kind.VERSION_SKEW, scene);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            not-serving                     | 1 of its 3 voters        | bring back i-0000000b, i-0000000c
            silent, terminated outside 0s 1 | lost its quorum for good | still has its data (i-0000000a)
            """)
    void aLostQuorumIsReportedWithTheFix(String others, String message, String fix) {
        has(Kind.NO_QUORUM, message, fix, scene("a voter no-quorum", "b voter " + others, "c voter " + others));
    }

    @Test
    void aNodeThatLostItsDataAdvisesOnlyWhatCanBringTheQuorumBack() {
        Scene ofThree = scene("a voter not-serving", "b voter no-quorum", "c voter not-serving")
                .data("empty");
        Scene ofTwo = scene("a voter not-serving", "b voter no-quorum").data("empty");

        has(Kind.NO_QUORUM, "its data directory is empty", "Otherwise restore the cluster on a node", ofThree);
        has(
                Kind.NO_QUORUM,
                "its data directory is empty",
                "Otherwise bring back i-0000000c:",
                ofThree.peer("c", "silent"));
        has(Kind.NO_QUORUM, "its data directory is empty", "on a node that still has its data (i-0000000b)", ofTwo);
    }

    @Test
    void theFixForALostQuorumDoesNotContradictARestore() {
        Scene scene = scene("a voter no-quorum", "b voter not-serving", "c voter not-serving");
        has(Kind.NO_QUORUM, "1 of its 3 voters", "Terminate an instance only if it cannot come back", scene);

        scene.tag("restoring c2 on i-0000000a replaces c1");
        has(Kind.NO_QUORUM, "a restore has not finished: it is running on i-0000000a", "let the restore finish", scene);
    }

    @Test
    void aLostQuorumIsReportedWithoutAMemberList() {
        Scene scene = Scene.of("a").nodes("a unasked", "b holds-data cluster c1");
        has(Kind.NO_QUORUM, "no member that answers knows the others", "start etcd", scene);
    }

    @Test
    void anEtcdThatHangsOnThisNodeIsReported() {
        Scene scene = scene(A, B, C).peer("a", "hangs");
        has(Kind.ETCD_HANGS, "is running but does not answer", "systemctl restart etcd", scene);
    }

    @Test
    void aProbeWithoutAConnectionDoesNotShowThatEtcdRuns() {
        has(
                Kind.ETCD_HANGS,
                "unknown whether etcd runs",
                "systemctl status etcd",
                scene(A, B, C).peer("a", "silent"));
        Decisions.assertDecides(
                "join-cluster",
                "wait until safe",
                "unknown whether another etcd runs",
                Scene.of("d").nodes(A, B, C, "d silent"));
    }

    @Test
    void aGroupInOneZoneIsReported() {
        String alsoInA = C.replace("zone=c", "zone=a");
        has(Kind.FEW_ZONES, "availability zone, a", "--vpc-zone-identifier", scene(A, D, alsoInA));
        hasNot(Kind.FEW_ZONES, scene(A, B));
        hasNot(Kind.FEW_ZONES, scene(A));
    }

    @Test
    void aZoneWhoseLossWouldCostTheQuorumIsNamed() {
        String alsoInA = C.replace("zone=c", "zone=a");
        has(
                Kind.ZONE_HOLDS_QUORUM,
                "zone a would cost the quorum: it has 2 of the 3",
                "three availability zones",
                scene(A, B, alsoInA));
        has(Kind.ZONE_HOLDS_QUORUM, "it has 2 of the 4", "odd number", scene(A, B, C, D));
        hasNot(Kind.ZONE_HOLDS_QUORUM, scene(A, B, C, D).desired(3));
        hasNot(Kind.ZONE_HOLDS_QUORUM, scene(A, B, C));
        hasNot(Kind.ZONE_HOLDS_QUORUM, scene(A, D, alsoInA));
        hasNot(Kind.ZONE_HOLDS_QUORUM, scene(A, B));
    }

    @Test
    void anEvenNumberOfVotersIsReportedIfTheGroupWantsIt() {
        Scene four = scene(A, B, C, D);
        has(Kind.EVEN_VOTERS, "4 voters", "--desired-capacity 5", four);
        hasNot(Kind.EVEN_VOTERS, four.desired(3));
        hasNot(Kind.EVEN_VOTERS, scene(A, B, "c not-serving"));
        hasNot(Kind.EVEN_VOTERS, scene(A, B, "c learner"));
    }

    @Test
    void aTagOfAnotherClusterIsReported() {
        Scene scene = scene(A, B, C).tag("c2");
        has(Kind.TAG_DIFFERS, "cluster c2, but cluster c1 serves", "c1 replaces c2", scene);
        hasNot(
                Kind.TAG_DIFFERS,
                scene("a voter silent", "b voter silent", "c voter silent").tag("c2"));
    }

    @Test
    void nobodyIsAdvisedToReverseTheTagOfARestore() {
        Scene scene = scene(A, B, C).tag("replacing c2 on i-0000000b replaces c1");
        has(
                Kind.TAG_DIFFERS,
                "a restore has not finished: it is running on i-0000000b",
                "let the restore finish",
                scene);
    }

    @Test
    void aRefusedTagIsReported() {
        Scene scene = scene(A, B, C).set("tag-refused", "5s");
        has(Kind.TAG_REFUSED, "autoscaling:CreateOrUpdateTags was denied", "set the group's tag", scene);
    }

    @Test
    void aProxyReportsClustersOnly() {
        Scene scene = scene("a leader", "b leader cluster c2")
                .set("tag-refused", "5s")
                .tag("c3")
                .set("role", "proxy");
        assertEquals(
                List.of(Kind.SEVERAL_CLUSTERS),
                conditions(scene).stream().map(Finding::kind).toList());
    }

    @Test
    void theyAreSortedAndEachHasAFix() {
        Scene scene = scene(A, D, "e voter version 3.1.0, outside")
                .member("3 zebra 10.0.0.3")
                .member("2 ape 10.0.0.2")
                .peers("b serving, c serving")
                .sighting("b", "- not-found outside 1h 9")
                .sighting("c", "- not-found outside 1h 9")
                .tag("c9")
                .set("tag-refused", "5s");
        List<Finding> found = conditions(scene);
        assertEquals(
                "FOREIGN_MEMBER FOREIGN_MEMBER OUTSIDE_GROUP VERSION_SKEW FEW_ZONES TAG_DIFFERS TAG_REFUSED",
                found.stream().map(one -> one.kind().name()).collect(Collectors.joining(" ")));
        assertTrue(found.getFirst().message().startsWith("ape"));
        assertTrue(found.stream()
                .allMatch(one -> !one.fix().isEmpty() && !one.message().isBlank()));
    }
}
