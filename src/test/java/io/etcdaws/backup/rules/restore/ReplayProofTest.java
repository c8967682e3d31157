package io.etcdaws.backup.rules.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ReplayProofTest {

    @Test
    void anotherHashProvesNothingWithoutKeysAfterACompaction() {
        assertEquals(ReplayProof.NONE, ReplayProof.ofOtherHash(5, false));
        assertEquals(ReplayProof.OTHER_KEYS, ReplayProof.ofOtherHash(5, true));
        assertEquals(ReplayProof.OTHER_KEYS, ReplayProof.ofOtherHash(-1, false));
    }
}
