package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.advice.RestoredClusterLoss;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.membership.rules.decision.Decision;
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

    private static void assertCompletesTag(Scene scene) {
        assertEquals(
                "c1 replaces c0",
                assertInstanceOf(Decision.WriteTag.class, scene.decide()).tag().toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void eachNodeCompletesTheTagAndNoLongerAdvisesTheRestoreOfThePast(String self) {
        Scene scene = withoutQuorum(self);

        assertCompletesTag(scene);
        assertEquals(Optional.empty(), UnfinishedRestore.in(scene.observation()));
    }

    @Test
    void theDataOfAMemberThatHasJoinedIsProofEnough() {
        assertCompletesTag(
                Scene.running("b", "b not-serving").data("member 2 of c1").tag(TAG));
    }

    @Test
    void theTagDoesNotDelayAStartOfEtcd() {
        Scene once = withoutQuorum("b").data("member 2 of c1").once();
        Scene refused = withoutQuorum("b").data("member 2 of c1").set("tag-refused", "1s");

        assertEquals(Rule.START_WITH_OWN_DATA, once.decide().reason().rule());
        assertEquals(Rule.START_WITH_OWN_DATA, refused.decide().reason().rule());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a voter no-quorum", "a voter holds-data", "a voter not-serving"})
    void aClusterWithOnlyItsFirstMemberIsStillBeingRestored(String first) {
        Scene scene = Scene.running("a", first, "b not-serving")
                .data("member 1 of c1")
                .tag(TAG);

        assertEquals(Optional.empty(), RestoredClusterLoss.completedTag(scene.observation()));
        assertTrue(UnfinishedRestore.in(scene.observation()).isPresent());
    }

    @Test
    void neitherTheMembersOfTheOldClusterNorAClusterThatServesCount() {
        Scene old = withoutQuorum("a").tag("restoring c2 on i-0000000a replaces c1");
        Scene serving = Scene.running("b", "a leader", "b voter").tag(TAG);

        assertFalse(RestoredClusterLoss.completedTag(old.observation()).isPresent());
        assertFalse(RestoredClusterLoss.completedTag(serving.observation()).isPresent());
    }
}
