package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Explores three nodes with up to two faults. {@code scripts/simulate --explore} allows more. */
final class ExplorationTest {
    @Test
    void threeNodesFormOneClusterInAnyOrder() {
        assertTrue(Exploration.ofForming(2).states() > 10_000);
    }

    @Test
    void aMemberThatEndsIsReplacedInAnyOrder() {
        assertTrue(Exploration.ofReplacing(2).states() > 10_000);
    }
}
