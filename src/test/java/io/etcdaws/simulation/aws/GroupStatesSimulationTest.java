package io.etcdaws.simulation.aws;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import io.etcdaws.simulation.kept.KeptSchedule;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operator's calls to a group of three. Every invariant holds, and the group converges. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class GroupStatesSimulationTest {
    private static final String CONVERGED = "world +converged";

    private static KeptSchedule with(Kind kind, int amount) {
        return KeptSchedule.of(1, 3, Version.V3_5, 220_000, Option.HOOKS).at(60_000, kind, 0, amount);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            RETIRE_BESIDE_STANDBY | 40 | its replacement to become a voter          | sends: remove i-00000002
            STOP_ETCD_ON_STANDBY  | 39 | i-00000001 is in Standby and runs no etcd  | returns to service
            STOP_ETCD_ON_STANDBY  | 40 | i-00000001 is in Standby and runs no etcd  | returns to service
            DETACH_AND_ATTACH     | 39 | DETACH_AND_ATTACH                          | returns to service
            RETIRE_AND_SCALE_IN   | 1  | enough voters without it                   | i-00000001 +ends
            MARK_UNHEALTHY        | 1  | sends: promote i-00000004                  | sends: remove i-00000001
            PROTECT_AND_SCALE_IN  | 40 | all faults stop                            | sends: remove
            RETAIN                | 40 | no hook can delay that                     | sends: promote i-00000004
            RETAIN                | 39 | in Terminating:Retained and runs no etcd   | i-00000001 +ends
            SUSPEND_LAUNCH        | 40 | all faults stop                            | i-00000004 +boots
            SUSPEND_TERMINATE     | 40 | all faults stop                            | sends: remove
            SUSPEND_REPLACEMENT   | 40 | all faults stop                            | i-00000004 +boots
            """)
    void theMembersFollowTheGroup(Kind kind, int amount, String first, String later) {
        with(kind, amount).assertAlwaysReaches(1, first, later, CONVERGED);
    }

    @Test
    void aRetiringVoterThatKeepsCrashingLeaves() {
        with(Kind.FLAP_ETCD, 39).assertReaches("etcd crashes", "its member stays unhealthy", CONVERGED);
    }

    @Test
    void aReplacementJoinsBesideAForeignLearnerIfEtcdHasRoom() {
        with(Kind.ADD_REPLICA, 2)
                .at(80_000, Kind.RETIRE, 0, 1)
                .assertAlwaysReaches(1, "sends: promote i-00000004", "all faults stop", CONVERGED);
    }

    @Test
    void aReplacementNamesTheForeignLearnerThatLeavesNoRoom() {
        with(Kind.ADD_REPLICA, 1)
                .at(80_000, Kind.RETIRE, 0, 1)
                .assertAlwaysReaches(1, "no further learner beside backup", "all faults stop", CONVERGED);
    }

    @Test
    void aRetiringVoterThatStallsAgainAndAgainLeaves() {
        KeptSchedule schedule = with(Kind.SUSPEND_LAUNCH, 40);
        for (long at = 70_000; at < 150_000; at += 22_000) {
            schedule = schedule.at(at, Kind.FREEZE_ETCD, 0, 11);
        }
        List<String> rounds = schedule.assertAlwaysReaches(3, "FREEZE_ETCD", CONVERGED).stream()
                .filter(line -> line.contains("[leave-cluster: "))
                .toList();

        // One lasting failure would show in the round before, too.
        assertTrue(
                IntStream.range(1, rounds.size())
                        .anyMatch(round -> rounds.get(round).contains("its member stays unhealthy")
                                && rounds.get(round - 1).contains("until its replacement has one]")),
                () -> String.join("\n", rounds));
    }
}
