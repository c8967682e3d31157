package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.kept.KeptSchedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@ExtendWith(QuietLog.class)
@Tag("slow")
final class HandWorkSimulationTest {
    @ParameterizedTest
    @CsvSource({
        "TERMINATE, members are now",
        "DAMAGE, members are now",
        "DIVERGE, members are now",
        "LOSE_DISK, members are now",
        "FRAGMENT, defragments",
        "SLOW_DISK, its etcd leads"
    })
    void aRepairComesOnlyAfterThePause(Kind fault, String repair) {
        String[] duringAndAfter = paused(new Step(80_000, fault, 1, 1));
        assertFalse(duringAndAfter[0].contains(repair), duringAndAfter[0]);
        assertTrue(duringAndAfter[1].contains(repair), duringAndAfter[1]);
    }

    @ParameterizedTest
    @EnumSource(
            value = Kind.class,
            names = {"SCALE_OUT", "RETIRE", "INTERRUPT"})
    void nodesJoinAndLeaveDuringAPause(Kind change) {
        assertConvergesDuringPause(new Step(80_000, change, 1, 1));
    }

    @ParameterizedTest
    @EnumSource(
            value = Kind.class,
            names = {"RETIRE", "INTERRUPT"})
    void aDeadMemberGoesDuringAPauseIfAnotherMustLeave(Kind notice) {
        assertConvergesDuringPause(new Step(80_000, Kind.TERMINATE, 0, 1), new Step(130_000, notice, 0, 1));
    }

    @Test
    void aSecondNodeJoinsOnlyAfterThePeerUrlAtLocalhostIsCorrected() {
        KeptSchedule.of(1, 1, EtcdModel.Version.V3_5, 180_000, Plan.Option.HOOKS)
                .at(60_000, Kind.LIST_AT_LOCALHOST, 0, 1)
                .at(60_001, Kind.SCALE_OUT, 0, 1)
                .assertReaches(
                        "LIST_AT_LOCALHOST",
                        "wait for a correct peer URL",
                        "sends: change the peer URL of i-00000001",
                        "sends: add ",
                        "sends: promote i-00000002");
    }

    @Test
    void aMemberWithACustomNameIsReplacedEvenIfAllProgramsRestart() {
        KeptSchedule.of(1, 3, EtcdModel.Version.V3_5, 150_000, Plan.Option.HOOKS)
                .at(40_000, Kind.NAME_BY_HAND, 2, 3)
                .at(119_000, Kind.CRASH, 0, 5)
                .at(119_000, Kind.CRASH, 1, 5)
                .at(120_000, Kind.TERMINATE, 2, 1)
                .assertAlwaysReaches(2, "TERMINATE", "sends: remove etcd3", "sends: promote i-00000004");
    }

    @Test
    void twoClustersWithEtcdsDefaultIdsAreToldApart() {
        KeptSchedule.of(1, 2, EtcdModel.Version.V3_5, 90_000, Plan.Option.HOOKS)
                .at(6_000, Kind.START_WITH_DEFAULT_IDS, 0, 1)
                .assertReaches("START_WITH_DEFAULT_IDS", "run separate clusters", "all faults stop", "  converged");
    }

    private void assertConvergesDuringPause(Step... steps) {
        String[] duringAndAfter = paused(steps);
        assertTrue(duringAndAfter[0].contains("members are now"), duringAndAfter[0]);
        assertFalse(duringAndAfter[1].contains("members are now"), duringAndAfter[1]);
        assertTrue(duringAndAfter[1].contains("  converged"), duringAndAfter[1]);
    }

    private String[] paused(Step... faults) {
        List<Step> steps = new ArrayList<>(List.of(faults));
        steps.add(new Step(60_000, Kind.PAUSE_GROUP, 0, 75));
        Plan plan = new Plan(64_000_001, 3, EtcdModel.Version.V3_5, Set.of(Plan.Option.HOOKS), steps, 420_000);
        List<String> lines = new KeptSchedule(plan).assertAlwaysReaches(1, "PAUSE_GROUP", "operator +resumes");
        return String.join("\n", lines).split("PAUSE_GROUP", 2)[1].split("operator +resumes", 2);
    }
}
