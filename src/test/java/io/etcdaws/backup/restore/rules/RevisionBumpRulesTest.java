package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import java.time.Instant;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevisionBumpRulesTest {
    @Test
    void aLaterRestoreIsAboveAllThatAnEarlierOneServedAlthoughNobodyKnowsThat() {
        long first = RevisionBumpRules.of(Samples.T0, 3);
        long servedInAMinute = first + 60 * 49_000;

        assertTrue(RevisionBumpRules.of(Samples.T0.plusSeconds(60), 3) > servedInAMinute);
    }

    @Test
    void aClockThatIsBehindDoesNotLowerIt() {
        long served = RevisionBumpRules.of(Samples.T0, 3) + 200;

        assertTrue(RevisionBumpRules.of(Samples.T0.minusSeconds(3_600), served) > served);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1970", "2026", "2027", "2089"})
    void itIsRaisedAndSurvivesAClientThatKeeps14Digits(String year) {
        long revision = RevisionBumpRules.of(Instant.parse(year + "-01-01T00:00:00Z"), 3) + 1;

        assertTrue(RevisionBumpRules.isRaised(revision));
        assertEquals(revision, (long) Double.parseDouble(String.format(Locale.ROOT, "%.14g", (double) revision)));
    }

    @Test
    void afterARestoreByAnEarlierReleaseItIsAlsoAboveALaterOneThatLeftNoTrace() {
        long known = Samples.T0.toEpochMilli() * 1_000;
        long unknown = Samples.T0.plusSeconds(3_600).toEpochMilli() * 1_000;

        assertTrue(RevisionBumpRules.of(Samples.T0.plusSeconds(3_660), known) > unknown);
    }
}
