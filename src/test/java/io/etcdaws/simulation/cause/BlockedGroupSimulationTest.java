package io.etcdaws.simulation.cause;

import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import io.etcdaws.simulation.kept.KeptSchedule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Groups that stay blocked for five minutes, and the cause that {@code status} names. */
@Tag("slow")
@ExtendWith(QuietLog.class)
final class BlockedGroupSimulationTest {
    private static KeptSchedule ofThree() {
        return KeptSchedule.of(1, 3, Version.V3_5, 365_000);
    }

    @Test
    void anIsolatedVoterNamesItself() {
        ofThree()
                .at(25_000, Kind.ISOLATE, 2, 340)
                .assertReaches("because of \\[i-00000003]", "i-00000003 +status begins with: .*this node");
    }

    @Test
    void aNodeThatCannotWriteItsPeersFileSaysSo() {
        ofThree()
                .at(25_000, Kind.BLOCK_JOIN, 0, 340)
                .assertReaches(
                        "because of \\[i-00000004]", "i-00000004 +status begins with: on this node, .*disk is full");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SUSPEND_LAUNCH           | 339 | the process Launch is suspended
            SUSPEND_TERMINATE        | 340 | the process Terminate is suspended
            SUSPEND_REPLACEMENT      | 339 | the process HealthCheck is suspended
            PROTECT_AND_SCALE_IN     | 340 | 3 of 2 instances
            LAUNCH_WITH_SMALL_QUOTA  | 340 | i-00000004 does not run etcd, because .*quota
            LAUNCH_WITH_HTTP_PROXY   | 340 | HTTP_PROXY
            FORGET_FORCE_NEW_CLUSTER | 340 | i-00000001 does not run etcd, because .*FORCE_NEW_CLUSTER
            """)
    void aSettingOfTheGroupOrOfEtcdIsNamed(Kind fault, int amount, String cause) {
        ofThree().at(25_000, fault, 0, amount).assertAlwaysReaches(1, "because of", "status begins with: .*" + cause);
    }

    @Test
    void aPauseIsNamedInsteadOfTheReplacementThatWaitsForIt() {
        ofThree()
                .at(25_000, Kind.PAUSE_GROUP, 0, 84)
                .at(30_000, Kind.TERMINATE, 0, 1)
                .assertReaches("because of \\[paused]", "status begins with: i-00000001 .*the group is paused");
    }

    @Test
    void anUndecidedDisputeBeginsWithItsSmallestSide() {
        KeptSchedule.of(
                        871559180003974413L,
                        5,
                        Version.V3_5,
                        300_000,
                        Plan.Option.HOOKS,
                        Plan.Option.DRAINING,
                        Plan.Option.WARM_POOL,
                        Plan.Option.SNAPSHOTS,
                        Plan.Option.RECORDING,
                        Plan.Option.WAIT_IF_BACKUP_EXISTS)
                .at(40_987, Kind.REPLACE_BEHIND_FIREWALL, 1, 9)
                .at(41_534, Kind.RETIRE_DEAD_BESIDE_CRASHES, 1, 5)
                .at(42_402, Kind.SKIP_REVISIONS, 3, 36)
                .assertReaches(
                        "because of \\[i-00000005", "status begins with: the data of i-00000005 differs .*no majority");
    }

    @Test
    void aNewVoterNamesAMemberThatHasSkippedRevisions() {
        KeptSchedule.of(
                        8752713552562678554L,
                        4,
                        Version.V3_5,
                        65_000,
                        Plan.Option.HOOKS,
                        Plan.Option.ADDRESSES_REUSED,
                        Plan.Option.DRAINING,
                        Plan.Option.SNAPSHOTS,
                        Plan.Option.RECORDING,
                        Plan.Option.WAIT_IF_BACKUP_EXISTS)
                .at(20_161, Kind.SKIP_REVISIONS, 2, 19)
                .at(28_970, Kind.LOSE_DISK, 1, 33)
                .assertReaches(
                        "because of \\[i-00000003]", "i-00000002 +status begins with: the data of i-00000003 differs");
    }

    @Test
    void aMemberBehindACutIsNamedByItsCustomName() {
        KeptSchedule.of(
                        2342617368462869653L,
                        3,
                        Version.V3_5,
                        365_000,
                        Plan.Option.JOIN_AS_VOTER,
                        Plan.Option.DNS_NAMES)
                .at(25_000, Kind.CUT_ONE_WAY, 2, 336)
                .assertReaches("because of .*etcd-3", "i-00000003 +status begins with: etcd-3 does not answer");
    }

    @Test
    void aPauseIsNotBlamedForAForeignMember() {
        KeptSchedule.of(-2178881821933844682L, 3, Version.V3_4, 365_000, Plan.Option.DNS_NAMES)
                .at(25_000, Kind.PAUSE_GROUP, 1, 84)
                .at(30_000, Kind.TERMINATE, 1, 1)
                .assertReaches(
                        "has paused the group", "because of \\[etcd-", "status begins with: etcd-. .*no instance");
    }

    @Test
    void aVoterThatWasAddedWhileTheDataWasAwayIsNamed() {
        KeptSchedule.of(
                        -3863090938405808118L,
                        4,
                        Version.V3_5,
                        65_000,
                        Plan.Option.JOIN_AS_VOTER,
                        Plan.Option.DNS_NAMES)
                .at(27_546, Kind.MOVE_DATA_AWAY, 3, 21)
                .assertReaches(
                        "as a voter", "because of \\[at ", "status begins with: the new member .*runs another member");
    }

    @Test
    void aLearnerThatNobodyPromotesIsNamedBesideARetiringVoter() {
        KeptSchedule.of(
                        3359020027947623586L,
                        1,
                        EtcdModel.Version.V3_5,
                        65_000,
                        Plan.Option.ONE_SHOT,
                        Plan.Option.HOOKS,
                        Plan.Option.WARM_POOL)
                .at(57_283, Step.Kind.RETIRE, 0, 30)
                .assertReaches(
                        "as a learner",
                        "has not converged for five minutes",
                        "status begins with: i-0000000. is a learner");
    }

    @Test
    void ofTwoClustersTheOneWithoutALeaderIsNamedFirst() {
        KeptSchedule.of(7615581950658191342L, 2, Version.V3_4, 120_000, Plan.Option.ONE_SHOT)
                .at(16_025, Kind.SCALE_TO_ONE, 1, 8)
                .at(30_000, Kind.REMOVE_TAG, 0, 1)
                .at(45_144, Kind.DETACH_AND_ATTACH, 1, 34)
                .assertReaches(
                        "because of \\[i-00000001]", "status begins with: .*more than one cluster: \\w+ on i-00000001");
    }
}
