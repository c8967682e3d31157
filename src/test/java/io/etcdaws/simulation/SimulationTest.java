package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import io.etcdaws.simulation.time.VirtualActors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@ExtendWith(QuietLog.class)
final class SimulationTest {
    private static final int SEEDS_OF_EVERY_COMMIT = 200;
    private static final int ALL_SEEDS = 5_000;

    @AutoClose
    private final VirtualActors actors = new VirtualActors();

    @Test
    void whateverHappensToTheGroupAllInvariantsHold() {
        assertSeedsHold(1, SEEDS_OF_EVERY_COMMIT);
    }

    @Test
    @Tag("exhaustive")
    void allInvariantsHoldInThousandsOfOtherSchedules() {
        assertSeedsHold(SEEDS_OF_EVERY_COMMIT + 1, ALL_SEEDS);
    }

    private static void assertSeedsHold(int first, int last) {
        int schedules = last - first + 1;
        ParallelRun run = new ParallelRun(first, schedules, seed -> Plan.of(seed, 1, 7));

        assertEquals(Map.of(), run.failed, "run scripts/simulate --nodes 1..7 --seed with one of these");
        assertEquals(schedules, run.coverage.schedules.sum());
        assertTrue(run.coverage.rechecks.sum() > schedules, "too few probes ask only for the status");
    }

    @Test
    void atLeastHalfOfTheSeedsHaveTheShippedShape() {
        assertTrue(LongStream.rangeClosed(1, 1_000)
                        .filter(seed -> Plan.of(seed, 1, 7).isShipped())
                        .count()
                >= 500);
    }

    @Test
    void theSameSeedIsTheSameSchedule() {
        for (long seed = 1; seed <= 5; seed++) {
            List<String> first = transcript(seed);
            assertEquals(first, transcript(seed));
            assertNotEquals(List.of(), first);
        }
    }

    @Test
    void aGroupWithoutFaultsFormsOneClusterAndRests() {
        Plan calm = Plan.of(2, 3, 3).with(3, List.of());
        List<String> told = new ArrayList<>();

        assertTrue(Simulation.explain(calm, actors, told::add).isEmpty());

        assertTrue(told.stream().anyMatch(line -> line.endsWith("converged")), String.join("\n", told));
    }

    @Test
    void aNodeRemembersAfterAReloadThatItHasSeenACluster() {
        Plan plan = Plan.ofAnyShape(5504, 1, 5);

        assertTrue(plan.has(Kind.SHUT_DOWN) && plan.has(Kind.RELOAD), plan::toString);
        assertEquals(Optional.empty(), Simulation.run(plan, actors));
    }

    @Test
    void aCopyOfACandidateDoesNotCastItsVote() {
        Plan plan = Plan.ofAnyShape(61022714, 1, 7);

        assertTrue(plan.has(Kind.COPY_DISK), plan::toString);
        assertEquals(Optional.empty(), Simulation.run(plan, actors));
    }

    static Stream<Arguments> rareExcuses() {
        List<Step> atRootVolume = List.of(
                new Step(8_511, Kind.GIVE_UP, 2, 22),
                new Step(22_683, Kind.GIVE_UP, 1, 13),
                new Step(27_341, Kind.REPLACE_ROOT_VOLUMES, 1, 31),
                new Step(37_070, Kind.INTERRUPT, 2, 24),
                new Step(39_350, Kind.SCALE_OUT, 2, 22));
        List<Step> duringLookUp = List.of(
                new Step(2_960, Kind.INTERRUPT, 2, 15),
                new Step(11_432, Kind.AWS_LAGS, 1, 22),
                new Step(16_294, Kind.PAUSE_MACHINE, 2, 23),
                new Step(39_796, Kind.AWS_FAILS, 1, 32));
        return Stream.of(
                Arguments.of(
                        new Plan(3, 3, Version.V3_4, Set.of(Option.HOOKS), atRootVolume, 65_000),
                        "INTERRUPTED_AT_ROOT_VOLUME"),
                Arguments.of(
                        new Plan(2451, 5, Version.V3_5_OLD, Set.of(Option.HOOKS), duringLookUp, 65_000),
                        "CHANGE_DURING_LOOK_UP"),
                Arguments.of(Plan.of(229030564, 1, 7), "OUTSIDE_THE_GROUP"),
                Arguments.of(Plan.of(229034050, 1, 7), "LAST_SNAPSHOT_DELETED"),
                Arguments.of(Plan.of(616045446, 1, 7), "WRITE_DURING_RESTORE"),
                Arguments.of(Plan.of(616009114, 1, 7).retimed(1), "WRONG_AWS_ANSWER"),
                Arguments.of(Plan.of(622000344, 1, 7), "RECENT_CHANGE"),
                Arguments.of(Plan.of(618000340, 1, 7), "FIRST_SNAPSHOT_TOO_RECENT"));
    }

    @ParameterizedTest
    @MethodSource("rareExcuses")
    void whatANodeCannotKnowIsCountedAsAnExcuse(Plan plan, String excuse) {
        List<String> told = new ArrayList<>();

        assertEquals(Optional.empty(), Simulation.explain(plan, actors, told::add));

        assertTrue(told.stream().anyMatch(line -> line.contains(excuse)));
    }

    @Test
    void theOnlyNodeSavesAllWritesIfItIsInterruptedDuringAShutdown() {
        Plan plan = Plan.of(229034050, 1, 7);
        List<Step> steps = plan.steps().stream()
                .filter(it -> Set.of(Kind.STORE_REFUSES, Kind.SHUT_DOWN, Kind.INTERRUPT, Kind.LOSE_FILE)
                        .contains(it.kind()))
                .toList();

        assertHolds(plan.with(1, steps));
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

    @Test
    void aNodeThatRebootsInTheShutdownOfAnUntaggedClusterSavesALastSnapshot() {
        assertHolds(new Plan(
                1,
                1,
                Version.V3_5,
                Set.of(Option.HOOKS, Option.SNAPSHOTS),
                List.of(
                        new Step(5_000, Kind.TAG_REFUSED, 0, 150),
                        new Step(60_000, Kind.SHUT_DOWN, 0, 100),
                        new Step(60_001, Kind.READDRESS, 0, 1)),
                180_000));
    }

    @Test
    void aMajorityThatArisesWhileASnapshotIsSavedMarksItAsSuspect() {
        assertHolds(Plan.of(614001480, 1, 7));
    }

    @Test
    void aDetachedNodeAsksAVoterThatItLastSawAsALearnerAboutItsSnapshot() {
        assertHolds(Plan.of(615002342, 1, 7));
    }

    @Test
    void aRestorePrefersASnapshotToAClusterThatNeverGotAWrite() {
        assertHolds(Plan.of(615017379, 1, 7));
    }

    @Test
    void aFounderThatLostItsDataDoesNotElectAMemberThatMissedItsStart() {
        assertHolds(Plan.of(616025428, 1, 7));
    }

    @Test
    void aTerminatingInstanceCannotBeDetachedDuringAShutdown() {
        assertHolds(Plan.of(616044116, 1, 7));
    }

    @Test
    void aPausedRecorderThatSavesOnceAndLeavesIsATakeover() {
        assertHolds(Plan.of(616023852, 1, 7).retimed(13));
    }

    @Test
    void theAdviceRestoresTheOnlySnapshotAlthoughItIsSuspect() {
        assertHolds(Plan.of(617018446, 1, 7));
    }

    @Test
    void theAdviceAfterARefusedTagDoesNotGoBackInAClusterThatServesByThen() {
        assertHolds(Plan.of(617025595, 1, 7));
    }

    @Test
    void aNewMemberDoesNotAskAMemberOfTheReplacedCluster() {
        assertHolds(new Plan(
                5480132761104921085L,
                5,
                Version.V3_5_OLD,
                Set.of(Option.JOIN_AS_VOTER, Option.DNS_NAMES),
                List.of(new Step(1_307, Kind.SHUT_DOWN, 2, 30), new Step(6_460, Kind.REPLACE_ROOT_VOLUMES, 1, 23)),
                65_000));
    }

    @Test
    void aClusterThatReturnsFromTheWarmPoolGetsTimeToRebuildADamagedMember() {
        assertHolds(new Plan(
                5970770803483939721L,
                5,
                Version.V3_5_OLD,
                Set.of(Option.HOOKS, Option.WARM_POOL),
                List.of(new Step(42_267, Kind.SPOIL_DURING_REPLACEMENT, 1, 8), new Step(53_071, Kind.SHUT_DOWN, 1, 36)),
                65_000));
    }

    @Test
    void aFounderThatCopiesAWrongLeaderOnlyOutvotesANodeThatHasNeverCompared() {
        assertHolds(new Plan(
                -3803502928960968911L,
                3,
                Version.V3_5,
                Set.of(Option.STARTS_WITHOUT_DECISION, Option.SNAPSHOTS),
                List.of(new Step(1_382, Kind.TWIN, 0, 19), new Step(11_810, Kind.CORRUPT_ALARM, 0, 16)),
                20_000));
    }

    /** Runs the steps in a group with lifecycle hooks. The faults last longer than a hook's timeout. */
    private void assertHolds(int nodes, Step... steps) {
        assertHolds(new Plan(1, nodes, Version.V3_5, Set.of(Option.HOOKS), List.of(steps), 180_000));
    }

    /** Also runs the plan with nine other timings. */
    private void assertHolds(Plan plan) {
        for (int i = 0; i < 10; i++) {
            assertEquals(Optional.empty(), Simulation.run(plan.retimed(i), actors));
        }
    }

    private List<String> transcript(long seed) {
        List<String> lines = new ArrayList<>();
        Simulation.explain(Plan.of(seed, 1, 7), actors, lines::add);
        return lines;
    }
}
