package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.kept.KeptSchedule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates groups that begin with a backup. Their nodes run the first restore at every boot. */
@ExtendWith(QuietLog.class)
@Tag("seeds-of-data")
@Tag("thorough")
final class NewGroupSimulationTest {
    @Test
    void allInvariantsHoldInGroupsThatBeginWithABackup() {
        assertEquals(Map.of(), new ParallelRun(1, 5, NewGroupSimulationTest::withOldBackup).failed);
    }

    @Test
    void twoNewNodesThatCannotReachTheRestoredOneAdviseALookFromThereFirst() {
        assertEquals(Map.of(), new ParallelRun(52, 1, NewGroupSimulationTest::withOldBackup).failed);
    }

    @Test
    @Tag("slow")
    void allInvariantsHoldInHundredsOfOtherGroups() {
        assertEquals(Map.of(), new ParallelRun(6, 215, NewGroupSimulationTest::withOldBackup).failed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    TERMINATE     | does not use s3://old/etcd.db, because the group's tag names
    REFRESH       | does not use s3://old/etcd.db, because the group's tag names
    LOSE_ALL      | does not use s3://old/etcd.db, because the group's tag names
    REPLACE_GROUP | has a backup of its own. To fix: restore that backup: etcd-aws snapshot restore latest
    """)
    void aLaterLossNeverGoesBackToTheSource(Step.Kind loss, String reason) {
        Plan plan = new Plan(
                1,
                3,
                EtcdModel.Version.V3_5,
                Set.of(Plan.Option.HOOKS, Plan.Option.RECORDING, Plan.Option.RESTORE_FROM),
                List.of(new Step(90_000, loss, 0, 1)),
                95_000);
        List<String> lines = new KeptSchedule(plan).assertAlwaysReaches(1, Pattern.quote(reason));
        assertEquals(
                List.of(), lines.stream().filter(it -> it.contains("EXCUSED")).toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"HOOKS", "RESTORE_FROM", "RECOVERY"})
    void aGroupThatIsCreatedAgainWaitsForItsBackup(Plan.Option also) {
        KeptSchedule.of(
                        1,
                        3,
                        EtcdModel.Version.V3_5,
                        140_000,
                        Plan.Option.WAIT_IF_BACKUP_EXISTS,
                        Plan.Option.RECORDING,
                        also)
                .at(90_000, Step.Kind.REPLACE_GROUP, 0, 1)
                .at(89_000, Step.Kind.STORE_REFUSES, 0, 12)
                .assertAlwaysReaches(
                        1,
                        "REPLACE_GROUP",
                        "backup may have an earlier cluster",
                        "backup has the earlier cluster",
                        "all faults stop",
                        "its etcd leads",
                        "converged");
    }

    @Test
    @Tag("slow")
    void allInvariantsHoldInGroupsThatWaitIfABackupExists() {
        assertEquals(Map.of(), new ParallelRun(1, 30, seed -> with(Plan.Option.WAIT_IF_BACKUP_EXISTS, seed)).failed);
    }

    /** A node without data compares nothing in its rounds, and no other node tells it what they have found. */
    @Test
    @Tag("slow")
    void statusOnANewNodeNamesTheDifferenceThatHoldsTheGroup() {
        new KeptSchedule(withOldBackup(34))
                .assertReaches(
                        "has not converged for five minutes, because of",
                        "i-0000000[56] +status begins with: .*(differs|different data)");
    }

    static Plan withOldBackup(long seed) {
        return with(Plan.Option.RESTORE_FROM, seed);
    }

    /** A random schedule of the shipped shape, in which no operator restores an empty file. One in three loses its group. */
    private static Plan with(Plan.Option option, long seed) {
        Plan plan = Plan.of(2 * seed, 3, 5);
        Set<Plan.Option> options = new HashSet<>(plan.options());
        options.add(option);
        List<Step> steps = new ArrayList<>(plan.steps());
        steps.removeIf(it -> it.kind() == Step.Kind.RESTORE || it.kind() == Step.Kind.HANG_MAJORITY);
        if (seed % 3 == 0) {
            steps.add(new Step(new SplittableRandom(-seed).nextLong(5_000, 60_000), Step.Kind.REPLACE_GROUP, 0, 1));
        }
        return new Plan(plan.seed(), plan.nodes(), plan.version(), options, steps, Math.max(plan.quietAt(), 65_000));
    }
}
