package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.kept.KeptSchedule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(QuietLog.class)
@Tag("seeds-of-data")
@Tag("thorough")
final class RestoreSimulationTest {
    @Test
    void allInvariantsHoldWhileOperatorsRestore() {
        assertRestoresHold(1, 10);
    }

    @Test
    @Tag("slow")
    void allInvariantsHoldInAThousandOtherRestores() {
        assertRestoresHold(11, 1_030);
    }

    @ParameterizedTest
    @CsvSource({
        "BUCKET_FAILS, 60, restore --at .* refuses: .*no later change is recorded.*--revision",
        "STORE_CLOCK_JUMP, 1, restore --at .* gives revision",
        "WRONG_CLOCKS, 6, undo --at .* gives revision"
    })
    @Tag("slow")
    void aTimeIsProvenOrRefusedAfterAFault(Kind fault, int amount, String answer) {
        assertTrue(answers(List.of(new Step(30_000, fault, 0, amount))).stream()
                .anyMatch(Pattern.compile(answer).asPredicate()));
    }

    @Test
    @Tag("slow")
    void noMomentOfTheBackupIsRefusedWithoutAFault() {
        List<String> lines = answers(List.of());
        assertEquals(
                List.of(),
                lines.stream()
                        .filter(it -> it.matches(".* --(at|revision) \\S+ refuses: .*"))
                        .toList());
        assertTrue(lines.stream().anyMatch(it -> it.contains(" gives revision ")));
    }

    @ParameterizedTest
    @ValueSource(ints = {36, 38})
    @Tag("slow")
    void theOldClusterGetsItsTimeToRecoverAlsoIfTheClockSteps(int jump) {
        List<String> lines = answers(List.of(
                new Step(30_000, Kind.TERMINATE, 1, 1),
                new Step(30_000, Kind.TERMINATE, 1, 1),
                new Step(35_000, Kind.FORGET_TERMINATED, 0, 1),
                new Step(44_000, Kind.RESTORE, 0, 2),
                new Step(54_000, Kind.CLOCK_JUMP, 0, jump)));
        double waited =
                secondOf("The new cluster gets the id", lines) - secondOf("in case the old cluster recovers", lines);
        assertTrue(waited >= 15 && waited < 30, waited + " s");
    }

    @ParameterizedTest
    @CsvSource({"LOSE_ALL, 1", "LOSE_MAJORITY, 1", "LOSE_MAJORITY, 2"})
    void aLostClusterIsRestoredWithoutAnExcuse(Kind loss, int amount) {
        List<String> lines = KeptSchedule.of(1, 3, EtcdModel.Version.V3_5, 65_000, Option.HOOKS, Option.RECORDING)
                .at(60_000, loss, 0, amount)
                .assertAlwaysReaches(1, "serves the restored data");

        assertEquals(
                List.of(), lines.stream().filter(it -> it.contains("EXCUSED")).toList());
    }

    private static double secondOf(String text, List<String> lines) {
        String line = lines.stream().filter(it -> it.contains(text)).findFirst().orElseThrow();
        return Double.parseDouble(line.substring(0, line.indexOf('s')));
    }

    private static List<String> answers(List<Step> faults) {
        return new KeptSchedule(new Plan(1, 3, EtcdModel.Version.V3_5, Set.of(Option.RECORDING), faults, 90_000))
                .assertAlwaysReaches(
                        12,
                        faults.isEmpty()
                                ? "world +converged"
                                : "world +" + faults.getFirst().kind());
    }

    private static void assertRestoresHold(int first, int count) {
        assertEquals(Map.of(), new ParallelRun(first, count, RestoreSimulationTest::withRestore).failed);
    }

    /** A random schedule that also has a restore: with {@code --replace}, or after two nodes were lost. */
    static Plan withRestore(long seed) {
        Plan plan = Plan.ofAnyShape(seed, 1, 4);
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
