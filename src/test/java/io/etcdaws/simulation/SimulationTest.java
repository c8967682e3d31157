package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.simulation.kept.KeptSchedule;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
@Tag("seeds")
final class SimulationTest {
    private static final int SEEDS_OF_EVERY_COMMIT = 60;
    private static final int ALL_SEEDS = 5_000;

    @Test
    void whateverHappensToTheGroupAllInvariantsHold() {
        assertSeedsHold(1, SEEDS_OF_EVERY_COMMIT);
    }

    @Test
    @Tag("slow")
    void allInvariantsHoldInThousandsOfOtherSchedules() {
        assertSeedsHold(SEEDS_OF_EVERY_COMMIT + 1, ALL_SEEDS);
    }

    private static void assertSeedsHold(int first, int last) {
        int schedules = last - first + 1;
        ParallelRun run = new ParallelRun(first, schedules, seed -> Plan.of(seed, 1, 7));

        assertEquals(Map.of(), run.failed, "run scripts/simulate --nodes 1..7 --seed with one of these");
        assertEquals(schedules, run.coverage.schedules.sum());
        assertTrue(run.coverage.rechecks.sum() > schedules, "too few probes ask only for the status");
        assertTrue(run.coverage.causes.judged.sum() > schedules / 20, "too few groups stay blocked");
    }

    @Test
    void atLeastHalfOfTheSeedsHaveTheShippedShape() {
        assertTrue(LongStream.rangeClosed(1, 1_000)
                        .filter(seed -> Plan.of(seed, 1, 7).isShipped())
                        .count()
                >= 500);
    }

    @Test
    void aGroupWithoutFaultsFormsOneClusterAndRests() {
        new KeptSchedule(Plan.of(2, 3, 3).with(3, List.of())).assertAlwaysReaches(1, "converged$");
    }
}
