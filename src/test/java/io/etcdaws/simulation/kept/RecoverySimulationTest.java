package io.etcdaws.simulation.kept;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups with automatic recovery. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class RecoverySimulationTest {
    private static final long LOSS = 50_000;
    private static final String BEGINS = "begins an automatic recovery";
    private static final String IS_BACK = "the cluster is back without an operator";
    private static final String ONE_MEMBER = "members are now \\[[^,]*]";

    @ParameterizedTest
    @CsvSource({"1, LOSE_ALL, the backup", "3, LOSE_MAJORITY, the last member", "7, LOSE_ALL, the backup"})
    void aLostClusterComesBack(int nodes, Kind loss, String source) {
        group(nodes).at(LOSS + 15_000, loss, 0, 2).assertReaches(BEGINS + ".* from " + source, IS_BACK);
    }

    @ParameterizedTest
    @CsvSource({"CRASH_IN_RECOVERY, 20", "REBOOT_IN_RECOVERY, 25", "RELOAD_IN_RECOVERY, 20", "TERMINATE_IN_RECOVERY, 25"
    })
    void anotherAttemptFinishesAnInterruptedRecovery(Kind fault, int step) {
        group(3).at(20_000, fault, 0, step)
                .at(LOSS, Kind.LOSE_MAJORITY, 0, 2)
                .assertReaches(BEGINS, fault + " strikes", IS_BACK);
    }

    @ParameterizedTest
    @CsvSource({"1, IMPAIR_ALL, 500000", "3, IMPAIR_MAJORITY, 800000", "3, IMPAIR_ALL, 1100000"})
    void aClusterComesBackAfterItsHardwareHasFailed(int nodes, Kind failure, long replacedAt) {
        KeptSchedule.of(
                        1,
                        nodes,
                        Version.V3_5,
                        replacedAt,
                        Option.RECOVERY,
                        Option.RECORDING,
                        Option.HOOKS,
                        Option.LONG_MAX_LOSS)
                .at(LOSS + 10_000, failure, 0, 1)
                .assertAlwaysReaches(1, "impaired", "the group replaces", BEGINS, IS_BACK, "converged");
    }

    @Test
    void theDefaultLimitLeavesFailedHardwareToAnOperator() {
        KeptSchedule.of(1, 1, Version.V3_5, 500_000, Option.RECOVERY, Option.RECORDING, Option.HOOKS)
                .at(LOSS + 10_000, Kind.IMPAIR_ALL, 0, 1)
                .assertAlwaysReaches(
                        1, "recovery.max-loss = 4..s would have been enough", "operator +the restore on .* is done");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theDefaultLimitCoversStoppedInstances(int nodes) {
        KeptSchedule.of(1, nodes, Version.V3_5, 380_000, Option.RECOVERY, Option.RECORDING, Option.HOOKS)
                .at(LOSS + 10_000, Kind.STOP_MAJORITY, 0, 1)
                .assertAlwaysReaches(1, "ends: STOPPED", BEGINS, IS_BACK);
    }

    @Test
    void aStopCountsAlthoughTheStoreFailsUntilTheTermination() {
        KeptSchedule.of(1, 1, Version.V3_5, 480_000, Option.RECOVERY, Option.RECORDING, Option.HOOKS)
                .at(LOSS + 9_000, Kind.BUCKET_FAILS, 0, 365)
                .at(LOSS + 10_000, Kind.STOP_MAJORITY, 0, 1)
                .assertAlwaysReaches(1, "ends: STOPPED", BEGINS, "serves the restored data", "converged");
    }

    @Test
    void aLearnerRecoversFromItsOwnDataAfterTheLossOfTheOnlyVoter() {
        KeptSchedule.of(1, 1, Version.V3_5, 140_000, Option.RECOVERY, Option.SNAPSHOTS, Option.HOOKS)
                .at(LOSS, Kind.TERMINATE_BESIDE_LEARNER, 0, 1)
                .assertReaches("a learner serves", BEGINS + ".* from the last member", "converged");
    }

    @Test
    void anOperatorsRestoreGoesFirstIfBothBeginAtOnce() {
        group(3).at(20_000, Kind.RESTORE_IN_RECOVERY, 1, 11)
                .at(LOSS, Kind.LOSE_ALL, 0, 1)
                .assertReaches("the automatic recovery on .* to give way", "operator +the restore on .* is done");
    }

    /** That voter has writes that the backup lacks. */
    @Test
    void aVoterOnAHostOfTheOperatorPreventsARecovery() {
        KeptSchedule.of(
                        -5213112403463032077L,
                        2,
                        Version.V3_5_OLD,
                        160_146,
                        Option.HOOKS,
                        Option.ADDRESSES_REUSED,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RECOVERY)
                .at(32_237, Kind.OPERATOR_HOST, 0, 36)
                .at(66_543, Kind.LOSE_ALL, 4, 27)
                .assertReaches("LOSE_ALL", "the automatic recovery waits, because it cannot read the data of member");
    }

    /** A sign with the node's time would be later than all others, and make any data look recent. */
    @Test
    void aWrongClockDatesNoSignWhileTheStoreFails() {
        KeptSchedule.of(1, 3, Version.V3_5, 200_000, Option.RECOVERY, Option.RECORDING)
                .at(30_000, Kind.BUCKET_FAILS, 0, 125)
                .at(35_000, Kind.CLOCK_JUMP, 0, 37)
                .at(60_000, Kind.FREEZE_ETCD, 0, 91)
                .at(150_000, Kind.LOSE_MAJORITY, 0, 2)
                .assertReaches(
                        "LOSE_MAJORITY", "i-00000001 +reports: the automatic recovery waits, because the best data");
    }

    @Test
    void theStatedSecondsCoverAVoterThatHasServedAloneAfterTheLastSign() {
        KeptSchedule.of(
                        -765378995736726339L,
                        2,
                        Version.V3_4,
                        135_972,
                        Option.JOIN_AS_VOTER,
                        Option.HOOKS,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RECOVERY)
                .at(25_791, Kind.SCALE_TO_ONE, 0, 12)
                .at(42_241, Kind.LOSE_ALL, 1, 9)
                .assertReaches(ONE_MEMBER, "LOSE_ALL", BEGINS, "converged");
    }

    /** To a node that reads the last sign, the terminations of the voters that left look like the loss. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aGroupThatShrinksWhileTheStoreFailsIsNotRecoveredFromOldData(int nodes) {
        KeptSchedule.of(1, nodes, Version.V3_5, 240_000, Option.RECOVERY, Option.RECORDING, Option.HOOKS)
                .at(60_000, Kind.BUCKET_FAILS, 0, 125)
                .at(61_000, Kind.SCALE_TO_ONE, 0, 12)
                .at(180_000, Kind.LOSE_ALL, 0, 1)
                .assertReaches(ONE_MEMBER, "LOSE_ALL", "the automatic recovery waits, because the best data");
    }

    @Test
    void aVoterThatHangsJustAfterTheOtherHasLeftIsNotReplaced() {
        KeptSchedule.of(
                        6955514065657389600L,
                        2,
                        Version.V3_5_OLD,
                        208_368,
                        Option.HOOKS,
                        Option.ADDRESSES_REUSED,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RECOVERY)
                .at(97_713, Kind.SCALE_TO_ONE, 1, 29)
                .at(108_368, Kind.FREEZE_ETCD, 2, 100)
                .assertReaches(ONE_MEMBER, "the automatic recovery waits, because etcd on this node", "converged");
    }

    @Test
    void theFirstWritesAfterARecoveryAreRecorded() {
        KeptSchedule.of(
                        5585375535260638602L,
                        2,
                        Version.V3_5_OLD,
                        191_497,
                        Option.JOIN_AS_VOTER,
                        Option.ADDRESSES_REUSED,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RECOVERY)
                .at(47_674, Kind.SCALE_TO_ONE, 1, 31)
                .at(130_730, Kind.RETIRE, 0, 33)
                .assertReaches(
                        BEGINS, "serves the restored data", "has @changes", "RETIRE", "the restore on .* is done");
    }

    @Test
    void aRecoveredClusterThatLosesItsQuorumBeforeItsTagIsCompleteIsRestoredAsAdvised() {
        KeptSchedule.of(1, 3, Version.V3_4, 200_000, Option.DRAINING, Option.SNAPSHOTS, Option.RECOVERY)
                .at(20_000, Kind.PAUSE_WHEN_RECOVERED, 0, 55)
                .at(LOSS, Kind.LOSE_MAJORITY, 0, 2)
                .at(135_000, Kind.LOSE_MAJORITY, 0, 2)
                .assertReaches(
                        "The restored data is in place",
                        "the program is paused",
                        "LOSE_MAJORITY",
                        "the automatic recovery waits, because it is under way on",
                        "the restore has finished, but its cluster .* has lost its quorum since then",
                        "the lost cluster itself came from an automatic recovery",
                        "restores a snapshot on .*: latest$",
                        "the restore on .* is done");
    }

    private static KeptSchedule group(int nodes) {
        return KeptSchedule.of(1, nodes, Version.V3_5, 110_000, Option.RECOVERY, Option.RECORDING, Option.HOOKS);
    }
}
