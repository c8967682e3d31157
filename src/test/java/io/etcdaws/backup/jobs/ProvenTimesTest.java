package io.etcdaws.backup.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.changes.RevisionAtTimeFinder;
import io.etcdaws.backup.jobs.RecordingCluster.Program;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.TimeProof;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.platform.etcd.client.ChangeSource.Confirmed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which times the files of real recorders prove. After each test, no time may give a wrong revision. */
@Tag("thorough")
class ProvenTimesTest {
    private final RecordingCluster cluster;
    private final TreeMap<Instant, Long> truth = new TreeMap<>();
    private final Program first;
    private boolean serves = true;

    ProvenTimesTest(@TempDir Path directory) throws IOException {
        cluster = new RecordingCluster(directory);
        first = cluster.start("a");
    }

    @AfterEach
    void noTimeGivesAWrongRevision() throws IOException {
        try (cluster) {
            for (Instant time : truth.keySet()) {
                try {
                    assertProven(time);
                } catch (RevisionAtTimeFinder.Unproven e) {
                    assertTrue(e.before() <= truth.getOrDefault(time, 0L), e::toString);
                }
            }
        }
    }

    /** Makes one write a second, and returns a time just after the last. */
    private Instant write(int count) {
        for (int i = 0; i < count; i++) {
            cluster.run(Duration.ofMillis(700), 0);
            cluster.run(Duration.ofMillis(100), 1);
            truth.put(cluster.clock.instant(), cluster.etcd.write(0));
            cluster.run(Duration.ofMillis(200), 0);
        }
        return truth.lastKey();
    }

    /** Returns the middle of that time. */
    private Instant idle(int seconds) {
        truth.put(cluster.clock.instant().plusSeconds(seconds / 2), cluster.etcd.write(0));
        cluster.idle(seconds);
        return truth.lastKey();
    }

    private PointInTime prove(Instant time) throws IOException, RevisionAtTimeFinder.Unproven {
        Optional<Confirmed> serving = Optional.of(cluster.etcd.confirmed()).filter(_ -> serves);
        return new RevisionAtTimeFinder(
                        cluster.snapshots,
                        cluster.snapshots.catalog().readable(),
                        cluster.clock.instant(),
                        serving,
                        true)
                .prove(time, Duration.ZERO, _ -> {});
    }

    private void assertProven(Instant... times) throws IOException, RevisionAtTimeFinder.Unproven {
        for (Instant time : times) {
            assertEquals(truth.get(time), prove(time).revision().orElseThrow(), time::toString);
        }
    }

    private void assertAllProven() throws IOException, RevisionAtTimeFinder.Unproven {
        assertProven(truth.keySet().toArray(Instant[]::new));
    }

    private void assertRefused(Instant time, String pattern) {
        String why = String.valueOf(assertThrows(RevisionAtTimeFinder.Unproven.class, () -> prove(time))
                .getMessage());
        assertTrue(why.matches(".*" + pattern + ".*"), why);
    }

    private Snapshot saveSnapshot(boolean withQuorum) throws IOException {
        Instant now = cluster.clock.instant();
        Instant ofStore = cluster.snapshots.now();
        return cluster.snapshots
                .writer()
                .saveFrom(
                        () -> cluster.etcd.snapshot().timed(Optional.of(now).filter(_ -> withQuorum), now),
                        ofStore,
                        ofStore)
                .orElseThrow();
    }

    @Test
    void provesEachTimeOfADayWithoutAFault() throws Exception {
        write(13);
        idle(100);
        write(3);
        idle(20);
        assertAllProven();
    }

    @Test
    void aTimeBetweenWritesSaysWhatIsProvenAndWhichRevisionIncludesTheRest() throws Exception {
        write(13);
        Instant quiet = idle(20);
        write(3);
        idle(20);

        for (Instant time : truth.keySet()) {
            TimeProof proof = prove(time).proof().orElseThrow();
            assertTrue(proof.completeUntil().orElseThrow().isAfter(time.minusSeconds(3)), proof::toString);
            assertTrue(proof.including() <= proof.revision() + 3, proof::toString);
        }
        assertEquals(Optional.empty(), prove(quiet).proof().orElseThrow().doubt());
        assertEquals(Optional.of(quiet), prove(quiet).proof().orElseThrow().completeUntil());
    }

    @Test
    void withoutAClusterOnlyASnapshotWithQuorumProvesThatItWasIdle() throws Exception {
        write(3);
        Instant quiet = idle(60);
        serves = false;
        Snapshot cutOff = saveSnapshot(false);
        assertRefused(quiet, "no later change is recorded.*before it is .*--revision 4");

        idle(2);
        Snapshot confirmed = saveSnapshot(true);
        assertProven(quiet);
        assertEquals(Set.of(cutOff.version(), confirmed.version()), prove(quiet).later());
    }

    @Test
    void refusesATimeWhoseChangesTheStoreRefusesUntilItHasTakenThem() throws Exception {
        write(10);
        idle(6);
        cluster.store.create = _ -> {
            throw new IOException("the bucket is down");
        };
        Instant refused = write(10);
        write(10);
        assertRefused(refused, "no later change is recorded.*--revision 11");

        cluster.store.create = _ -> {};
        idle(10);
        assertAllProven();
    }

    @Test
    void aStandInProvesTheQuietTimeOfAHandoverButNotTheChangesThatItSawLate() throws Exception {
        cluster.start("b");
        write(5);
        idle(6);
        first.kill();
        Instant quiet = idle(60);
        Instant late = write(2);
        Instant watched = write(20);
        write(10);

        assertProven(quiet, watched);
        assertRefused(late, "recorded late.*before it is .*--revision.*after it is .*--revision");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusesTheTimeInWhichTheMemberWasCutOffOrItsWatchLagged(boolean cutOff) throws Exception {
        Instant before = write(5);
        idle(6);
        cluster.etcd.isCutOff = cutOff;
        cluster.etcd.allowBytes(0);
        Instant lagging = write(4);
        write(4);
        idle(4);
        cluster.etcd.isCutOff = false;
        cluster.etcd.allowBytes(Integer.MAX_VALUE);
        Instant after = write(10);
        write(10);

        assertProven(before, after);
        assertRefused(lagging, "recorded late");
    }

    @Test
    void whileTwoClocksDifferATimeMustBeProvenByBoth() throws Exception {
        cluster.store.clock = () -> cluster.clock.instant().minusSeconds(120);
        write(3);
        Instant quiet = idle(300);
        Instant beforeMistake = write(3);
        write(1);
        idle(10);
        saveSnapshot(true);

        assertProven(quiet);
        assertRefused(beforeMistake, "clocks of the recording node and of the store differed by 2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void ignoresAStepOfTheRecordersClockThatTheStoreDoesNotConfirm(int hours) throws Exception {
        write(5);
        cluster.clock.setMachine(Duration.ofHours(hours));
        write(1);
        idle(6);
        cluster.clock.setMachine(Duration.ZERO);
        write(10);
        idle(6);
        assertAllProven();
    }

    /** A directory on the node has the node's clock. */
    @Test
    void refusesTheTimeInWhichBothClocksWereAhead() throws Exception {
        cluster.store.clock = () -> cluster.clock.wallClock();
        write(5);
        cluster.clock.setMachine(Duration.ofHours(1));
        Instant wrong = write(15);
        cluster.clock.setMachine(Duration.ZERO);
        Instant after = write(20);
        write(10);
        assertProven(after);

        cluster.clock.forward(Duration.ofDays(1));
        assertRefused(wrong, "contradict");
    }
}
