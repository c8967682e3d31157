package io.etcdaws.backup.rules.restore;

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
    void anotherHashProvesNothingWithoutKeysAfterACompaction() {
        assertEquals(ReplayProof.NONE, ReplayProof.ofOtherHash(5, false));
        assertEquals(ReplayProof.OTHER_KEYS, ReplayProof.ofOtherHash(5, true));
        assertEquals(ReplayProof.OTHER_KEYS, ReplayProof.ofOtherHash(-1, false));
    }

    @Test
    void changesWithoutAHashAreRestored() {
        assertEquals(Optional.empty(), ReplayProof.NONE.objection(false));
    }
}
