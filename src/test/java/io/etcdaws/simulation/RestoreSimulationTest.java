package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Step.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
final class RestoreSimulationTest {
    @Test
    void allInvariantsHoldWhileOperatorsRestore() {
        assertRestoresHold(1, 40);
    }

    @Test
    @Tag("exhaustive")
    void allInvariantsHoldInAThousandOtherRestores() {
        assertRestoresHold(41, 1_000);
    }

    @Test
    void findsThatARestoreLacksTheWritesThatTheStoreRefused() {
        assertFinds(Excuse.TIME_AFTER_RECORD, DryRun.RESTORE, new Step(30_000, Kind.BUCKET_FAILS, 0, 60));
    }

    @Test
    void findsThatARestoreTakesALaterSnapshotIfTheStoresClockIsBehind() {
        assertFinds(Excuse.STORE_CLOCK_BEHIND, DryRun.RESTORE, new Step(30_000, Kind.STORE_CLOCK_JUMP, 0, 1));
    }

    @Test
    void findsThatAnUndoWritesOlderValuesAfterTheRecordersClockWasAhead() {
        assertFinds(Excuse.RECORDER_CLOCK_WRONG, DryRun.UNDO, new Step(30_000, Kind.WRONG_CLOCKS, 0, 6));
    }

    /** With some timing, the command gives a wrong result for that cause, and does not without the fault. */
    private static void assertFinds(Excuse cause, String command, Step fault) {
        try (VirtualActors actors = new VirtualActors()) {
            Predicate<Plan> finds = plan -> {
                List<String> lines = new ArrayList<>();
                assertEquals(Optional.empty(), Simulation.explain(plan, actors, lines::add));
                return lines.stream().anyMatch(it -> it.endsWith("EXCUSED " + cause))
                        && lines.stream().anyMatch(it -> it.contains("wrong: " + command + " --at"));
            };
            assertTrue(LongStream.rangeClosed(1, 20)
                    .mapToObj(seed ->
                            new Plan(seed, 3, EtcdModel.Version.V3_5, Set.of(Option.RECORDING), List.of(fault), 90_000))
                    .anyMatch(plan -> finds.test(plan) && !finds.test(plan.with(3, List.of()))));
        }
    }

    private static void assertRestoresHold(int first, int count) {
        assertEquals(Map.of(), new ParallelRun(first, count, RestoreSimulationTest::withRestore).failed);
    }

    /** A random schedule that also has a restore: with {@code --replace}, or after two nodes were lost. */
    static Plan withRestore(long seed) {
        Plan plan = Plan.of(seed, 1, 4);
        SplittableRandom random = new SplittableRandom(-seed);
        long at = random.nextLong(20_000, 60_000);
        int amount = random.nextInt(1, 41);
        List<Step> steps = new ArrayList<>(plan.steps());
        steps.addAll(Collections.nCopies(amount % 2 == 0 ? 2 : 0, new Step(at - 8_000, Kind.TERMINATE, 0, 1)));
        steps.add(new Step(at, Kind.RESTORE, random.nextInt(4), amount));
        Set<Option> options = new HashSet<>(plan.options());
        options.removeAll(Set.of(Option.ONE_SHOT, Option.DATA_DIRECTORY_UNKNOWN, Option.STARTS_WITHOUT_DECISION));
        return new Plan(plan.seed(), plan.nodes(), plan.version(), options, steps, Math.max(plan.quietAt(), 65_000));
    }
}
