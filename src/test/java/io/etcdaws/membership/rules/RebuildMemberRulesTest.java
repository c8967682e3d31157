package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.check.Finding;
import io.etcdaws.platform.config.Defaults;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node c has bad data. */
class RebuildMemberRulesTest {
    private static final String OWN = "member 3 of c1 ";

    private static Scene scene(String data, String nodes) {
        Scene scene = Scene.running("c", nodes.split("; ")).data(OWN + data);
        return data.startsWith("damaged") ? scene.once() : scene;
    }

    private static Finding condition(Observation seen, DecisionPolicy policy) {
        return RebuildMemberRules.condition(seen, policy).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            damaged           | a leader; b voter; c voter not-serving
            lost_entries      | a leader; b voter; c voter not-serving
            damaged rebuilt 1 | a leader; b voter; c voter not-serving
            damaged           | a leader; b voter; c learner not-serving
            differs           | a leader; b voter; c voter
            differs           | a voter; b voter; c leader
            differs           | a leader alarmed; b voter alarmed; c voter alarmed
            damaged           | a leader; b voter; c voter not-serving; d voter; e voter not-serving
            # etcd lets d join only after this member is removed.
            damaged           | a leader; b voter, Terminating:Wait; c voter not-serving; d not-serving
            """)
    void removesItsOwnMember(String data, String nodes) {
        assertDecides("rebuild-member", "remove c", "a check has failed", scene(data, nodes));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            damaged           | c voter not-serving                                          | no other member       | snapshot restore
            damaged           | a voter no-quorum; c voter not-serving                       | have no quorum        | snapshot restore
            differs           | a leader; c voter                                            | fewer than two other  | save a snapshot
            differs           | a leader; b voter silent; c voter                            | is not healthy        | bring back
            differs           | a leader index 5000; b voter; c voter                        | is not healthy and up | bring back
            differs           | a leader; b voter; c voter; d voter; e voter silent          | is not healthy        | bring back
            damaged           | a leader; b voter; c voter not-serving; d voter silent       | is not healthy        | bring back
            damaged other-version | a leader; b voter; c voter not-serving                   | 3.3.27 is installed   | install etcd 3.
            damaged rebuilt 2 | a leader; b voter; c voter not-serving                       | 2 times within 7 days | terminate-instance
            differs disk-full | a leader; b voter; c voter                                   | no space              | enlarge the volume
            differs           | a leader; b voter; c voter; d learner                        | joining or leaving    | wait for
            differs           | a leader; b voter; c voter; d not-serving                    | joining or leaving    | wait for
            differs           | a leader; b voter, Terminating:Wait; c voter                 | joining or leaving    | wait for
            damaged           | a leader; b voter; c voter not-serving, Detaching            | not in service        | replacement
            """)
    void otherwiseDecidesAsForGoodDataAndSaysWhy(String data, String nodes, String why, String fix) {
        Scene scene = scene(data, nodes);

        assertEquals(
                Decisions.format(Decider.decide(scene.observation().with(StoppedEtcdExamination.NONE), scene.policy())),
                Decisions.format(scene.decide()));
        Finding condition = condition(scene.observation(), scene.policy());
        assertTrue(
                condition.message().contains(why) && condition.fix().toString().contains(fix), condition::toString);
    }

    @Test
    void periodicModeLeavesDamagedOrMissingDataToTheNextStart() {
        String nodes = "a leader; b voter; c voter not-serving";
        Scene damaged = scene("", nodes).data(OWN + "damaged");
        assertEquals(Optional.empty(), RebuildMemberRules.decide(damaged.observation(), damaged.policy()));
        assertDecides(
                "replace-lost-disk",
                "wait until safe",
                "may come back",
                scene("", nodes).data("empty"));
    }

    @Test
    void aShortLogStartsBesideAQuorumOfOthers() {
        Scene scene =
                scene("short_log", "a leader; b voter; c voter not-serving").once();
        assertEquals(Rule.CONTINUE_AS_MEMBER, scene.decide().reason().rule());
    }

    @Test
    void damagedDataThatMayBeTheOnlyCopyIsStillStarted() {
        Scene alone = scene("damaged", "c voter not-serving").once();

        assertDecides("start-with-own-data", "keep peers file", "is bad and cannot be rebuilt now", alone);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c voter not-serving
            a voter no-quorum; b voter silent; c voter not-serving
            a leader; b voter silent; c voter not-serving
            a leader index 5000; b voter; c voter not-serving
            """)
    void aShortLogWaitsForAQuorumOfOthers(String nodes) {
        for (String data : List.of("short_log", "lost_entries", "damaged short_log")) {
            assertDecides(
                    "start-with-own-data",
                    "wait until safe",
                    "could lose acknowledged writes",
                    scene(data, nodes).once());
        }
    }

    @Test
    void damagedDataThatNobodyCanSeeTagsTheGroup() {
        Scene scene = Scene.of("c")
                .nodes("a not-serving", "b silent", "c not-serving")
                .data(OWN + "damaged");

        assertDecides("tag-group", "write tag c1", "could form a second cluster", scene);
    }

    @Test
    void damagedDataAlsoTagsTheGroupBesideAClusterThatCanNeverForm() {
        Scene scene =
                Scene.of("c").nodes("a forming list begun", "c not-serving").data(OWN + "damaged");

        assertDecides(
                "tag-group", "write tag c1", "second cluster", scene.list("begun", "a never-started, b never-started"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            not-serving           | tag               | c1
            not-serving           | tag-refused       | 5s
            not-serving           | force-empty-cluster | c1
            forming               | mode              | once
            holds-data cluster c2 | mode              | once
            """)
    void damagedDataLeavesTheTagAloneIfThatCouldBeWrongOrKeepEtcdFromStarting(String other, String key, String value) {
        Scene scene = Scene.of("c")
                .nodes("a " + other, "c not-serving")
                .data(OWN + "damaged")
                .set(key, value);

        assertEquals(Rule.START_WITH_OWN_DATA, scene.decide().reason().rule());
    }

    @Test
    void aWrongLeaderThatMustStayLetsNoNodeCopyItsData() {
        Scene scene = scene("differs", "a voter; b voter; c leader; d not-serving");

        assertDecides("rebuild-member", "transfer leadership to a", "is the leader", scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader; b voter; c voter; d voter; e voter | remove c
            a voter; b voter; c voter; d leader; e voter | stays
            a voter; b voter; c leader; d voter; e voter | transfer leadership to e
            """)
    void ofTwoWrongMembersNoneIsRebuiltFromTheOther(String nodes, String decided) {
        Scene scene = scene("differs", nodes);
        StoppedEtcdExamination found = Defaults.of(scene.observation().examination())
                .with(
                        "flaw",
                        scene.observation()
                                .examination()
                                .flaw()
                                .map(it -> new StoppedEtcdExamination.Flaw(
                                        it.kind(),
                                        it.of(),
                                        it.evidence(),
                                        Set.of(Lines.memberId("3"), Lines.memberId("4")))))
                .build();

        assertEquals(
                decided,
                RebuildMemberRules.decide(scene.observation().with(found), scene.policy())
                        .map(Decisions::format)
                        .orElse("stays"));
    }

    @Test
    void aNodeThatCouldNotJoinAgainStays() {
        Scene scene = scene("differs", "a leader; b voter; c voter").tag("c9");

        assertTrue(condition(scene.observation(), scene.policy()).message().contains("another cluster"));
        assertEquals(Optional.empty(), RebuildMemberRules.decide(scene.observation(), scene.policy()));
    }

    @Test
    void aMemberStaysWhileANodeOfTheGroupHasAnotherCluster() {
        Scene scene = scene("damaged", "a leader; b voter; c voter not-serving; d holds-data cluster c9 list other")
                .list("other", "d");

        assertEquals(Optional.empty(), RebuildMemberRules.decide(scene.observation(), scene.policy()));
        assertTrue(condition(scene.observation(), scene.policy()).message().contains("has another cluster"));
    }

    @Test
    void damagedDataBesideAnotherClusterStaysAndTheConditionSaysSo() {
        Scene scene = scene("", "a leader; b voter; c not-serving").data("member 9 of c9 damaged");

        assertTrue(condition(scene.observation(), scene.policy()).message().contains("may be the only copy"));
        assertEquals(Rule.REFUSE_SECOND_CLUSTER, scene.once().decide().reason().rule());
    }

    @Test
    void theSettingTurnsItOff() {
        Observation seen = scene("differs", "a voter; b voter; c leader").observation();
        DecisionPolicy off = Defaults.POLICY.with("membership.rebuilds", false).build();

        assertEquals(Optional.empty(), RebuildMemberRules.decide(seen, off));
        assertEquals(
                List.of("etcdctl member remove 3"),
                condition(seen, off).fix().commands().stream()
                        .map(ShellCommand::line)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"c voter not-serving, true", "c not-serving, false", "c voter, false"})
    void theErrorOfEtcdIsReportedIfItsMemberShouldRun(String own, boolean reported) {
        Scene scene = scene("", "a leader; b voter; " + own);
        Observation seen = scene.observation()
                .with(new StoppedEtcdExamination(
                        Optional.empty(),
                        Optional.of("in use"),
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        new StoppedEtcdExamination.Notes(0, false, Optional.empty(), false),
                        OptionalLong.empty()));

        assertEquals(
                reported, ConditionDetector.of(seen, scene.policy()).toString().contains("the error \"in use\""));
    }

    @Test
    void aProofAboutAnEarlierMemberDoesNotCount() {
        Scene scene = scene("", "a leader; b voter; c voter");
        Observation seen =
                scene.observation().with(Lines.data("member 9 of c1 differs").examination());

        assertEquals(
                Rule.NO_CHANGE_NEEDED,
                Decider.decide(seen, scene.policy()).reason().rule());
    }

    @Test
    void theDataIsSetAsideOnlyAfterTheRemovalAndBeforeEtcdStarts() {
        assertDecides(
                "set aside",
                scene("damaged", "a leader; b voter; c not-serving").once());
        assertDecides("wait until safe", scene("lost_entries", "a leader; b voter; c not-serving"));
    }
}
