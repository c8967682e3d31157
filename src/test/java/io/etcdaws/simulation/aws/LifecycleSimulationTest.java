package io.etcdaws.simulation.aws;

import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.kept.KeptSchedule;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Ordinary events of AWS in a group of three. Every invariant holds, the program does what is expected, and the group converges. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class LifecycleSimulationTest {
    private static final long FORMED = 40_000;

    @Test
    void twoSpotInstancesWithBothNoticesLeave() {
        assertShows("decided to remove", List.of(Option.HOOKS), step(Kind.INTERRUPT_AND_RETIRE, 1));
    }

    @Test
    void instancesThatReturnToTheWarmPoolLeaveAndJoinAgainLater() {
        assertShows(
                "put this instance into its warm pool",
                List.of(Option.HOOKS, Option.WARM_POOL),
                step(Kind.SCALE_TO_ONE, 1),
                new Step(FORMED + 90_000, Kind.SCALE_OUT, 0, 1));
    }

    @Test
    void votersKeepTheirVotesWhileTheirConnectionsAreDrained() {
        assertShows(
                "wait for its replacement to become a voter",
                List.of(Option.HOOKS, Option.DRAINING),
                step(Kind.RETIRE, 1),
                new Step(FORMED + 1, Kind.RETIRE, 1, 1));
    }

    @Test
    void withoutHooksVotersLeaveWhileTheirConnectionsAreDrained() {
        assertShows("decided to remove", List.of(Option.DRAINING), step(Kind.SCALE_TO_ONE, 1));
    }

    /** A node reports itself as ready only if its hook has not expired, and the wait lasts three timeouts of the model. */
    @Test
    void newInstancesKeepTheirLaunchHooksUntilALostClusterIsRestored() {
        KeptSchedule.of(1, 3, EtcdModel.Version.V3_5, FORMED + 200_000, Option.HOOKS, Option.SNAPSHOTS)
                .at(FORMED, Kind.LOSE_ALL, 0, 1)
                .assertAlwaysReaches(3, "LOSE_ALL", "all faults stop", "report this instance as ready");
    }

    @Test
    void aShutdownSavesALastSnapshot() {
        assertShows("saved the last snapshot", List.of(Option.HOOKS, Option.SNAPSHOTS), step(Kind.SHUT_DOWN, 40));
    }

    @Test
    void aShutdownWaitsWhileTheBucketFails() {
        assertShows(
                "saved the last snapshot",
                List.of(Option.HOOKS, Option.SNAPSHOTS),
                new Step(FORMED - 1, Kind.BUCKET_FAILS, 0, 80),
                step(Kind.SHUT_DOWN, 100));
    }

    @Test
    void rootVolumesAreReplacedOneAtATime() {
        assertShows("replace the root volume", List.of(Option.HOOKS), step(Kind.REPLACE_ROOT_VOLUMES, 1));
    }

    @Test
    void weightedInstancesFormAClusterAndAreReplaced() {
        assertShows("decided to remove", List.of(Option.HOOKS, Option.WEIGHTS), step(Kind.REBALANCE, 1));
    }

    @Test
    void aTagThatWasRefusedIsWrittenLater() {
        assertShows("tagged the group", List.of(), new Step(5_000, Kind.TAG_REFUSED, 0, 150));
    }

    private static Step step(Kind kind, int amount) {
        return new Step(FORMED, kind, 0, amount);
    }

    private static void assertShows(String event, List<Option> options, Step... steps) {
        EnumSet<Option> chosen = EnumSet.noneOf(Option.class);
        chosen.addAll(options);
        Plan plan = new Plan(1, 3, EtcdModel.Version.V3_5, chosen, List.of(steps), 260_000);
        new KeptSchedule(plan)
                .assertAlwaysReaches(5, event, plan.has(Kind.SHUT_DOWN) ? "all faults stop" : "world +converged");
    }

    @Test
    void aNodeIsReplacedWhileAnotherZoneIsDisrupted() {
        KeptSchedule.of(1, 3, EtcdModel.Version.V3_5, 100_000, Option.HOOKS)
                .at(50_000, Kind.DISRUPT_ZONE, 2, 40)
                .at(51_000, Kind.TERMINATE, 1, 1)
                .assertAlwaysReaches(
                        3,
                        "DISRUPT_ZONE",
                        "sends: remove i-00000002",
                        "sends: add",
                        "i-00000003 InService/UNDESCRIBED");
    }
}
