package io.etcdaws.membership.rules;

import static io.etcdaws.Samples.M0;
import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.LastSnapshotState.Cause;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.TerminationNotice.Kind;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node a decides. Its instance goes out of service, and snapshots have a location. */
class LastSnapshotTest {
    private static Scene scene(String nodes, Kind notice, int desired, String saved) {
        return Scene.running("a", nodes.split("; "))
                .notice(notice)
                .desired(desired)
                .set("last-snapshot", saved);
    }

    private static Scene shutDown(String nodes, String saved) {
        return scene(nodes, Kind.TERMINATING, 0, saved);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader, Terminating:Wait; b voter                   | TERMINATING | 0 | none                      | SHUTDOWN
            a leader, Warmed:Pending:Wait; b voter                | WARM_POOL   | 0 | none                      | SHUTDOWN
            a leader, Terminating:Wait                            | TERMINATING | 0 | shutdown 1h               |
            a leader, Terminating:Wait                            | TERMINATING | 0 | shutdown 10s denied       | SHUTDOWN
            a leader, Terminating:Wait                            | TERMINATING | 0 | shutdown 1s denied        |
            # Clients still write while their connections are drained.
            a leader, Terminating                                 | TERMINATING | 0 | none                      |
            # The last voter was held for an hour, until the operator shut the cluster down.
            a leader, Terminating:Wait                            | TERMINATING | 0 | no-voter-stays 1h         | SHUTDOWN
            a leader, Terminating:Wait                            | TERMINATING | 1 | none                      | NO_VOTER_STAYS
            a leader, Terminating:Wait                            | TERMINATING | 1 | no-voter-stays 1h         |
            a leader, Terminating:Wait; b voter, Terminating:Wait | TERMINATING | 2 | none                      | NO_VOTER_STAYS
            a voter no-quorum, Terminating:Wait; b voter silent   | TERMINATING | 2 | none                      | NO_VOTER_STAYS
            a leader, Terminating:Wait; b voter                   | TERMINATING | 2 | none                      |
            a leader                                              | INTERRUPTED | 1 | none                      | INTERRUPTION
            a leader                                              | INTERRUPTED | 1 | interruption 10s          |
            a leader                                              | INTERRUPTED | 1 | interruption 30s          | INTERRUPTION
            a leader; b voter                                     | INTERRUPTED | 2 | none                      |
            a leader                                              | AT_RISK     | 1 | none                      |
            a learner, Terminating:Wait; b leader                 | TERMINATING | 0 | none                      |
            """)
    void isDueWhenTheLastCopyMayGo(String nodes, Kind notice, int desired, String saved, Cause cause) {
        assertEquals(
                Optional.ofNullable(cause),
                LastSnapshotState.due(scene(nodes, notice, desired, saved).observation()));
    }

    @Test
    void isDueIfAnInterruptedMemberCannotLeave() {
        Scene scene = scene("a leader; b voter", Kind.INTERRUPTED, 2, "none").set("noticed-for", "30s");
        assertEquals(Optional.of(Cause.INTERRUPTION), LastSnapshotState.due(scene.observation()));
    }

    @Test
    void oneThatLeftEtcdRunningCountsOnlyUntilEtcdMustEnd() {
        LastSnapshotState saved =
                LastSnapshotState.NONE_YET.with(new LastSnapshotState.Attempt(Cause.SHUTDOWN, M0, Optional.empty()));
        Scene scene = Scene.of("a")
                .settled()
                .nodes("a leader, Warmed:Pending:Wait")
                .data("member 1 of c1")
                .notice(Kind.WARM_POOL)
                .desired(0);
        assertEquals(saved.attempt(), saved.attemptFor(Cause.SHUTDOWN, scene.observation()));

        Observation tagged = scene.tag("c1").observation();
        assertEquals(Optional.empty(), saved.attemptFor(Cause.SHUTDOWN, tagged));
        assertEquals(Optional.empty(), saved.stoppingEtcd().attemptFor(Cause.SHUTDOWN, tagged));
    }

    @ParameterizedTest
    @CsvSource({"b voter silent, true", "b leader; c voter, false"})
    void isReadFromTheFilesOfAStoppedEtcdUnlessAQuorumSavesTheData(String others, boolean due) {
        Scene scene = shutDown("a voter not-serving, Terminating:Wait; " + others, "none")
                .data("member 1 of c1");

        assertEquals(due, LastSnapshotState.due(scene.observation()).isPresent());
    }

    @Test
    void isNeverSavedOfAReplacedCluster() {
        Scene scene = shutDown("a leader, Terminating:Wait", "none").tag("c2 replaces c1");
        assertEquals(Optional.empty(), LastSnapshotState.due(scene.observation()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader, Terminating:Wait                               | none               | hold terminating     | can reach snapshot.location
            a leader, Terminating:Wait                               | shutdown 1s denied | hold terminating     | the last attempt: denied
            a leader, Terminating:Wait                               | no-voter-stays 1h  | hold terminating     | a last snapshot
            a leader, Terminating:Wait                               | shutdown 1s        | complete terminating | its last snapshot is saved
            a voter not-serving, Terminating:Wait; b leader; c voter | none               | complete terminating | no snapshot of this node
            a voter not-serving, Terminating:Wait; b voter silent    | none               | hold terminating     | copy its data directory
            """)
    void aShutdownWaitsForIt(String nodes, String saved, String decided, String reason) {
        assertDecides("leave-cluster", decided, reason, shutDown(nodes, saved));
    }

    @ParameterizedTest
    @CsvSource({"not-serving, hold terminating", "holds-data, hold terminating", "forming, complete terminating"})
    void withoutATagOnlyAFormingEtcdShowsThatItsDataNeedsNone(String etcd, String decided) {
        Scene scene = Scene.of("a")
                .settled()
                .nodes("a voter " + etcd + ", Terminating:Wait")
                .notice(Kind.TERMINATING)
                .desired(0)
                .set("last-snapshot", "none");
        assertDecides("leave-cluster", decided, "is being shut down", scene);
    }

    @ParameterizedTest
    @CsvSource({
        "Terminating:Wait, TERMINATING, 0, true",
        "Terminating:Proceed, TERMINATING, 0, true",
        "Terminating, TERMINATING, 0, false",
        "Terminating:Wait, TERMINATING, 1, false",
        "Terminating:Wait, INTERRUPTED, 0, true",
        "Terminating:Proceed, INTERRUPTED, 0, true",
        "InService, INTERRUPTED, 0, false",
        "Terminating:Wait, INTERRUPTED, 1, false"
    })
    void etcdDoesNotStartAgainAfterIt(String state, Kind notice, int desired, boolean staysStopped) {
        Scene scene = Scene.of("a")
                .nodes("a not-serving, " + state)
                .data("member 1 of c1")
                .notice(notice)
                .desired(desired);
        assertEquals(staysStopped, scene.decide().reason().why().contains("etcd stays stopped"));
    }

    @ParameterizedTest
    @CsvSource({"c1, hold terminating", "c2 replaces c1, complete terminating"})
    void theQuorumOfASecondClusterDoesNotSaveTheDataOfTheTaggedOne(String tag, String decided) {
        Scene scene = shutDown("a not-serving, Terminating:Wait; b leader cluster c2", "none")
                .data("member 1 of c1")
                .tag(tag);

        assertDecides("leave-cluster", decided, "is being shut down", scene);
    }

    @Test
    void aClusterThatNeverFormedDoesNotDelayItsShutdown() {
        Scene scene = Scene.of("a").settled().nodes("a forming, Terminating:Wait", "b not-serving");
        scene.data("holds-data").notice(Kind.TERMINATING).desired(0).set("last-snapshot", "none");
        assertDecides("complete terminating", scene);
    }

    @Test
    void theHookIsExtendedBetweenRoundsUntilItIsSaved() {
        assertTrue(LeaveClusterRulesTest.isExtended(shutDown("a leader, Terminating:Wait", "none")));
    }

    @Test
    void thatOfAShutdownThatWasCalledOffDoesNotCountForTheNext() {
        Observation seen = scene("a leader, Terminating:Wait", Kind.TERMINATING, 1, "shutdown 1m")
                .observation();
        assertEquals(
                LastSnapshotState.NONE_YET,
                seen.process().lifecycle().lastSnapshot().in(seen.group()));
    }
}
