package io.etcdaws.maintenance.rules;

import static io.etcdaws.Samples.M0;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.WalFsyncStatistics;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leads. Each disk has 1000 writes in a round. */
class SlowLeaderEvidenceTest {
    private final long[] slow = new long[3];
    private Scene scene = Scene.running("a", "a leader", "b voter", "c voter");
    private FormerLeaders former = FormerLeaders.NONE;
    private SlowLeaderEvidence disk = SlowLeaderEvidence.NOT_MEASURED.measured(new WalFsyncStatistics(0, 0), Map::of);
    private long all;

    /** Where the leadership goes after rounds with that many slow writes on each disk. */
    private String after(int rounds, int ofA, int ofB, int ofC) {
        for (int round = 0; round < rounds; round++) {
            all += 1000;
            slow[0] += ofA;
            slow[1] += ofB;
            slow[2] += ofC;
            disk = disk.measured(
                    new WalFsyncStatistics(all, slow[0]),
                    () -> Map.of(
                            new MemberId(2),
                            new WalFsyncStatistics(all, slow[1]),
                            new MemberId(3),
                            new WalFsyncStatistics(all, slow[2])));
        }
        return disk.move(scene.observation(), scene.view(), former)
                .map(it -> it.to().name())
                .orElse("stays");
    }

    @ParameterizedTest
    @CsvSource({
        "3, 11, 0, 0, i-0000000b",
        "2, 900, 0, 0, stays",
        "9, 10, 0, 0, stays",
        "3, 50, 50, 2, i-0000000c",
        "9, 900, 50, 50, stays",
        "9, 11, 9, 9, stays"
    })
    void movesFromADiskThatStaysSlowToAHealthyOne(int rounds, int ofA, int ofB, int ofC, String expected) {
        assertEquals(expected, after(rounds, ofA, ofB, ofC));
    }

    @Test
    void aGoodRoundOrARestartStartsTheCountAgain() {
        after(2, 50, 0, 0);
        after(1, 0, 0, 0);
        assertEquals("stays", after(2, 50, 0, 0));
        all = 0;
        slow[0] = 0;
        assertEquals("stays", after(3, 50, 0, 0));
    }

    @Test
    void neverMovesToAMemberThatIsBehindSilentOrLeaving() {
        scene = Scene.running("a", "a leader", "b voter, Terminating:Wait", "c voter silent", "d voter", "e voter");
        assertEquals("stays", after(3, 50, 0, 0));
        scene = Scene.running("a", "a leader index 5000", "b voter", "c voter index 5000");
        assertEquals("i-0000000c", after(1, 50, 0, 0));
    }

    @Test
    void neverMovesBackWithinAnHour() {
        former = former.observed(
                Scene.running("a", "a voter", "b leader", "c voter").observation());
        assertEquals("stays", after(3, 50, 0, 50));
        former = new FormerLeaders(Map.of(new MemberId(2), M0.minus(Duration.ofHours(1))));
        assertEquals("i-0000000b", after(1, 50, 0, 50));
    }
}
