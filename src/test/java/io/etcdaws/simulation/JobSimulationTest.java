package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.time.VirtualActors;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each fault of the jobs makes them do what it is there for. */
@ExtendWith(QuietLog.class)
final class JobSimulationTest {
    @AutoClose
    private final VirtualActors actors = new VirtualActors();

    @ParameterizedTest
    @CsvSource({
        "RELOAD, 1, has .*drilled",
        "SLOW_STORE, 10, deletes .*changes",
        "STORE_REFUSES, 30, reports: the job 'snapshot' has failed",
        "STORE_HANGS, 40, reports: .*changes",
        "STORE_CLOCK_JUMP, 39, deletes .*db.gz",
        "CRASH_AT_STORE, 3, the program crashes",
        "FRAGMENT, 1, defragments i-",
        "FRAGMENT, 40, reports: .*no room for a second copy",
        "SLOW_DISK, 1, tried to transfer the leadership",
        "DIVERGE, 1, tried to distrust"
    })
    void theJobsReactToAFault(Kind kind, int amount, String expected) {
        assertTells(expected, new Step(80_000, kind, 0, amount));
    }

    @Test
    void aCompactionWhileNoNodeRecordsLeavesAGap() {
        assertTells(
                "has .*gap",
                new Step(50_000, Kind.CRASH, 0, 30),
                new Step(50_000, Kind.CRASH, 1, 30),
                new Step(50_000, Kind.CRASH, 2, 30),
                new Step(70_000, Kind.COMPACT, 0, 3));
    }

    @Test
    void aSnapshotThatWaitedForTheStoreIsNotDatedAheadOfIt() {
        assertTells("has .*T000240Z.json", new Step(50_000, Kind.STORE_HANGS, 0, 39));
    }

    @Test
    void theSameSeedGivesTheSameTranscriptAndLeavesNoFiber() {
        LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> Plan.of(seed, 3, 5))
                .filter(plan -> plan.has(Plan.Option.RECORDING))
                .limit(10)
                .forEach(plan -> {
                    assertEquals(transcript(plan), transcript(plan));
                    assertEquals(0, actors.fibers.count());
                });
    }

    private void assertTells(String expected, Step... steps) {
        String told = transcript(
                new Plan(1, 3, EtcdModel.Version.V3_5, Set.of(Plan.Option.RECORDING), List.of(steps), 200_000));
        assertTrue(Pattern.compile(expected).matcher(told).find(), told);
    }

    private String transcript(Plan plan) {
        StringJoiner lines = new StringJoiner("\n");
        assertEquals(Optional.empty(), Simulation.explain(plan, actors, lines::add), lines::toString);
        return lines.toString();
    }
}
