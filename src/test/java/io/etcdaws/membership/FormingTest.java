package io.etcdaws.membership;

import static io.etcdaws.membership.Decisions.assertDecides;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exact limits of the margins for forming a cluster, which the scenarios do not cover. */
class FormingTest {
    /** The stable margin is 5 s. */
    @ParameterizedTest
    @CsvSource({
        "PT5S, PT0S, 2, write new",
        "PT5S, PT1H, 2, write new",
        "PT4.999S, PT0S, 2, wait for time",
        "PT3S, PT2S, 2, wait for time",
        // A single answer may be stale.
        "PT0S, PT10S, 1, wait for time",
        "PT10S, PT0S, 1, wait for time"
    })
    void aGroupIsStableFromTheFirstScanToTheLastAndNotUntilNow(
            Duration spanned, Duration lastScanAgo, int scans, String kind) {
        Scene scene = Scene.of("a")
                .nodes("a not-serving")
                .stableFor(spanned)
                .scans(scans)
                .lastScan(lastScanAgo);
        assertDecides(kind, scene);
    }
}
