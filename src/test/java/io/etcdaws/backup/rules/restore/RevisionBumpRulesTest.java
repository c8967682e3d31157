package io.etcdaws.backup.rules.restore;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RevisionBumpRulesTest {
    @Test
    void aLaterRestoreIsAboveAllThatAnEarlierOneServedAlthoughNobodyKnowsThat() {
        long first = RevisionBumpRules.of(Samples.T0, 3);
        long servedInAMinute = first + 60 * 100_000;

        assertTrue(RevisionBumpRules.of(Samples.T0.plusSeconds(60), 3) > servedInAMinute);
    }

    @Test
    void aClockThatIsBehindDoesNotLowerIt() {
        long served = RevisionBumpRules.of(Samples.T0, 3) + 200;

        assertTrue(RevisionBumpRules.of(Samples.T0.minusSeconds(3_600), served) > served);
    }

    @Test
    void itIsExactInJsonForCenturies() {
        assertTrue(RevisionBumpRules.of(Instant.parse("2250-01-01T00:00:00Z"), 3) < 1L << 53);
    }
}
