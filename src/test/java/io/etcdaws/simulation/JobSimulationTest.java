package io.etcdaws.simulation;

import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.kept.KeptSchedule;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each fault of the jobs makes them do what it is there for. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class JobSimulationTest {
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

    private static void assertTells(String expected, Step... steps) {
        new KeptSchedule(new Plan(1, 3, EtcdModel.Version.V3_5, Set.of(Plan.Option.RECORDING), List.of(steps), 200_000))
                .assertAlwaysReaches(1, expected);
    }
}
