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

/** The schedules that are kept for fixed bugs of restores. See "When a seed fails" in docs/maintainers/simulator.md. */
@ExtendWith(QuietLog.class)
@Tag("thorough")
final class RestoreRegressionSimulationTest {
    @Test
    void aHungMajorityThatRecoversJustBeforeTheTagKeepsItsClusterDespiteAnAcceptedLoss() {
        List<String> lines = KeptSchedule.of(1, 3, Version.V3_5, 190_000, Option.SNAPSHOTS)
                .at(45_000, Kind.RECOVER_BEFORE_TAG, 0, 10)
                .at(50_001, Kind.HANG_MAJORITY, 0, 140)
                .assertReaches(
                        "restores a snapshot on .* --accept-data-loss",
                        "the hung members recover before the tag",
                        "has set the tag, which names a restore",
                        "has set the tag, which names no restore",
                        "Its cluster may have accepted writes since then");

        assertEquals(0, count("serves the restored data", lines));
    }

    @Test
    void aWriteThatOnlyTheOtherNodesHaveCancelsARestoreWithAnAcceptedLoss() {
        List<String> lines = KeptSchedule.of(1, 3, Version.V3_5, 190_000, Option.SNAPSHOTS)
                .at(45_000, Kind.RECOVER_BEFORE_TAG, 0, 10)
                .at(49_000, Kind.ISOLATE, 0, 140)
                .at(50_001, Kind.HANG_MAJORITY, 0, 140)
                // The others lose their quorum again, so that only their data shows the writes.
                .at(131_000, Kind.ISOLATE, 1, 40)
                .assertReaches(
                        "restores a snapshot on .* --accept-data-loss",
                        "the hung members recover before the tag",
                        "has set the tag, which names a restore",
                        "cancelled, because i-0000000[23] has newer data than the plan showed");

        assertEquals(0, count("EXCUSED WRITE_DURING_RESTORE", lines));
    }

    @Test
    void aRestoreKeepsALateWriteIfItsOwnEtcdHungDuringThePlan() {
        KeptSchedule.of(1, 3, Version.V3_5, 190_000, Option.SNAPSHOTS)
                .at(45_000, Kind.RECOVER_BEFORE_TAG, 0, 10)
                .at(50_000, Kind.FREEZE_ETCD, 0, 140)
                .at(50_001, Kind.HANG_MAJORITY, 0, 140)
                .assertReaches(
                        "restores a snapshot on .* --accept-data-loss",
                        "Data to restore: this node's own data",
                        "the hung members recover before the tag",
                        "has set the tag, which names a restore",
                        "Its cluster may have accepted writes since then");
    }

    @Test
    void aRestoreOfOwnDataKeepsAWriteFromJustBeforeItStopsEtcd() {
        KeptSchedule.of(1, 3, Version.V3_5, 190_000, Option.RECORDING)
                .at(45_000, Kind.RECOVER_BEFORE_TAG, 0, 10)
                .at(50_000, Kind.HANG_MAJORITY, 0, 140)
                .assertReaches(
                        "Data to restore: this node's own data",
                        "The new cluster gets the id",
                        "i-00000001 has newer data than the plan showed. Its cluster may have accepted writes since then");
    }

    @Test
    void aRestoreRefusesIfItsMemberCatchesUpJustBeforeTheTag() {
        KeptSchedule.of(1, 3, Version.V3_5, 90_000, Option.RECORDING)
                .at(27_500, Kind.ISOLATE, 2, 20)
                .at(41_600, Kind.RESTORE, 2, 17)
                .assertReaches("has later changes than the plan showed");
    }

    @Test
    void theAdviceAfterARefusedTagDoesNotGoBackInAClusterThatServesByThen() {
        KeptSchedule.of(1157937544459567401L, 1, Version.V3_5, 65_000, Option.WARM_POOL, Option.SNAPSHOTS)
                .at(45_000, Kind.TAG_REFUSED, 0, 6)
                .at(45_000, Kind.KILL_ETCD, 0, 1)
                .at(45_001, Kind.RESTORE, 0, 25)
                .assertReaches(
                        "restores a snapshot on .*: latest --replace",
                        "finish the restore: etcd-aws snapshot restore latest$",
                        "serves with quorum.* nothing needs to be restored");
    }

    @Test
    void aRestoreOnFailedHardwareCanBeRepeatedAfterTheAdvisedTermination() {
        KeptSchedule.of(
                        3630361234410601147L,
                        2,
                        Version.V3_5,
                        1_119_284,
                        Option.HOOKS,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RECOVERY,
                        Option.LONG_MAX_LOSS,
                        Option.EC2_OMITS_TIMES)
                .at(54_030, Kind.FREEZE_ETCD, 0, 100)
                .at(87_145, Kind.RESTORE, 1, 22)
                .at(149_284, Kind.IMPAIR_ALL, 0, 35)
                .assertReaches("If that instance is lost, terminate it first", "serves the restored data");
    }

    @Test
    void theStateBeforeARestoreIsTheLatestIfTheRestoringNodeIsGone() {
        KeptSchedule.of(
                        4480264909582431646L,
                        2,
                        Version.V3_4,
                        65_000,
                        Option.ADDRESSES_REUSED,
                        Option.DRAINING,
                        Option.SNAPSHOTS)
                .at(21_256, Kind.RESTORE, 1, 15)
                .at(30_306, Kind.DETACH, 1, 39)
                .at(59_934, Kind.REFRESH, 1, 9)
                .assertReaches(
                        "Saved a snapshot of the old cluster",
                        "The new cluster gets the id",
                        "DETACH i-00000002",
                        "i-00000002 +ends: SHUTTING_DOWN",
                        "Data to restore: .*T00002[0-9]Z");
    }

    @Test
    void restoredDataThatIsDamagedBeforeItFirstServesIsRestoredAgain() {
        KeptSchedule.of(
                        3963534421446215545L,
                        3,
                        Version.V3_5_OLD,
                        120_000,
                        Option.HOOKS,
                        Option.DRAINING,
                        Option.WARM_POOL,
                        Option.RECORDING)
                .at(2_869, Kind.SPOIL_DURING_REPLACEMENT, 2, 8)
                .at(37_416, Kind.SPOIL_DURING_REPLACEMENT, 1, 20)
                .at(52_177, Kind.RESTORE, 1, 1)
                .assertReaches(
                        "The restored data is in place",
                        "damages the data on i-00000003",
                        "etcd does not serve the restored data",
                        "Data to restore",
                        "serves the restored data");
    }

    @Test
    void aNodeKeepsWaitingForItsNewRootVolumeDuringALongRestore() {
        KeptSchedule.of(1, 3, Version.V3_5, 170_000, Option.HOOKS, Option.SNAPSHOTS)
                .at(45_000, Kind.CRASH, 0, 120)
                .at(45_001, Kind.FREEZE_ETCD, 0, 120)
                .at(46_000, Kind.REPLACE_ROOT_VOLUMES, 0, 2)
                .at(50_000, Kind.RESTORE, 1, 1)
                .assertReaches(
                        "Waiting for these nodes .*i-00000003 at \\S+ .ReplacingRootVolume:Wait",
                        "serves the restored data",
                        "saw .*i-00000003 ReplacingRootVolume:Wait");
    }

    @Test
    void aSurvivorWithADnsNameThatWaitsForAQuorumIsInTheGroup() {
        List<String> lines = KeptSchedule.of(
                        1452307471756118830L,
                        2,
                        Version.V3_5_OLD,
                        20_000,
                        Option.ADDRESSES_REUSED,
                        Option.EC2_FORGETS,
                        Option.DNS_NAMES,
                        Option.WEIGHTS,
                        Option.RECORDING)
                .at(10_008, Kind.KILL_ETCD, 0, 27)
                .at(12_285, Kind.RETIRE, 1, 14)
                .assertReaches(
                        "restores a snapshot on i-00000001",
                        "Data to restore: this node's own data",
                        "serves the restored data");

        assertEquals(0, count("old members that are not in the group", lines));
    }

    @Test
    void mostMembersWithDnsNamesThatWaitForAQuorumAreInTheGroup() {
        List<String> lines = KeptSchedule.of(
                        8579039120447492701L,
                        4,
                        Version.V3_5,
                        65_000,
                        Option.ADDRESSES_REUSED,
                        Option.DNS_NAMES,
                        Option.SNAPSHOTS)
                .at(4_413, Kind.COPY_DISK, 3, 27)
                .at(18_313, Kind.POWER_CUT, 0, 11)
                .at(22_205, Kind.LOSE_DISK, 2, 26)
                .assertReaches(
                        "POWER_CUT",
                        "restores a snapshot on i-00000002",
                        "Data to restore: this node's own data",
                        "serves the restored data");

        assertEquals(0, count("old members that are not in the group", lines));
    }

    @Test
    void aReplayBeginsWithAnEarlierSnapshotOfTheSameRevision() {
        KeptSchedule.of(
                        -556183751373583673L,
                        6,
                        Version.V3_4,
                        120_000,
                        Option.HOOKS,
                        Option.ADDRESSES_REUSED,
                        Option.WARM_POOL,
                        Option.RECORDING)
                .at(24_555, Kind.DAMAGE, 5, 31)
                .at(52_453, Kind.STORE_CLOCK_JUMP, 0, 4)
                .at(60_315, Kind.LOSE_FILE, 3, 3)
                .at(69_918, Kind.LOSE_ALL, 4, 40)
                .at(89_011, Kind.LOSE_FILE, 2, 28)
                .assertReaches(
                        "has another snapshot of that revision",
                        "Beginning with an earlier snapshot",
                        "serves the restored data");
    }

    @Test
    void theSnapshotBeforeADamagedOneIsAdvisedIfItsChangesLeadFurtherThanTheDisk() {
        KeptSchedule.of(1, 3, Version.V3_5, 130_000, Option.HOOKS, Option.RECORDING)
                .at(62_000, Kind.ISOLATE, 0, 60)
                .at(62_001, Kind.CRASH, 0, 68)
                .at(97_000, Kind.LOSE_FILE, 0, 14)
                .at(98_000, Kind.LOSE_NEWEST_SNAPSHOT, 0, 1)
                .at(99_000, Kind.LOSE_MAJORITY, 0, 2)
                .at(125_000, Kind.RESTORE, 0, 2)
                .assertReaches(
                        "restores a snapshot on i-00000001",
                        "(is damaged:|is missing).* restore \\S+ and the changes after it");
    }

    @Test
    void aDiskWithOlderDataIsAdvisedIfTheOnlySnapshotIsDamaged() {
        KeptSchedule.of(
                        4488139476452314281L,
                        4,
                        Version.V3_4,
                        120_000,
                        Option.WARM_POOL,
                        Option.WEIGHTS,
                        Option.RECORDING)
                .at(21_297, Kind.ROLL_BACK_DISK, 1, 28)
                .at(21_881, Kind.OPERATOR_ADDS, 1, 24)
                .at(23_310, Kind.STANDBY, 0, 30)
                .at(41_659, Kind.SPOIL_DURING_REPLACEMENT, 2, 2)
                .at(54_216, Kind.KILL_ETCD, 0, 18)
                .at(74_759, Kind.LOSE_FILE, 0, 13)
                .at(114_500, Kind.KILL_ETCD, 0, 18)
                .at(115_000, Kind.RESTORE, 1, 0)
                .assertReaches("restores a snapshot on", "(is damaged:|is missing).* restore this node's own data");
    }

    @Test
    void theWholeReplayIsAdvisedIfTheRecordedHashIsFromAMemberWithAWrongValue() {
        KeptSchedule.of(
                        -7517978115254422790L,
                        3,
                        Version.V3_4,
                        120_000,
                        Option.HOOKS,
                        Option.EC2_FORGETS,
                        Option.RECORDING)
                .at(12_361, Kind.AWS_FAILS, 0, 2)
                .at(21_752, Kind.CORRUPT_ALARM, 2, 2)
                .at(46_903, Kind.LOSE_ALL, 0, 33)
                .assertReaches(
                        "restore +after the replay, the keys differ from the recorded hash.* and the changes after it",
                        "serves the restored data");
    }

    @Test
    void theAdviceRestoresTheOnlySnapshotAlthoughItIsSuspect() {
        KeptSchedule.of(
                        4835253767791477878L,
                        3,
                        Version.V3_4,
                        40_000,
                        Option.HOOKS,
                        Option.EC2_FORGETS,
                        Option.RECORDING)
                .at(16_000, Kind.DIVERGE, 0, 8)
                .at(24_000, Kind.LOSE_ALL, 0, 33)
                .assertReaches(
                        "is suspect, .* To fix: restore", "This snapshot is suspect", "serves the restored data");
    }

    @Test
    void aSnapshotOfTheReplacedClusterFromTheFutureDoesNotHideTheNextCluster() {
        KeptSchedule.of(
                        -3383417745570463487L,
                        3,
                        Version.V3_4,
                        120_000,
                        Option.DRAINING,
                        Option.WEIGHTS,
                        Option.RECORDING)
                .at(14_355, Kind.RETIRE, 2, 26)
                .at(25_192, Kind.RESTORE, 1, 3)
                .at(25_924, Kind.STORE_CLOCK_JUMP, 2, 6)
                .assertReaches(
                        "STORE_CLOCK_JUMP",
                        "Saved a snapshot of the new cluster: .*2026-01-07T",
                        "serves the restored data",
                        "restore --at 2026-01-01T\\S+ .*: no later change is recorded.* [(]snapshot ");
    }

    /** The pause is there because only a plan with a pause or a recording gives the nodes the right time. */
    @Test
    void aSnapshotWithAWriteFromJustAfterATimeIsNotRestoredForIt() {
        KeptSchedule.of(1, 1, Version.V3_5, 220_000, Option.SNAPSHOTS)
                .at(5_000, Kind.STORE_CLOCK_JUMP, 0, 1)
                .at(25_000, Kind.PAUSE_GROUP, 0, 2)
                .at(200_000, Kind.ASK_JUST_BEFORE_SNAPSHOT, 0, 1)
                .assertReaches(
                        "STORE_CLOCK_JUMP", "a snapshot has a write from just after", "restore --at .* gives revision");
    }

    @Test
    void aCopyIsStillRefusedAfterACancelledRestoreHasPutItBack() {
        KeptSchedule.of(
                        -7420685453287608358L,
                        3,
                        Version.V3_4,
                        120_000,
                        Option.HOOKS,
                        Option.DRAINING,
                        Option.SNAPSHOTS,
                        Option.RECORDING)
                .at(18_932, Kind.COPY_DISK, 1, 40)
                .at(32_378, Kind.HANG_MAJORITY, 1, 40)
                .assertReaches(
                        "is kept in",
                        "this restore was cancelled",
                        "the program ends: the data on this node was copied");
    }

    @Test
    void survivorsWithWrongDataDoNotAdviseEachOthersDataAfterAReboot() {
        KeptSchedule.of(
                        2776357621744233428L,
                        4,
                        Version.V3_4,
                        120_000,
                        Option.HOOKS,
                        Option.DRAINING,
                        Option.SNAPSHOTS,
                        Option.RECORDING)
                .at(32_255, Kind.DIVERGE_AND_DAMAGE, 3, 1)
                .at(39_696, Kind.SHUT_DOWN, 3, 3)
                .at(46_543, Kind.SCALE_TO_ONE, 3, 22)
                .at(60_044, Kind.LOSE_MAJORITY, 0, 19)
                .assertReaches(
                        "has @differs/",
                        "has @differs/",
                        "has @differs/",
                        "LOSE_MAJORITY",
                        "own data .* is suspect.*latest --revision",
                        "the restore on .* is done");
    }

    @Test
    void aNodeThatHasConfirmedARestoreFormsNoClusterFromAnOldAnswerWithoutTheTag() {
        KeptSchedule.of(
                        -2511886385937295L,
                        3,
                        Version.V3_5_OLD,
                        120_000,
                        Option.HOOKS,
                        Option.WARM_POOL,
                        Option.SNAPSHOTS,
                        Option.RECORDING)
                .at(2_297, Kind.AWS_LAGS, 1, 21)
                .at(3_336, Kind.RESTORE, 1, 39)
                .assertReaches(
                        "i-00000001 +saw .* fenced i-00000001",
                        "i-00000001 +saw .* decided to wait for AWS to show the group's tag again",
                        "serves the restored data");
    }

    @Test
    void theAdviceTakesTheBackupIfTheNodesVolumeIsRolledBackBeforeItRuns() {
        KeptSchedule.of(
                        -3447950150991294699L,
                        3,
                        Version.V3_4,
                        120_000,
                        Option.HOOKS,
                        Option.EC2_FORGETS,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RARE_SNAPSHOTS)
                .at(32_070, Kind.LOG_WRITE_HANGS, 0, 5)
                .at(44_714, Kind.ROLL_BACK_DISK, 0, 13)
                .at(51_780, Kind.HANG_MAJORITY, 0, 12)
                .at(55_287, Kind.TERMINATE, 2, 38)
                .assertReaches(
                        "At present, that is this node's own data",
                        "the disk of i-00000001 .* is rolled back",
                        "Data to restore: .* and the changes after it",
                        "serves the restored data");
    }

    @Test
    @Tag("slow")
    void aRepeatedCommandDoesNotGoBackAgainAfterItsClusterHasLostTheQuorum() {
        KeptSchedule.of(22, 3, Version.V3_5, 110_000, Option.RECORDING)
                .at(40_000, Kind.RESTORE, 0, 1)
                .at(68_000, Kind.TAG_REFUSED, 0, 40)
                .at(100_000, Kind.LOSE_MAJORITY, 0, 2)
                .at(101_000, Kind.RESTORE, 0, 1)
                .assertReaches(
                        "The restored data is in place",
                        "the restore on i-00000001 .* fails",
                        "LOSE_MAJORITY",
                        "restores a snapshot on i-00000001 .*Z --replace",
                        "the restore has finished, but its cluster .* has lost its quorum",
                        "restores a snapshot on .*: latest$",
                        "serves the restored data");
    }

    @Test
    void aMemberOnItsWayToTheWarmPoolDoesNotCancelARestoreThatNoLongerWaits() {
        KeptSchedule.of(
                        5904543428255223358L,
                        1,
                        Version.V3_4,
                        246585,
                        Option.HOOKS,
                        Option.ADDRESSES_REUSED,
                        Option.DRAINING,
                        Option.WARM_POOL,
                        Option.RECOVERY)
                .at(86823, Kind.SHUT_DOWN, 1, 7)
                .at(111540, Kind.RESTORE, 2, 12)
                .assertReaches(
                        "The restored data is in place",
                        "i-00000001 Warmed:Pending.*serves cluster.*decided to stop the etcd.*restore-snapshot",
                        "i-00000002  its etcd serves",
                        "serves the restored data");
    }

    @Test
    void theEmptyDatabaseOfAJoiningMemberIsNotTheLatestData() {
        KeptSchedule.of(
                        -6175242659459004142L,
                        2,
                        Version.V3_5,
                        201185,
                        Option.JOIN_AS_VOTER,
                        Option.ADDRESSES_REUSED,
                        Option.WEIGHTS,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RECOVERY)
                .at(79704, Kind.CRASH, 1, 33)
                .at(108704, Kind.STOP_MAJORITY, 1, 26)
                .at(115457, Kind.RESTORE, 0, 30)
                .at(151185, Kind.LOSE_MAJORITY, 1, 25)
                .assertReaches(
                        "The restored data is in place",
                        "LOSE_MAJORITY",
                        "restore, put in place gives revision 24",
                        "serves the restored data");
    }
}
