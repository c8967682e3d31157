package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.kept.KeptSchedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bad data is repaired where that is safe, and nowhere else. */
@ExtendWith(QuietLog.class)
@Tag("seeds-of-data")
@Tag("thorough")
final class RebuildSimulationTest {
    private static final List<Kind> SPOILING = List.of(
            Kind.DAMAGE,
            Kind.DIVERGE,
            Kind.LOSE_LOG_END,
            Kind.LOG_WRITE_HANGS,
            Kind.BREAK_SETUP,
            Kind.MOVE_DATA_AWAY,
            Kind.SPOIL_DURING_REPLACEMENT,
            Kind.CORRUPT_ALARM,
            Kind.COPY_WRONG_LEADER);

    /** {@link Kind} explains the amounts. */
    @ParameterizedTest
    @CsvSource({
        "3, DAMAGE, 1, 1",
        "3, DIVERGE, 1, 1",
        "3, CORRUPT_ALARM, 100, 1",
        "3, SKIP_REVISIONS, 1, 1",
        "3, DIVERGE_AFTER_COMPACT_ZERO, 1, 1",
        "3, DIVERGE_AND_DAMAGE, 1, 1",
        "5, DIVERGE, 3, 2",
        "5, SPOIL_DURING_REPLACEMENT, 2, 1",
        "3, COPY_WRONG_LEADER, 5, 0",
        "3, COPY_WRONG_LEADER, 40, 0",
        "5, COPY_WRONG_LEADER, 40, 2",
        "1, DAMAGE, 1, 0",
        "2, DAMAGE, 1, 0",
        "2, DIVERGE, 1, 0",
        "3, DAMAGE, 3, 0",
        "3, DIVERGE, 3, 0",
        "5, DAMAGE, 3, 2",
        "3, LOSE_LOG_END, 31, 0",
        "3, LOG_WRITE_HANGS, 1, 0",
        "3, LOG_WRITE_HANGS, 2, 0",
        "3, BREAK_SETUP, 30, 0",
        "3, BREAK_SETUP, 31, 0",
        "3, BREAK_SETUP, 32, 0",
        "3, MOVE_DATA_AWAY, 30, 0",
        "3, MOVE_DATA_AWAY, 31, 0"
    })
    @Tag("slow")
    void setsExactlyTheBadDataAsideThatTheClusterCanSpare(int nodes, Kind fault, int amount, long setAside) {
        for (int who = 0; who < 3; who++) {
            assertEquals(setAside, countSetAside(who, nodes, new Step(60_000, fault, who, amount)));
        }
    }

    @Test
    void aDiskThatKeepsFailingIsRebuiltTwice() {
        Step[] faults = LongStream.of(60_000, 160_000, 260_000)
                .mapToObj(at -> new Step(at, Kind.DAMAGE, 1, 1))
                .toArray(Step[]::new);

        assertEquals(2, countSetAside(1, 3, faults));
    }

    /** One-shot runs have not tagged the group, and the two new nodes are a majority. */
    @Test
    void newNodesFormNoClusterBesideTheOnlyDataIfThatIsDamaged() {
        KeptSchedule.of(1, 1, EtcdModel.Version.V3_5, 120_000, Plan.Option.ONE_SHOT)
                .at(90_000, Kind.DAMAGE, 0, 1)
                .at(115_000, Kind.SCALE_OUT, 0, 1)
                .assertAlwaysReaches(
                        5, "damages the data", "tagged the group", "decided to wait for a member of cluster");
    }

    @Test
    void allInvariantsHoldIfEveryScheduleHasBadData() {
        assertEquals(Map.of(), new ParallelRun(1, 10, RebuildSimulationTest::withBadData).failed);
    }

    @Test
    @Tag("slow")
    void theyAlsoHoldInManyMoreOfTheseSchedules() {
        assertEquals(Map.of(), new ParallelRun(11, 1_040, RebuildSimulationTest::withBadData).failed);
    }

    /** An ordinary schedule, and bad data soon after the cluster has formed. */
    static Plan withBadData(long seed) {
        Plan plan = Plan.ofAnyShape(seed, 3, 7);
        SplittableRandom random = new SplittableRandom(~seed);
        Kind kind = SPOILING.get(random.nextInt(SPOILING.size()));
        List<Step> steps = new ArrayList<>(plan.steps());
        steps.add(new Step(random.nextLong(15_000, 40_000), kind, random.nextInt(7), 1 + random.nextInt(40)));
        return new Plan(plan.seed(), plan.nodes(), plan.version(), plan.options(), steps, 120_000);
    }

    private static long countSetAside(long seed, int nodes, Step... steps) {
        Plan plan = new Plan(seed, nodes, EtcdModel.Version.V3_5, Set.of(Plan.Option.HOOKS), List.of(steps), 400_000);
        List<String> lines = new KeptSchedule(plan).assertAlwaysReaches(1, "world +" + steps[0].kind());
        // If the quorum is lost, the operator restores, and that sets the data of all nodes aside.
        return lines.stream()
                .takeWhile(line -> !line.contains("restores a snapshot on"))
                .filter(line -> line.endsWith("  sets the old data aside"))
                .count();
    }
}
