package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Scene;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PlanDecidesLikePeriodicModeTest {
    @Test
    void aPlanAlsoFindsThatItsNewVoterIsUnreached() {
        Scene scene = Scene.running("c", "a leader", "b voter", "c voter").set("unreached", "c 1s");

        assertEquals(Optional.empty(), PlanDecidesLikePeriodicMode.difference(scene.observation(), scene.policy()));
    }
}
