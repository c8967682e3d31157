package io.etcdaws.rules.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplayProofTest {
    @Test
    void otherKeysAreRestoredOnlyIfTheOperatorAcceptsThat() {
        assertTrue(ReplayProof.OTHER_KEYS.objection(false).orElseThrow().endsWith("add --accept-data-loss"));
        assertEquals(Optional.empty(), ReplayProof.OTHER_KEYS.objection(true));
    }

    @Test
    void changesWithoutAHashAreRestored() {
        assertEquals(Optional.empty(), ReplayProof.NONE.objection(false));
    }
}
