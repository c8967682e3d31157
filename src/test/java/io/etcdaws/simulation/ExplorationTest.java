package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Explores three nodes with up to two faults. {@code scripts/simulate --explore} allows more. A violation is thrown. */
@Tag("mutants")
@Tag("thorough")
final class ExplorationTest {
    @Test
    void threeNodesFormOneClusterInAnyOrder() {
        assertReaches(1_000, Exploration.ofForming(1));
    }

    @Test
    void aMemberThatEndsIsReplacedInAnyOrder() {
        assertReaches(500, Exploration.ofReplacing(1));
    }

    @Test
    @Tag("slow")
    void threeNodesFormOneClusterDespiteTwoFaults() {
        assertReaches(10_000, Exploration.ofForming(2));
    }

    @Test
    @Tag("slow")
    void aMemberThatEndsIsReplacedDespiteTwoFaults() {
        assertReaches(10_000, Exploration.ofReplacing(2));
    }

    private static void assertReaches(int states, Exploration explored) {
        assertTrue(explored.states() > states, explored::toString);
    }
}
