package io.etcdaws.simulation.kept;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The schedules that are kept for fixed bugs of membership and shutdowns. See "When a seed fails" in docs/maintainers/simulator.md. */
@ExtendWith(QuietLog.class)
@Tag("thorough")
final class MembershipRegressionSimulationTest {
    @Test
    void aNodeRemembersAfterAReloadThatItHasSeenACluster() {
        KeptSchedule.of(1, 2, Version.V3_5, 80_000)
                .at(20_000, Kind.TAG_REFUSED, 0, 150)
                .at(25_000, Kind.REMOVE_TAG, 0, 1)
                .at(30_000, Kind.LOSE_DISK, 1, 1)
                .at(50_000, Kind.TERMINATE, 0, 1)
                .at(50_001, Kind.SCALE_IN, 0, 1)
                .at(52_000, Kind.RELOAD, 0, 1)
                .assertReaches("RELOAD", "i-00000002 +saw .* decided to wait for a member of cluster");
    }

    @Test
    void aFounderThatLostItsDataDoesNotElectAMemberThatMissedItsStart() {
        KeptSchedule.of(916231858166585487L, 3, Version.V3_5, 120_000, Option.HOOKS, Option.RECORDING)
                .at(11_666, Kind.PAUSE, 2, 11)
                .at(18_282, Kind.STOP, 0, 30)
                .at(35_575, Kind.GIVE_UP, 0, 24)
                .assertReaches(
                        "its etcd leads",
                        "i-00000001 +ends: STOPPED",
                        "i-00000003 +its etcd serves",
                        "GIVE_UP",
                        "i-00000001 +etcd starts as",
                        "i-00000003 +saw .* decided to wait for the cluster to regain quorum");
    }

    @Test
    void aNewMemberDoesNotAskAMemberOfTheReplacedCluster() {
        KeptSchedule.of(5480132761104921221L, 5, Version.V3_5_OLD, 65_000, Option.JOIN_AS_VOTER, Option.DNS_NAMES)
                .at(1_307, Kind.SHUT_DOWN, 2, 30)
                .assertReaches("etcd would ask .* for the members, but the etcd there belongs to another cluster");
    }

    @Test
    void theOnlyNodeKeepsItsDataIfItIsTerminatedWithAFullDisk() {
        KeptSchedule.of(1, 1, Version.V3_5, 180_000, Option.HOOKS)
                .at(30_000, Kind.FULL_DISK, 0, 150)
                .at(31_000, Kind.RETIRE, 0, 1)
                .assertReaches(
                        "the file cannot be written",
                        "decided to extend the terminate hook and wait for more healthy voters",
                        "sends: promote i-00000002",
                        "i-00000001 +ends: SHUTTING_DOWN");
    }

    @Test
    void theOnlyNodeExtendsItsHookWhileItsRoundsFail() {
        KeptSchedule.of(1, 1, Version.V3_5, 180_000, Option.HOOKS)
                .at(30_000, Kind.READDRESS, 0, 1)
                .at(30_001, Kind.FULL_DISK, 0, 150)
                .at(30_002, Kind.RETIRE, 0, 1)
                .assertReaches(
                        "RETIRE",
                        "cannot write the peers file",
                        "all faults stop",
                        "saw .*i-00000001 Terminating:Wait");
    }

    @Test
    void theOnlyNodeSavesAllWritesIfItIsInterruptedDuringAShutdown() {
        KeptSchedule.of(1, 1, Version.V3_5, 60_000, Option.HOOKS, Option.SNAPSHOTS)
                .at(30_000, Kind.STORE_REFUSES, 0, 5)
                .at(31_000, Kind.SHUT_DOWN, 0, 27)
                .at(31_001, Kind.INTERRUPT, 0, 1)
                .assertReaches(
                        "SHUT_DOWN",
                        "INTERRUPT",
                        "saved the last snapshot",
                        "ends etcd",
                        "i-00000001 +ends: SHUTTING_DOWN");
    }

    @Test
    void aNodeThatRebootsInTheShutdownOfAnUntaggedClusterSavesALastSnapshot() {
        KeptSchedule.of(2, 1, Version.V3_5, 180_000, Option.HOOKS, Option.SNAPSHOTS)
                .at(20_000, Kind.TAG_REFUSED, 0, 150)
                .at(25_000, Kind.REMOVE_TAG, 0, 1)
                .at(60_000, Kind.SHUT_DOWN, 0, 100)
                .at(60_001, Kind.READDRESS, 0, 1)
                .assertReaches(
                        "TAG_REFUSED", "READDRESS", "its last snapshot is not saved yet", "saved the last snapshot");
    }

    @Test
    void aShutdownIntoTheWarmPoolStopsEtcd() {
        KeptSchedule.of(
                        -3345910788356251729L,
                        4,
                        Version.V3_5,
                        120_000,
                        Option.HOOKS,
                        Option.WARM_POOL,
                        Option.WEIGHTS,
                        Option.RECORDING)
                .at(16_972, Kind.CRASH_AT_STORE, 1, 20)
                .at(43_372, Kind.SHUT_DOWN, 2, 28)
                .assertReaches(
                        "SHUT_DOWN",
                        "i-00000001 +ends etcd",
                        "i-00000001 +the last snapshot has all writes",
                        "i-00000001 +ends: STOPPED");
    }

    @Test
    void aShutdownWaitsForTheGroupsDataWhileASecondClusterStaysDown() {
        KeptSchedule.of(
                        -568793350353851987L,
                        3,
                        Version.V3_5_OLD,
                        120_000,
                        Option.HOOKS,
                        Option.DRAINING,
                        Option.WEIGHTS,
                        Option.RECORDING)
                .at(21_806, Kind.RESTORE_BY_HAND, 0, 40)
                .at(43_426, Kind.SHUT_DOWN, 2, 22)
                .at(54_426, Kind.ROLL_BACK_NEEDED_DISK, 2, 29)
                .assertReaches(
                        "RESTORE_BY_HAND",
                        "i-00000001 +notes the refused start",
                        "is rolled back",
                        "i-00000002 +saw .* decided to wait for etcd to provide a last snapshot");
    }

    @Test
    void aCopyOfWrongValuesGetsNoVoteWhileTheRightVotersDrain() {
        KeptSchedule.of(1, 5, Version.V3_5, 120_000, Option.HOOKS, Option.DRAINING)
                .at(40_000, Kind.DIVERGE_AND_DAMAGE, 0, 20)
                .at(41_000, Kind.RETIRE, 2, 1)
                .at(41_000, Kind.RETIRE, 3, 1)
                .at(41_000, Kind.RETIRE, 4, 1)
                .assertReaches(
                        "Terminating[^:].*Terminating[^:].*Terminating[^:].*to have the same data as a majority");
    }

    @Test
    void aCopyOfWrongValuesIsRebuiltWhileTheHookHoldsTheRightVoters() {
        KeptSchedule.of(
                        -3362565241343645362L,
                        5,
                        Version.V3_5,
                        120_000,
                        Option.HOOKS,
                        Option.WARM_POOL,
                        Option.WEIGHTS,
                        Option.SNAPSHOTS,
                        Option.RECORDING)
                .at(5_261, Kind.REFRESH, 4, 39)
                .at(34_680, Kind.DIVERGE_AND_DAMAGE, 3, 20)
                .at(51_408, Kind.LOSE_DISK, 4, 32)
                .at(65_340, Kind.SLOW_DISK, 2, 29)
                .at(89_485, Kind.FRAGMENT, 4, 36)
                .assertReaches(
                        "Terminating:Wait.*Terminating:Wait.*to have the same data as a majority",
                        "sets the old data aside");
    }

    @Test
    void aReplacedVoterThatStallsKeepsItsVoteUntilItsSuccessorHasOne() {
        KeptSchedule.of(1, 3, Version.V3_5, 180_000, Option.HOOKS)
                .at(60_000, Kind.FREEZE_ETCD, 0, 12)
                .at(61_000, Kind.RETIRE, 0, 1)
                .assertReaches(
                        "Its etcd is unhealthy, and leaves if that lasts",
                        "sends: promote i-00000004",
                        "sends: remove i-00000001");
    }

    @Test
    void aReplacedVoterThatStaysDownDoesNotBlockItsSuccessor() {
        KeptSchedule.of(1, 3, Version.V3_5, 300_000, Option.HOOKS)
                .at(60_000, Kind.FREEZE_ETCD, 0, 200)
                .at(61_000, Kind.RETIRE, 0, 1)
                .assertReaches(
                        "Its etcd is unhealthy, and leaves if that lasts",
                        "its member stays unhealthy",
                        "sends: promote i-00000004");
    }

    @Test
    void aFrozenVoterOfAWeightedGroupLeavesAtOnceWhenItsReplacementVotes() {
        KeptSchedule.of(
                        -8263274107098112116L,
                        4,
                        Version.V3_5_OLD,
                        120000,
                        Option.HOOKS,
                        Option.WEIGHTS,
                        Option.SNAPSHOTS,
                        Option.RECORDING)
                .at(42900, Kind.SPOIL_DURING_REPLACEMENT, 3, 29)
                .at(58334, Kind.FREEZE_ETCD, 0, 21)
                .assertReaches("sends: promote i-00000005", "FREEZE_ETCD i-00000001", "sends: remove i-00000001");
    }

    /** A founder that starts late copies the wrong values of the leader. */
    @Test
    void aVoterThatKeepsFailingStaysInATie() {
        KeptSchedule.of(
                        -3328050110914718702L,
                        4,
                        Version.V3_4,
                        120000,
                        Option.HOOKS,
                        Option.WARM_POOL,
                        Option.WEIGHTS,
                        Option.SNAPSHOTS,
                        Option.RECORDING)
                .at(8148, Kind.FULL_DISK, 3, 19)
                .at(21956, Kind.CORRUPT_ALARM, 2, 33)
                .at(41894, Kind.ISOLATE, 3, 35)
                .at(57675, Kind.FLAP_ETCD, 0, 7)
                .assertReaches("changes a value", "its member may have the right data");
    }

    /** An operator's voter outside the group copies the wrong values of the leader. */
    @Test
    void aRetiringVoterStaysInATieWithAForeignCopy() {
        KeptSchedule.of(
                        -368531457803258541L,
                        3,
                        Version.V3_4,
                        120000,
                        Option.HOOKS,
                        Option.ADDRESSES_REUSED,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RARE_SNAPSHOTS)
                .at(18053, Kind.DIVERGE_AFTER_COMPACT_ZERO, 2, 5)
                .at(24508, Kind.OPERATOR_HOST, 2, 17)
                .at(43411, Kind.CRASH_IN_TURN, 1, 34)
                .assertReaches("changes a value", "its member may have the right data", "saved the last snapshot");
    }

    @Test
    void aStrayEtcdThatCanNeverServeIsNotAnnounced() {
        KeptSchedule.of(-2156628019201680851L, 1, Version.V3_5, 120000, Option.DATA_DIRECTORY_UNKNOWN, Option.WARM_POOL)
                .at(6736, Kind.STRAY_ETCD, 2, 22)
                .assertReaches("can no longer form", "converged");
    }

    @Test
    void aFounderThatHasLostItsRootVolumeDoesNotMakeAQuorumWithTheLastOne() {
        KeptSchedule.of(
                        -8581934118701818088L,
                        3,
                        Version.V3_5_OLD,
                        120000,
                        Option.HOOKS,
                        Option.WEIGHTS,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RARE_SNAPSHOTS,
                        Option.WAIT_IF_BACKUP_EXISTS)
                .at(8850, Kind.TWIN, 2, 30)
                .at(11568, Kind.LOSE_DISK, 0, 32)
                .at(11767, Kind.DETACH, 1, 38)
                .assertReaches(
                        "i-00000001  notes the founded start", "LOSE_DISK i-00000001", "DETACH", "FOUNDERS_GONE");
    }
}
