package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ReplayHashCheckTest {

    @Test
    void anotherHashProvesNothingWithoutKeysAfterACompaction() {
        assertEquals(ReplayHashCheck.NONE, ReplayHashCheck.ofOtherHash(5, false));
        assertEquals(ReplayHashCheck.OTHER_KEYS, ReplayHashCheck.ofOtherHash(5, true));
        assertEquals(ReplayHashCheck.OTHER_KEYS, ReplayHashCheck.ofOtherHash(-1, false));
    }
}
