package io.etcdaws.membership;

import static io.etcdaws.membership.Decisions.assertDecides;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a new cluster must not form yet. */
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A silent peer may still run etcd.
            c silent                                    | wait for others | i-0000000c at 10.0.0.3
            # A TLS error, an HTTP error or a disabled API means that etcd is running, also on a leaving instance.
            c rejected                                  | wait until safe | correct etcd.tls
            c not-serving; d rejected, Terminating:Wait | wait until safe | i-0000000d at 10.0.0.4
            # The cluster may have lost its quorum before it had tagged the group.
            c not-serving; d not-serving, Terminating   | wait until safe | may have the data of a cluster that formed shortly before
            """)
    void waitsForAPeerThatMayBelongToACluster(String peers, String decided, String reason) {
        Scene scene = Scene.of("a").desired(3).nodes("a not-serving", "b not-serving");
        assertDecides("form-new-cluster", decided, reason, scene.nodes(peers.split("; ")));
    }
}
