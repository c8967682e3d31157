package io.etcdaws.membership;

import static io.etcdaws.membership.Decisions.assertDecides;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exact limits of the margins for forming a cluster, which the scenarios do not cover. */
class FormingTest {
    /** The stable margin is 5 s. */
    @ParameterizedTest
    @CsvSource({
        "5s, 0s, 2, write new",
        "5s, 1h, 2, write new",
        "4.999s, 0s, 2, wait for time",
        "3s, 2s, 2, wait for time",
        // A single answer may be stale.
        "0s, 10s, 1, wait for time",
        "10s, 0s, 1, wait for time"
    })
    void aGroupIsStableFromTheFirstScanToTheLastAndNotUntilNow(
            String spanned, String lastScanAgo, String scans, String kind) {
        Scene scene = Scene.of("a")
                .nodes("a not-serving")
                .set("stable-for", spanned)
                .set("scans", scans)
                .set("last-scan", lastScanAgo);
        assertDecides(kind, scene);
    }
}
