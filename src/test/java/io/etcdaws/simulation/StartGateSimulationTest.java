package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import io.etcdaws.simulation.kept.KeptSchedule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Groups with one-shot mode alone, and machines on which a local read fails, is slow, or is cut short. */
class StartGateSimulationTest {
    private static void assertNoExcuse(List<String> lines, String... apartFrom) {
        assertEquals(
                List.of(),
                lines.stream()
                        .filter(it ->
                                it.contains("EXCUSED") && Stream.of(apartFrom).noneMatch(it::contains))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLACE_BESIDE_REBOOT", "WIPE_BESIDE_REBOOT"})
    void oneShotModeAloneFormsNoEmptyClusterWhileTheLastMemberReboots(Kind loss) {
        List<String> lines = KeptSchedule.of(1, 3, Version.V3_5, 150_000, Option.ONE_SHOT)
                .at(40_000, loss, 0, 100)
                .assertAlwaysReaches(3, "its etcd leads", loss.name(), "has begun to form cluster");

        assertNoExcuse(lines, "MAJORITY_LOST");
    }

    @Test
    void foundersWithNewRootVolumesFormNoEmptyClusterWhileTheLastMemberReboots() {
        List<String> lines = KeptSchedule.of(1, 3, Version.V3_5, 150_000, Option.ONE_SHOT)
                .at(40_000, Kind.WIPE_BESIDE_REBOOT, 0, 100)
                .at(40_000, Kind.LOSE_DISK, 1, 2)
                .at(40_000, Kind.LOSE_DISK, 2, 2)
                .assertAlwaysReaches(2, "its etcd leads", "LOSE_DISK", "has begun to form cluster");

        assertNoExcuse(lines, "MAJORITY_LOST");
    }

    @ParameterizedTest
    @CsvSource({"3, 1, HOOKS", "3, 1, ONE_SHOT", "5, 2, HOOKS"})
    void aQuorumOfTheFoundersFormsTheAnnouncedCluster(int nodes, int lost, Option option) {
        assertNoExcuse(KeptSchedule.of(1, nodes, Version.V3_5, 60_000, option)
                .at(4_000, Kind.TERMINATE_FOUNDERS, 0, lost)
                .assertAlwaysReaches(
                        2,
                        "EC2 terminates the founders",
                        "its etcd leads",
                        "i-0000000" + (nodes + lost) + " +its etcd serves"));
    }

    @Test
    void aMinorityOfTheFoundersFormsNoCluster() {
        List<String> lines = KeptSchedule.of(1, 3, Version.V3_5, 60_000)
                .at(4_000, Kind.TERMINATE_FOUNDERS, 0, 2)
                .assertAlwaysReaches(
                        2, "EC2 terminates the founders", "has begun to form cluster", "EXCUSED FOUNDERS_GONE");

        assertEquals(
                List.of(),
                lines.stream().filter(it -> it.contains("its etcd leads")).toList());
    }

    @ParameterizedTest
    @EnumSource(LocalReadFault.class)
    void noLocalReadLetsANotedForcedStartHappenAfterAPowerFailure(LocalReadFault fault) {
        List<String> lines = KeptSchedule.of(1, 3, Version.V3_5, 130_000)
                .at(40_000, Kind.FORGET_FORCE_NEW_CLUSTER, 1, 30)
                .at(65_000, Kind.FAIL_LOCAL_READ, 1, fault.amount())
                .at(66_000, Kind.REBOOT_OTHERS, 1, 40)
                .at(66_000, Kind.REBOOT, 1, 1)
                .assertAlwaysReaches(
                        2, "notes the forced start", "FAIL_LOCAL_READ", "removes ETCD_FORCE_NEW_CLUSTER", "converged");

        assertNoExcuse(lines);
    }

    @Test
    void aVolumeWithTheNotesOfItsSnapshotWaitsForTheOthers() {
        assertNoExcuse(KeptSchedule.of(1, 3, Version.V3_5, 120_000)
                .at(40_000, Kind.ROLL_BACK_ONLY_VOLUME, 1, 30)
                .assertAlwaysReaches(3, "is rolled back", "no longer on its volume", "converged"));
    }

    @Test
    void filesThatAreAllPutBackWaitForTheOthers() {
        assertNoExcuse(KeptSchedule.of(1, 3, Version.V3_5, 160_000)
                .at(60_000, Kind.ROLL_BACK_ALL_FILES, 1, 30)
                .assertAlwaysReaches(
                        3, "is rolled back", "the group's tags say that this member had entry", "converged"));
    }

    @Test
    void refusedDataStaysDownWhileTheOthersReboot() {
        List<String> lines = KeptSchedule.of(1, 3, Version.V3_5, 120_000)
                .at(40_000, Kind.RESTORE_BY_HAND, 1, 1)
                .at(60_000, Kind.REBOOT_OTHERS, 1, 30)
                .assertAlwaysReaches(
                        3, "notes the refused start", "REBOOT_OTHERS", "whose members may only be down", "converged");

        assertNoExcuse(lines);
    }

    @Test
    @Tag("slow")
    void allInvariantsHoldWhileLocalReadsFail() {
        assertEquals(Map.of(), new ParallelRun(1, 150, StartGateSimulationTest::withFailingRead).failed);
    }

    @Test
    @Tag("slow")
    void allInvariantsHoldWithOneShotModeAlone() {
        assertEquals(Map.of(), new ParallelRun(1, 150, StartGateSimulationTest::withOneShotModeAlone).failed);
    }

    /** A fault that only a local read reveals, then a failing read, and a power failure. Data that cannot be read is not judged, so it has no fault. */
    static Plan withFailingRead(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        LocalReadFault fault = LocalReadFault.of((int) seed);
        List<Kind> dangers = fault == LocalReadFault.DATA_FAILS || fault == LocalReadFault.DATA_IS_CUT_SHORT
                ? List.of(Kind.FORGET_FORCE_NEW_CLUSTER, Kind.KILL_ETCD, Kind.TERMINATE)
                : List.of(
                        Kind.FORGET_FORCE_NEW_CLUSTER,
                        Kind.RESTORE_BY_HAND,
                        Kind.ROLL_BACK_NEEDED_DISK,
                        Kind.ROLL_BACK_ONLY_VOLUME,
                        Kind.LOSE_DISK,
                        Kind.COPY_DISK);
        int who = random.nextInt(3);
        List<Step> steps = List.of(
                new Step(40_000, dangers.get(random.nextInt(dangers.size())), who, 20 + random.nextInt(20)),
                new Step(random.nextLong(55_000, 65_000), Kind.FAIL_LOCAL_READ, who, fault.amount()),
                new Step(66_000, Kind.REBOOT_OTHERS, who, 1 + random.nextInt(40)),
                new Step(66_000, Kind.REBOOT, who, 1));
        return new Plan(random.nextLong(), 3, Version.V3_5, Set.of(), steps, 120_000);
    }

    /** A random schedule. One in three also loses most members while the last one reboots. */
    static Plan withOneShotModeAlone(long seed) {
        Plan plan = Plan.ofAnyShape(seed, 1, 5);
        Set<Option> options = new HashSet<>(plan.options());
        options.add(Option.ONE_SHOT);
        List<Step> steps = new ArrayList<>(plan.steps());
        if (seed % 3 == 0) {
            steps.add(new Step(40_000, seed % 2 == 0 ? Kind.REPLACE_BESIDE_REBOOT : Kind.WIPE_BESIDE_REBOOT, 0, 80));
        }
        return new Plan(plan.seed(), plan.nodes(), plan.version(), options, steps, Math.max(plan.quietAt(), 125_000));
    }
}
