package io.etcdaws.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Scene;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of several clusters is backed up. */
class ObservedClusterTest {
    private static Optional<String> toBackUp(Scene scene) {
        return ObservedCluster.toBackUp(scene.observation())
                .map(it -> it.view().id().toString());
    }

    /** Cluster c1 is on two of the three instances, and c2 on one. */
    @ParameterizedTest
    @CsvSource({
        "c1, true, true, c1",
        "c2, true, true, c2",
        "  , true, true, c1",
        "c3, true, true, c1",
        "c1, false, true, c1",
        "c2, true, false, c1",
        "c2, false, false, c2",
        "  , false, true, c2",
        "  , false, false, "
    })
    void theTaggedClusterComesFirstUnlessOnlyOneOnMostInstancesServes(
            String tag, boolean firstServes, boolean secondServes, String expected) {
        Scene scene = Scene.of("a")
                .nodes(
                        firstServes ? "a leader" : "a voter no-quorum",
                        firstServes ? "b voter" : "b voter no-quorum",
                        "c serving list other cluster c2 " + (secondServes ? "leader" : "no-quorum"))
                .list("other", "c");
        Optional.ofNullable(tag).ifPresent(scene::tag);

        assertEquals(Optional.ofNullable(expected), toBackUp(scene));
    }

    @Test
    void withoutATagNeitherHalfOfTheGroupIsChosen() {
        Scene scene = Scene.of("a")
                .nodes("a leader", "b serving leader list other cluster c2")
                .list("other", "b");

        assertEquals(Optional.empty(), toBackUp(scene));
    }

    @Test
    void clustersThatBothHaveTheTaggedIdAreNotBackedUp() {
        Scene scene =
                Scene.running("a", "a leader", "b serving leader list other").list("other", "b");

        assertEquals(Optional.empty(), toBackUp(scene));
    }
}
