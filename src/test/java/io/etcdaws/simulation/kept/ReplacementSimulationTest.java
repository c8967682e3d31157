package io.etcdaws.simulation.kept;

import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The faults that last while an instance is replaced. */
@ExtendWith(QuietLog.class)
@Tag("thorough")
final class ReplacementSimulationTest {
    private static KeptSchedule with(Kind fault, int amount) {
        return KeptSchedule.of(2, 3, EtcdModel.Version.V3_5, 200_000, Plan.Option.HOOKS)
                .at(40_000, fault, 1, amount);
    }

    @Test
    void aTerminatingVoterStaysWhileItCrashesInTurnWithAnother() {
        with(Kind.CRASH_IN_TURN, 30)
                .assertReaches(
                        "CRASH_IN_TURN",
                        "the next failure would cost the quorum",
                        "etcd crashes on i-00000003",
                        "sends: promote",
                        "converged");
    }

    @Test
    void aDeadVoterLeavesAlthoughAnotherKeepsCrashing() {
        KeptSchedule.of(2, 3, EtcdModel.Version.V3_5, 300_000, Plan.Option.HOOKS)
                .at(40_000, Kind.RETIRE_DEAD_BESIDE_CRASHES, 1, 30)
                .assertAlwaysReaches(
                        3,
                        "the next failure would cost the quorum",
                        "sends: remove i-00000002",
                        "sends: promote",
                        "etcd crashes on i-00000003",
                        "all faults stop");
    }

    @Test
    void aVoterLeavesWhileTheDatabaseIsFull() {
        with(Kind.RETIRE_WHILE_FULL, 40)
                .assertAlwaysReaches(
                        3, "RETIRE_WHILE_FULL", "sends: promote", "i-00000002 +ends: SHUTTING_DOWN", "all faults stop");
    }

    @Test
    void oneVoterStaysIfAllAreInterruptedWhileTheDatabaseIsFull() {
        KeptSchedule.of(
                        6105395651473083340L,
                        2,
                        EtcdModel.Version.V3_4,
                        120_000,
                        Plan.Option.JOIN_AS_VOTER,
                        Plan.Option.DATA_DIRECTORY_UNKNOWN,
                        Plan.Option.DRAINING,
                        Plan.Option.WEIGHTS,
                        Plan.Option.SNAPSHOTS)
                .at(32_795, Kind.RETIRE_WHILE_FULL, 0, 1)
                .assertReaches("RETIRE_WHILE_FULL", "all other voters terminate, too");
    }

    @Test
    void twoInterruptedVotersLeaveWhileTheDatabaseIsFull() {
        with(Kind.RETIRE_WHILE_FULL, 39)
                .assertAlwaysReaches(
                        3,
                        "RETIRE_WHILE_FULL",
                        "sends: remove",
                        "sends: remove",
                        "i-0000000[23] +ends: SHUTTING_DOWN",
                        "all faults stop",
                        "converged");
    }

    @ParameterizedTest
    @ValueSource(ints = {25, 27})
    void aLearnerBehindAFirewallGetsItsVoteWhenThatOpens(int amount) {
        with(Kind.REPLACE_BEHIND_FIREWALL, amount)
                .assertAlwaysReaches(
                        3,
                        "a firewall closes",
                        "to be reached by another member",
                        "the firewall opens",
                        "sends: promote");
    }

    @Test
    void aForgottenForceNewClusterEvictsNobodyWhileTheOthersStall() {
        with(Kind.FORGET_FORCE_NEW_CLUSTER, 10)
                .at(70_000, Kind.FREEZE_ETCD, 0, 12)
                .at(70_000, Kind.FREEZE_ETCD, 2, 12)
                .assertAlwaysReaches(
                        3,
                        "notes the forced start",
                        "has seen the option while",
                        "removes ETCD_FORCE",
                        "forgets the forced start");
    }
}
