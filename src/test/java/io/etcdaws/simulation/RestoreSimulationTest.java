package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.time.VirtualActors;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    @ParameterizedTest
    @CsvSource({
        "BUCKET_FAILS, 60, restore --at .* refuses: .*no later change is recorded.*--revision",
        "STORE_CLOCK_JUMP, 1, restore --at .* gives revision",
        "WRONG_CLOCKS, 6, undo --at .* gives revision"
    })
    void aTimeIsProvenOrRefusedAfterAFault(Kind fault, int amount, String answer) {
        assertTrue(answers(List.of(new Step(30_000, fault, 0, amount))).stream()
                .anyMatch(Pattern.compile(answer).asPredicate()));
    }

    @Test
    void aSnapshotOfTheReplacedClusterFromTheFutureDoesNotHideTheNextCluster() {
        assertRestoresHold(653, 1);
    }

    @Test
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
    void theOldClusterGetsItsTimeToRecoverAlsoIfTheClockSteps(int jump) {
        List<String> lines = answers(List.of(
                new Step(30_000, Kind.TERMINATE, 1, 1),
                new Step(30_000, Kind.TERMINATE, 1, 1),
                new Step(40_000, Kind.RESTORE, 0, 2),
                new Step(50_000, Kind.CLOCK_JUMP, 0, jump)));
        double waited = secondOf("The data is restored", lines) - secondOf("in case the old cluster recovers", lines);
        assertTrue(waited >= 15 && waited < 30, waited + " s");
    }

    @Test
    void aRestoreRefusesIfItsMemberCatchesUpJustBeforeTheTag() {
        List<String> lines =
                answers(List.of(new Step(27_500, Kind.ISOLATE, 2, 20), new Step(41_600, Kind.RESTORE, 2, 17)));
        assertTrue(lines.stream().anyMatch(it -> it.contains("has later changes than the plan showed")));
    }

    @ParameterizedTest
    @CsvSource({"LOSE_ALL, 1", "LOSE_MAJORITY, 1", "LOSE_MAJORITY, 2"})
    void aLostClusterIsRestoredWithoutAnExcuse(Kind loss, int amount) {
        List<String> lines = new ArrayList<>();
        Plan plan = new Plan(
                1,
                3,
                EtcdModel.Version.V3_5,
                Set.of(Option.HOOKS, Option.RECORDING),
                List.of(new Step(60_000, loss, 0, amount)),
                65_000);

        try (VirtualActors actors = new VirtualActors()) {
            assertEquals(Optional.empty(), Simulation.explain(plan, actors, lines::add));
        }

        assertTrue(lines.stream().anyMatch(it -> it.contains("serves the restored data")));
        assertEquals(
                List.of(), lines.stream().filter(it -> it.contains("EXCUSED")).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "74000309, the surviving member has a DNS name and waits for a quorum",
        "75000138, the store loses an upload and another node saves a snapshot of the same name",
        "75000580, the store loses the data of a snapshot and the node that saves it again is killed",
        "75004910, a detached node with wrong values saves a snapshot after many voters have left",
        "75011258, the clock of the store is behind and a snapshot has a write from just after the time",
        "75018906, the group shuts down while only a second cluster serves",
        "75035806, the clock of the store jumps before an upload starts again",
        "75036848, the restored data is damaged before it first serves",
        "75033710, a node waits for a new root volume during a restore",
        "76004926, the cluster accepts a write just before a restore of named data stops it",
        "76006231, most members have DNS names and wait for a quorum in the group",
        "76010186, a detached node with wrong values saves a snapshot after a new voter has joined",
        "76011065, the newest snapshot is damaged and the one before leads further than the disk",
        "76014401, the only snapshot is damaged and a disk has older data",
        "76034272, the newest snapshot is damaged and the one before has the same revision",
        "229010608, the etcd of the restoring node hangs during the plan and accepts a write later",
        "229025396, the clock of the store jumps between a disputed snapshot and the verdict",
        "229041650, a member whose revision is far ahead saves a snapshot while a client writes",
        "613044616, the clock of a new cluster's first recorder is behind",
        "620017376, a node's clock steps forward during the last snapshot of a cluster without recorded changes",
        "3328, the group shuts down into its warm pool while a client writes",
        "1534, the recorded hash is from a member with a wrong value"
    })
    void noWriteIsLost(long seed, String situation) {
        try (VirtualActors actors = new VirtualActors()) {
            assertEquals(Optional.empty(), Simulation.run(Plan.of(seed, 1, 7), actors), situation);
        }
    }

    @Test
    void theStateBeforeARestoreIsTheLatestIfTheRestoringNodeIsGone() {
        assertRestoresHold(565, 1);
    }

    private static double secondOf(String text, List<String> lines) {
        String line = lines.stream().filter(it -> it.contains(text)).findFirst().orElseThrow();
        return Double.parseDouble(line.substring(0, line.indexOf('s')));
    }

    private static List<String> answers(List<Step> faults) {
        List<String> lines = new ArrayList<>();
        try (VirtualActors actors = new VirtualActors()) {
            for (long seed = 1; seed <= 12; seed++) {
                Plan plan = new Plan(seed, 3, EtcdModel.Version.V3_5, Set.of(Option.RECORDING), faults, 90_000);
                assertEquals(Optional.empty(), Simulation.explain(plan, actors, lines::add));
            }
        }

        return lines;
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

    @Test
    void aHungMajorityThatRecoversJustBeforeTheTagKeepsItsClusterDespiteAnAcceptedLoss() {
        List<String> lines = new ArrayList<>();
        try (VirtualActors actors = new VirtualActors()) {
            assertEquals(
                    Optional.empty(), Simulation.explain(Plan.of(75025548, 1, 7).retimed(6), actors, lines::add));
        }

        assertTrue(lines.stream().anyMatch(it -> it.contains("Its cluster may have accepted writes since then")));
        assertTrue(lines.stream().noneMatch(it -> it.contains("serves the restored data")));
    }
}
