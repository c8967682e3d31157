package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import io.etcdaws.simulation.kept.KeptSchedule;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The group remembers what a node can forget, and gives a slow operator the same result as a fast one. */
@ExtendWith(QuietLog.class)
class GroupMemorySimulationTest {
    private static final long MINUTE = 60_000;

    private static void assertExcuses(List<String> lines, String... allowed) {
        assertEquals(
                List.of(),
                lines.stream()
                        .filter(it ->
                                it.contains("EXCUSED") && Stream.of(allowed).noneMatch(it::contains))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"HOOKS", "ONE_SHOT"})
    void aLateFounderWithAnEmptyDiskWaitsForTheOneThatHasAllWrites(Option option) {
        assertExcuses(KeptSchedule.of(1, 3, Version.V3_5, 100_000, option)
                .at(4_000, Kind.LOSE_LATE_FOUNDER, 2, 40)
                .assertAlwaysReaches(
                        2,
                        "its etcd leads",
                        "i-00000003 +its etcd serves",
                        "the late founder loses its disk",
                        "regain quorum",
                        "its etcd leads"));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 40})
    void aFollowerThatGetsTheDatabaseOfAWrongLeaderOutvotesNobody(int seconds) {
        assertExcuses(
                KeptSchedule.of(1, 3, Version.V3_5, 150_000, Option.HOOKS)
                        .at(60_000, Kind.COPY_WRONG_LEADER, 0, seconds)
                        .assertAlwaysReaches(
                                2, "gets the leader's database", "disputed=2 .*=copy", "may have copied wrong data"),
                "NO_SAFE_REBUILD");
    }

    @Test
    void theNodesWriteADisputeAgainThatWasSweptAwayWhileTheyRestarted() {
        KeptSchedule.of(1, 3, Version.V3_5, 200_000, Option.HOOKS)
                .at(60_000, Kind.COPY_WRONG_LEADER, 0, 20)
                .at(130_000, Kind.POWER_CUT, 0, 1)
                .at(130_001, Kind.SWEEP_TAGS, 0, 1)
                .assertAlwaysReaches(2, "=copy", "SWEEP_TAGS", "disputed=2 .*=copy", "may have copied wrong data");
    }

    @Test
    void aWrongFollowerIsRebuiltWhileAwsRefusesAllTags() {
        assertExcuses(KeptSchedule.of(1, 3, Version.V3_5, 200_000, Option.HOOKS)
                .at(50_000, Kind.SWEEP_TAGS, 0, 1)
                .at(50_000, Kind.TAG_REFUSED, 0, 150)
                .at(60_000, Kind.DIVERGE, 1, 1)
                .assertAlwaysReaches(2, "changes a value", "sets the old data aside", "all faults stop"));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aWriteThatOnlyTheLogOfASurvivorHasIsRestored(int nodes) {
        assertExcuses(KeptSchedule.of(1, nodes, Version.V3_5, 70_000, Option.HOOKS, Option.SNAPSHOTS, Option.RECORDING)
                .at(60_000, Kind.LOSE_MAJORITY_AFTER_WRITE, 0, 1)
                .assertReaches(
                        "restores a snapshot on",
                        "has newer data than the plan showed",
                        "of etcd's log, up to revision",
                        "converged"));
    }

    /** The group forms, grows by two instances, and reboots a member. */
    @ParameterizedTest
    @CsvSource({"1, 0, HOOKS", "3, 0, HOOKS", "3, 0, ONE_SHOT"})
    void askingTwiceChangesNothing(int nodes, int minutes, Option option) {
        long step = (minutes + 1) * MINUTE;
        assertExcuses(KeptSchedule.of(1, nodes, Version.V3_5, 5 * step, option)
                .at(4_000, Kind.ASK_TWICE, 0, minutes)
                .at(step, Kind.SCALE_OUT, 0, 1)
                .at(4 * step, Kind.REBOOT, 0, 1)
                .assertAlwaysReaches(2, "gets the same answer after " + minutes, "REBOOT", "gets the same answer"));
    }

    @ParameterizedTest
    @CsvSource({"1, 16, HOOKS", "1, 16, ONE_SHOT", "3, 16, HOOKS", "3, 16, ONE_SHOT", "1, 65, HOOKS", "2, 65, ONE_SHOT"
    })
    @Tag("slow")
    @Tag("seeds-of-data")
    void theGroupConvergesHoweverLongAnOperatorHesitates(int nodes, int minutes, Option option) {
        askingTwiceChangesNothing(nodes, minutes, option);
    }
}
