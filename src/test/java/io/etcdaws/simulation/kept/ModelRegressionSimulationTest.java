package io.etcdaws.simulation.kept;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The schedules that are kept for mistakes of the simulator's own models and checker, and for its rare excuses. */
@Tag("slow")
@ExtendWith(QuietLog.class)
final class ModelRegressionSimulationTest {
    @Test
    void aCopyOfACandidateDoesNotCastItsVote() {
        KeptSchedule.of(
                        2918038085903814456L,
                        3,
                        Version.V3_5_OLD,
                        65_000,
                        Option.DATA_DIRECTORY_UNKNOWN,
                        Option.RECORDING)
                .at(15_968, Kind.COPY_DISK, 0, 21)
                // A foreign peers file would keep the copy down.
                .at(15_969, Kind.REMOVE_PEERS_FILE, 0, 1)
                .at(26_042, Kind.STOP, 2, 17)
                .assertReaches("COPY_DISK", "a copy of the new leader runs");
    }

    @Test
    void aTerminatingInstanceCannotBeDetachedDuringAShutdown() {
        KeptSchedule.of(-3295453972111570675L, 4, Version.V3_5_OLD, 120_000, Option.HOOKS, Option.RECORDING)
                .at(35_049, Kind.SHUT_DOWN, 0, 24)
                .at(46_535, Kind.INTERRUPT_AND_RETIRE, 0, 9)
                .at(49_530, Kind.DETACH, 1, 3)
                .assertReaches("SHUT_DOWN", "AWS refuses to detach");
    }

    @Test
    void aPausedRecorderThatSavesOnceAndLeavesIsATakeover() {
        KeptSchedule.of(
                        5519719451543645758L,
                        4,
                        Version.V3_5_OLD,
                        120_000,
                        Option.HOOKS,
                        Option.EC2_FORGETS,
                        Option.DRAINING,
                        Option.WEIGHTS,
                        Option.RECORDING)
                .at(3_213, Kind.TERMINATE, 0, 2)
                .at(13_925, Kind.DAMAGE, 0, 38)
                .at(23_373, Kind.INTERRUPT_AND_RETIRE, 1, 33)
                .at(31_060, Kind.BREAK_SETUP, 3, 29)
                .at(40_538, Kind.PAUSE, 2, 27)
                .at(46_473, Kind.SCALE_TO_ONE, 3, 2)
                .at(78_557, Kind.LOSE_ALL, 3, 38)
                .at(80_341, Kind.STORE_CLOCK_JUMP, 0, 39)
                .assertReaches(
                        "i-00000004 +the program goes on",
                        "has @changes",
                        "i-00000004 +ends: SHUTTING_DOWN",
                        "LOSE_ALL",
                        "serves the restored data");
    }

    @Test
    void aClusterThatReturnsFromTheWarmPoolGetsTimeToRebuildADamagedMember() {
        KeptSchedule.of(5970770803483939721L, 5, Version.V3_5_OLD, 65_000, Option.HOOKS, Option.WARM_POOL)
                .at(42_267, Kind.SPOIL_DURING_REPLACEMENT, 1, 8)
                .at(53_071, Kind.SHUT_DOWN, 1, 36)
                .assertReaches(
                        "damages the data on i-00000002",
                        "i-00000002 +ends: STOPPED",
                        "restores a snapshot",
                        "its etcd leads",
                        "i-00000002 +sets the old data aside");
    }

    @Test
    void aFounderThatCopiesAWrongLeaderOutvotesNoNodeThatHasNeverCompared() {
        KeptSchedule.of(
                        -3803502928960968911L,
                        3,
                        Version.V3_5,
                        120_000,
                        Option.STARTS_WITHOUT_DECISION,
                        Option.SNAPSHOTS)
                .at(1_382, Kind.TWIN, 0, 19)
                .at(11_810, Kind.CORRUPT_ALARM, 0, 16)
                .assertReaches("may have copied wrong data");
    }

    @Test
    void anInterruptionDuringTheReplacementOfARootVolumeIsExcused() {
        KeptSchedule.of(99, 3, Version.V3_4, 65_000, Option.HOOKS)
                .at(8_511, Kind.GIVE_UP, 2, 22)
                .at(22_683, Kind.GIVE_UP, 1, 13)
                .at(27_341, Kind.REPLACE_ROOT_VOLUMES, 1, 31)
                .at(37_070, Kind.INTERRUPT, 2, 24)
                .at(39_350, Kind.SCALE_OUT, 2, 22)
                .assertReaches("EXCUSED INTERRUPTED_AT_ROOT_VOLUME");
    }

    /**
     * A member starts late, and must look up a detached one. AWS begins to fail between its scan and its look-up, which is 0.2 s before it
     * would write its peers file. The end of the last step also ends the failures.
     */
    @Test
    void aChangeOfMembersDuringALookUpIsExcused() {
        KeptSchedule.of(107, 5, Version.V3_5, 70_000)
                .at(5_000, Kind.FULL_DISK, 1, 40)
                .at(25_000, Kind.DETACH, 2, 1)
                .at(47_700, Kind.AWS_FAILS, 0, 80)
                .at(47_900, Kind.OPERATOR_REMOVES, 2, 1)
                .at(51_300, Kind.AWS_LAGS, 0, 1)
                .assertReaches("EXCUSED CHANGE_DURING_LOOK_UP");
    }

    @Test
    void aDetachedVoterWithANewAddressIsExcused() {
        KeptSchedule.of(-1333833967481492120L, 4, Version.V3_4, 120_000, Option.HOOKS, Option.RECORDING)
                .at(28_562, Kind.READDRESS, 3, 16)
                .at(34_752, Kind.AWS_FAILS, 2, 33)
                .at(35_074, Kind.LOSE_FILE, 0, 25)
                .at(36_363, Kind.DETACH, 3, 4)
                .at(37_581, Kind.CORRUPT_ALARM, 3, 5)
                .at(58_329, Kind.TERMINATE, 3, 38)
                .at(63_313, Kind.RELOAD, 2, 34)
                .at(84_056, Kind.STORE_CLOCK_JUMP, 1, 3)
                .assertReaches("EXCUSED OUTSIDE_THE_GROUP");
    }

    @Test
    void aLastSnapshotThatTheStoreLosesIsExcused() {
        KeptSchedule.of(-3918552447420960610L, 3, Version.V3_5, 120_000, Option.HOOKS, Option.RECORDING)
                .at(15_537, Kind.STORE_REFUSES, 1, 5)
                .at(23_311, Kind.AWS_FAILS, 2, 16)
                .at(33_886, Kind.SLOW_DISK, 1, 27)
                .at(34_659, Kind.SHUT_DOWN, 2, 27)
                .at(36_163, Kind.TERMINATE, 0, 15)
                .at(37_591, Kind.INTERRUPT, 0, 28)
                .at(49_312, Kind.LOSE_NEWEST_SNAPSHOT, 1, 34)
                .at(69_500, Kind.COMPACT, 0, 35)
                .assertReaches("EXCUSED LAST_SNAPSHOT_DELETED");
    }

    @Test
    void aWriteOfHungNodesWhoseUnreadDataIsReplacedIsExcused() {
        KeptSchedule.of(
                        -8228960346453358293L,
                        5,
                        Version.V3_5,
                        120_000,
                        Option.HOOKS,
                        Option.ADDRESSES_REUSED,
                        Option.WARM_POOL,
                        Option.RECORDING)
                .at(13_652, Kind.LOSE_DISK, 2, 11)
                .at(21_131, Kind.PAUSE_IN_CHANGE, 3, 16)
                .at(28_836, Kind.SPOIL_DURING_REPLACEMENT, 1, 20)
                .at(36_246, Kind.WRONG_CLOCKS, 0, 21)
                .at(38_294, Kind.HANG_MAJORITY, 2, 24)
                .at(42_129, Kind.PAUSE_MACHINE, 4, 38)
                .at(47_898, Kind.RESTORE, 3, 17)
                .assertReaches("EXCUSED WRITE_DURING_RESTORE");
    }

    @Test
    void dataThatIsSetAsideForAnOutdatedTagIsExcused() {
        KeptSchedule.of(-4335718622313104935L, 4, Version.V3_4, 120_000, Option.HOOKS, Option.RECORDING)
                .at(13_564, Kind.RESTORE, 2, 25)
                .at(15_990, Kind.STORE_CLOCK_JUMP, 0, 15)
                .at(17_858, Kind.ROLL_BACK_DISK, 3, 12)
                .at(18_784, Kind.AWS_LAGS, 3, 40)
                .at(48_588, Kind.COPY_DISK, 2, 3)
                .at(57_579, Kind.LOSE_ALL, 0, 23)
                .assertReaches("EXCUSED WRONG_AWS_ANSWER");
    }

    @Test
    void aStartThatWasDecidedJustBeforeTheTagOfARestoreIsExcused() {
        KeptSchedule.of(1, 3, Version.V3_5, 70_000, Option.HOOKS, Option.RECORDING)
                .at(36_000, Kind.RESTORE, 0, 2)
                .at(40_000, Kind.BREAK_SETUP, 1, 30)
                .at(40_000, Kind.START_BEFORE_TAG, 0, 10)
                .at(46_000, Kind.RESTORE, 0, 1)
                .assertReaches(
                        "the restore on .* fails",
                        "Telling all nodes to stop etcd",
                        "i-00000002 +the program ends: .* is up to date",
                        "EXCUSED RECENT_CHANGE",
                        "i-00000002 +etcd does not start",
                        "has set the tag, which names a restore",
                        "i-00000002 +sets the old data aside");
    }

    @Test
    void valuesCountAsProvenWrongAlthoughAPausePreventsTheRebuild() {
        KeptSchedule.of(1, 3, Version.V3_5, 400_000, Option.SNAPSHOTS)
                .at(70_000, Kind.PAUSE_GROUP, 0, 80)
                .at(75_000, Kind.FREEZE_ETCD, 2, 45)
                .at(76_000, Kind.DIVERGE, 0, 1)
                .assertReaches(
                        "has wrong values",
                        "had the time to prove its values wrong",
                        "must be marked as suspect, and is");
    }

    @Test
    void theNewClusterFormsAfterTheOperatorHasStoppedAReturnedMemberOfTheOldOne() {
        KeptSchedule.of(
                        8097310051693914845L,
                        3,
                        Version.V3_4,
                        120_000,
                        Option.HOOKS,
                        Option.EC2_FORGETS,
                        Option.SNAPSHOTS,
                        Option.RECORDING)
                .at(24_863, Kind.DETACH_AND_ATTACH, 1, 9)
                .at(44_508, Kind.GIVE_UP, 2, 19)
                .assertReaches("returns to service", "stops etcd on i-00000002", "converged$");
    }

    @Test
    void aShortHangOfTheStoreDoesNotEndALongOne() {
        KeptSchedule.of(
                        8505512175103749164L,
                        1,
                        Version.V3_4,
                        120000,
                        Option.ADDRESSES_REUSED,
                        Option.DATA_DIRECTORY_UNKNOWN,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RARE_SNAPSHOTS)
                .at(28965, Kind.STORE_HANGS, 0, 26)
                .at(34254, Kind.STORE_HANGS, 0, 6)
                .assertReaches("STORE_HANGS", "STORE_HANGS", "has @changes/");
    }
}
