package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.api.Test;

class GuardTest {
    @Test
    void switchingAGuardOffLeavesItOnInEarlierFibers() {
        Guard guard = Guard.REPLAY_ENDS_AT_THE_MOMENT;
        Runnable earlier = Guard.asHere(() -> assertFalse(guard.isOff()));

        assertTrue(Guard.without(Set.of(guard), guard::isOff));

        earlier.run();
    }
}
