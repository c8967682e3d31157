package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.rules.stages.RestoringNodeRules;
import io.etcdaws.membership.rules.advice.ClientPortFailures;
import io.etcdaws.model.Observation;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nobody is advised to give up a cluster whose peer ports say that it runs. */
class UnreadableMembersTest {
    private static void assertAdvisesToKeepIt(String rule, Scene scene) {
        assertDecides(rule, "wait until safe", "etcd.client-http-port", scene);
        String said = Decisions.explanation(scene.decide());
        assertFalse(said.contains("restore") || said.contains("force-empty-cluster"), said);
    }

    @ParameterizedTest
    @CsvSource({"tag, c not-serving", "tag, c unreadable", "cluster-seen, c silent"})
    void aNewNodeKeepsTheClusterIfOneMemberRuns(String knownBy, String third) {
        assertAdvisesToKeepIt(
                "form-new-cluster", Scene.of("a").set(knownBy, "c1").nodes("a not-serving", "b unreadable", third));
    }

    @Test
    void aMemberWithoutQuorumDoesNotSpeakForAMajorityThatRuns() {
        Scene scene =
                Scene.of("d").nodes("a voter no-quorum", "b voter unreadable", "c voter unreadable", "d not-serving");
        assertAdvisesToKeepIt("wait-for-quorum", scene);

        assertDecides(
                "wait-for-quorum",
                "wait until safe",
                "snapshot restore",
                scene.peer("c", "not-serving").peer("b", "silent"));
    }

    @Test
    void aRestoreNeedsReplaceIfAQuorumMayRun() {
        Observation alone = Scene.of("a").nodes("a unreadable").observation();
        assertEquals(
                "if etcd was just starting or stopping there, run this again. Otherwise " + ClientPortFailures.FIX,
                RestoringNodeRules.whyNotBegin(alone, false).orElseThrow().fix().toString());
        assertEquals(Optional.empty(), RestoringNodeRules.whyNotBegin(alone, true));

        Scene minority = Scene.of("a").nodes("a not-serving", "b unreadable", "c not-serving");
        assertTrue(RestoringNodeRules.whyNotBegin(minority.observation(), false).isEmpty());
    }
}
