package io.etcdaws.simulation.kept;

import static io.etcdaws.simulation.kept.KeptSchedule.count;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Schedules in which a cluster that serves could stay without a backup. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class BackupSimulationTest {
    /** With frequent snapshots, only rare timings miss the next one. */
    @ParameterizedTest
    @EnumSource(names = {"SNAPSHOTS", "RARE_SNAPSHOTS"})
    void theFirstSnapshotDoesNotWaitForARoundAfterTheStoreHasRefusedIt(Option snapshots) {
        KeptSchedule.of(
                        -1334051616793040582L,
                        4,
                        Version.V3_5,
                        120_000,
                        Option.HOOKS,
                        Option.EC2_FORGETS,
                        snapshots,
                        Option.WEIGHTS,
                        Option.RECORDING)
                .at(7_229, Kind.SCALE_TO_ONE, 3, 21)
                .at(31_543, Kind.STORE_REFUSES, 3, 18)
                .at(78_732, Kind.ROLL_BACK_NEEDED_DISK, 3, 9)
                .assertReaches(
                        "there is no snapshot yet: the store refuses",
                        "has .*json",
                        "is rolled back",
                        "The restored data is in place");
    }

    @Test
    void aLossSoonAfterALateFirstSnapshotCostsOnlySeconds() {
        KeptSchedule.of(
                        7557750856803588460L,
                        4,
                        Version.V3_5_OLD,
                        120_000,
                        Option.HOOKS,
                        Option.WEIGHTS,
                        Option.RECORDING,
                        Option.RARE_SNAPSHOTS)
                .at(9_178, Kind.BUCKET_FAILS, 2, 25)
                .at(26_161, Kind.PAUSE_MACHINE, 3, 8)
                .at(61_291, Kind.LOSE_ALL, 3, 26)
                .assertReaches("there is no snapshot yet", "has @changes", "LOSE_ALL", "The restored data is in place");
    }

    @Test
    void aRestoredClusterGetsTheSnapshotThatItsRestoreCouldNotSave() {
        withDefaultIntervals()
                .at(60_000, Kind.RESTORE, 0, 1)
                .at(64_000, Kind.BUCKET_FAILS, 0, 30)
                .assertReaches("No first snapshot was saved", "has .*json", "has @changes");
    }

    @Test
    void periodicModeThatHasStartedWithoutAwsSoonRecordsWhenAwsIsBack() {
        withDefaultIntervals()
                .at(40_000, Kind.AWS_FAILS, 0, 240)
                .at(41_000, Kind.CRASH, 0, 1)
                .assertAlwaysReaches(3, "CRASH", "saw nothing", "has @changes");
    }

    private static KeptSchedule withDefaultIntervals() {
        return KeptSchedule.of(1, 1, Version.V3_5, 300_000, Option.RECORDING, Option.RARE_SNAPSHOTS);
    }

    @Test
    void aSnapshotWhoseDataFileVanishesIsSavedAgain() {
        KeptSchedule.of(
                        1530320604838796113L,
                        3,
                        Version.V3_5_OLD,
                        120_000,
                        Option.HOOKS,
                        Option.ADDRESSES_REUSED,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RARE_SNAPSHOTS)
                .at(3_544, Kind.FULL_DATABASE, 1, 36)
                .at(30_177, Kind.CRASH_AT_STORE, 1, 36)
                .at(42_784, Kind.INTERRUPT_AND_RETIRE, 2, 5)
                .at(84_948, Kind.LOSE_FILE, 1, 36)
                .assertReaches("loses .*db.gz", "has .*db.gz");
    }

    @Test
    void theTaggedClusterIsBackedUpBesideASecondOneThatCannotBeStopped() {
        assertOnlyOneClusterIsBackedUp(
                KeptSchedule.of(1, 3, Version.V3_5, 120_000, Option.RECORDING, Option.DATA_DIRECTORY_UNKNOWN)
                        .at(40_000, Kind.LOSE_DISK, 2, 1)
                        .at(40_001, Kind.STRAY_ETCD, 2, 1),
                "tagged the group");
    }

    @Test
    void theClusterOnMostInstancesIsBackedUpIfASecondOneServesBeforeTheGroupIsTagged() {
        List<String> lines = assertOnlyOneClusterIsBackedUp(
                KeptSchedule.of(
                                6715669012841167167L,
                                3,
                                Version.V3_5_OLD,
                                120_000,
                                Option.HOOKS,
                                Option.EC2_FORGETS,
                                Option.RECORDING)
                        .at(4_048, Kind.LOSE_DISK, 2, 9)
                        .at(11_000, Kind.TAG_REFUSED, 0, 12)
                        .at(19_000, Kind.STRAY_ETCD, 2, 37),
                "its etcd serves");

        assertEquals(
                0,
                count(
                        "tagged the group",
                        lines.stream()
                                .dropWhile(it -> !it.contains("its etcd leads"))
                                .takeWhile(it -> !it.contains("all faults stop"))
                                .toList()));
    }

    private static List<String> assertOnlyOneClusterIsBackedUp(KeptSchedule schedule, String before) {
        List<String> lines = schedule.assertReaches(
                before,
                "STRAY_ETCD",
                "i-00000002 +saw .* decided to stop and ask for an operator .several-clusters",
                "has etcd/3303ad6d7e8abb/.*json",
                "has @changes/etcd/3303ad6d7e8abb/",
                "all faults stop");
        assertEquals(0, count("store +has (?!.*3303ad6d7e8abb)(@changes/)?etcd/", lines));
        return lines;
    }
}
