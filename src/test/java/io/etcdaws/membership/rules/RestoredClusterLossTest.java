package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.advice.RestoredClusterQuorumLoss;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.membership.rules.decision.Rule;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node a has restored cluster c1, and the tag still says so. */
class RestoredClusterLossTest {
    private static final String TAG = "replacing c1 on i-0000000a fenced i-0000000b replaces c0 data:c0:7";

    private static Scene withoutQuorum(String self) {
        return Scene.running(self, "a voter no-quorum", "b voter not-serving", "c not-serving")
                .tag(TAG);
    }

    private static void assertRestoreIsOver(Scene scene) {
        assertEquals(
                Optional.of("c1 replaces c0"),
                RestoredClusterQuorumLoss.completedTag(scene.observation()).map(Object::toString));
        assertEquals(Optional.empty(), UnfinishedRestore.in(scene.observation()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void noNodeAdvisesTheRestoreOfThePastAnyMore(String self) {
        assertRestoreIsOver(withoutQuorum(self));
    }

    @Test
    void theDataOfAMemberThatHasJoinedIsProofEnough() {
        assertRestoreIsOver(
                Scene.running("b", "b not-serving").data("member 2 of c1").tag(TAG));
    }

    @Test
    void aMemberStartsWithItsDataAlthoughTheTagNamesTheRestore() {
        Scene member = withoutQuorum("b").data("member 2 of c1");

        assertEquals(Rule.START_WITH_OWN_DATA, member.decide().reason().rule());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a voter no-quorum", "a voter holds-data", "a voter not-serving"})
    void aClusterWithOnlyItsFirstMemberIsStillBeingRestored(String first) {
        Scene scene = Scene.running("a", first, "b not-serving")
                .data("member 1 of c1")
                .tag(TAG);

        assertEquals(Optional.empty(), RestoredClusterQuorumLoss.completedTag(scene.observation()));
        assertTrue(UnfinishedRestore.in(scene.observation()).isPresent());
    }

    @Test
    void neitherTheMembersOfTheOldClusterNorAClusterThatServesCount() {
        Scene old = withoutQuorum("a").tag("restoring c2 on i-0000000a replaces c1");
        Scene serving = Scene.running("b", "a leader", "b voter").tag(TAG);

        assertFalse(RestoredClusterQuorumLoss.completedTag(old.observation()).isPresent());
        assertFalse(
                RestoredClusterQuorumLoss.completedTag(serving.observation()).isPresent());
    }
}
