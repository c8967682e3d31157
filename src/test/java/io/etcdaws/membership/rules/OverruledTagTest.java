package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.platform.config.Defaults;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code --force-empty-cluster} without a value. It may only give up a cluster where eee2aa00 did. */
class OverruledTagTest {
    @Test
    void formsAClusterWithAnIdOfItsOwnAndLeavesTheTag() {
        InitialCluster first = formed(Scene.of("a").nodes("a not-serving", "b not-serving", "c not-serving"));
        ClusterId lost = InitialClusterBuilder.idOf(first);

        InitialCluster second = formed(lost("a").tag(lost.toString()));

        assertNotEquals(lost, InitialClusterBuilder.idOf(second));
        assertEquals(second.token(), formed(lost("b").tag(lost.toString())).token());
    }

    @Test
    void formsOverAnOldPeersFileIfTheDataDirectoryIsNotConfigured() {
        formed(lost("a").data("unknown").set("peers-file", "true"));
    }

    @Test
    void onlyANodeWithTheFlagFollowsTheNodeThatBegan() {
        InitialCluster begun = formed(lost("a"));
        Scene other = lost("b").peer("a", "forming cluster " + InitialClusterBuilder.idOf(begun));

        assertEquals(begun.token(), formed(other).token());
        assertWaits("the group's tag names cluster c1", other.decide());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster-seen | c1       | has seen members of cluster c1
            peers        | c silent | a node that does not answer may have
            desired      | 4        | needs all instances
            scans        | 1        | must see the same group
            """)
    void waitsWhileTheOldClusterMayStillRun(String key, String value, String reason) {
        assertWaits(reason, decide(lost("a").set("stable-for", "1h").set(key, value)));
    }

    @Test
    void changesNothingIfTheNodeHasDataOrAClusterAnswers() {
        Scene ownData = lost("a").data("member 1 of c1");
        Scene noQuorum = Scene.of("d").tag("c1").nodes("a voter no-quorum", "b voter not-serving", "d not-serving");
        Scene serving = Scene.of("d").tag("c1").nodes("a leader", "b voter", "c voter", "d not-serving");
        Scene restoring = lost("a").tag("restoring c2 on i-0000000b replaces c1");

        for (Scene scene : new Scene[] {ownData, noQuorum, serving, restoring}) {
            assertEquals(scene.decide(), decide(scene));
        }
    }

    @Test
    void theLeaderTagsTheGroupWhenAllNewVotersAreHealthy() {
        Decision decision =
                decide(Scene.running("a", "a leader", "b voter", "c voter").tag("c0"));

        assertEquals(
                "c1 replaces c0",
                assertInstanceOf(WriteTag.class, decision).tag().toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            b | c voter        | c0
            a | c voter silent | c0
            a | c voter        | c1
            a | c voter        | c2 replaces c1
            """)
    void leavesTheTagOtherwise(String self, String third, String tag) {
        Scene scene = Scene.running(self, "a leader", "b voter", third).tag(tag);

        assertEquals(scene.decide(), decide(scene));
    }

    /** The group has had cluster c1, and no etcd runs. */
    private static Scene lost(String self) {
        return Scene.of(self).tag("c1").nodes("a not-serving", "b not-serving", "c not-serving");
    }

    private static Decision decide(Scene scene) {
        DecisionPolicy policy =
                Defaults.of(scene.policy()).with("bootstrap.overrulesTag", true).build();
        return Decider.decide(scene.observation(), policy);
    }

    private static InitialCluster formed(Scene scene) {
        InitialCluster content =
                assertInstanceOf(WritePeersFile.class, decide(scene)).content();
        assertEquals(InitialCluster.State.NEW, content.state());
        return content;
    }

    private static void assertWaits(String reason, Decision decision) {
        String told = assertInstanceOf(Wait.class, decision).reason().toString();
        assertTrue(told.contains(reason), told);
    }
}
