package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.etcdaws.membership.Policy.JoinAs;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.simulation.Step.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("exhaustive")
final class SimulationTest {
    private static final int SCHEDULES = Integer.getInteger("simulation.schedules", 5_000);
    private static final Logger PROGRAM = (Logger) LoggerFactory.getLogger("io.etcdaws");

    private final @Nullable Level level = PROGRAM.getLevel();

    @BeforeEach
    void silence() {
        PROGRAM.setLevel(Level.OFF);
    }

    @AfterEach
    void speak() {
        PROGRAM.setLevel(level);
    }

    @Test
    void whateverHappensToTheGroupAllInvariantsHold() throws InterruptedException {
        Fleet fleet = Fleet.run(1, SCHEDULES, 1, 7, news -> {});

        assertEquals(Map.of(), fleet.failed, "run scripts/simulate --nodes 1..7 --seed with one of these");
        assertEquals(SCHEDULES, fleet.coverage.schedules);
    }

    @Test
    void theSameSeedIsTheSameSchedule() {
        Stage stage = Stage.create();
        for (long seed = 1; seed <= 5; seed++) {
            assertEquals(transcript(seed, stage), transcript(seed, stage));
        }
        stage.close();
    }

    @Test
    void aGroupWithoutFaultsFormsOneClusterAndRests() {
        Stage stage = Stage.create();
        Plan calm = Plan.of(2, 3, 3).with(3, List.of());
        List<String> told = new ArrayList<>();

        assertTrue(Simulation.tell(calm, stage, told::add).isEmpty());

        assertTrue(told.stream().anyMatch(line -> line.endsWith("converged")), String.join("\n", told));
        stage.close();
    }

    @Test
    void theOnlyNodeKeepsItsDataIfItIsTerminatedWithAFullDisk() {
        assertHolds(1, new Step(30_000, Kind.FULL_DISK, 0, 150), new Step(31_000, Kind.RETIRE, 0, 1));
    }

    @Test
    void theOnlyNodeExtendsItsHookWhileItsRoundsFail() {
        assertHolds(
                1,
                new Step(30_000, Kind.READDRESS, 0, 1),
                new Step(30_001, Kind.FULL_DISK, 0, 150),
                new Step(30_002, Kind.RETIRE, 0, 1));
    }

    /** Runs the steps in a group with lifecycle hooks. The faults last longer than a hook's timeout. */
    private static void assertHolds(int nodes, Step... steps) {
        Stage stage = Stage.create();
        for (long seed = 1; seed <= 10; seed++) {
            Plan plan = new Plan(
                    seed,
                    nodes,
                    EtcdModel.Version.V3_5,
                    Mode.PERIODIC,
                    JoinAs.AUTO,
                    true,
                    false,
                    false,
                    true,
                    true,
                    false,
                    List.of(steps),
                    180_000);
            assertEquals(Optional.empty(), Simulation.run(plan, stage, new Coverage()));
        }
        stage.close();
    }

    private static List<String> transcript(long seed, Stage stage) {
        List<String> lines = new ArrayList<>();
        Simulation.tell(Plan.of(seed, 1, 7), stage, lines::add);
        return lines;
    }
}
