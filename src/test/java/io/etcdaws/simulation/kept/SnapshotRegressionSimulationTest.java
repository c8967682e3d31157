package io.etcdaws.simulation.kept;

import static io.etcdaws.simulation.kept.KeptSchedule.count;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The schedules that are kept for fixed bugs of snapshots. See "When a seed fails" in docs/maintainers/simulator.md. */
@ExtendWith(QuietLog.class)
@Tag("thorough")
final class SnapshotRegressionSimulationTest {
    @Test
    void aDetachedNodeAsksAVoterThatJoinedLaterAboutItsSnapshot() {
        KeptSchedule.of(1, 3, Version.V3_5, 170_000, Option.SNAPSHOTS)
                .at(30_000, Kind.DIVERGE, 2, 1)
                .at(30_001, Kind.DETACH, 2, 1)
                .assertReaches(
                        "DETACH i-00000003",
                        "sends: promote i-00000004",
                        "i-00000003 +probes 10.0.0.5",
                        "(must|may) be marked as suspect, and is");
    }

    @Test
    void aDetachedNodeAsksAVoterThatDidNotServeInItsLastRoundAboutItsSnapshot() {
        KeptSchedule.of(2, 3, Version.V3_5, 210_000, Option.SNAPSHOTS)
                .at(30_000, Kind.FREEZE_ETCD, 0, 45)
                .at(65_000, Kind.DIVERGE, 2, 1)
                .at(65_001, Kind.DETACH, 2, 1)
                .assertReaches(
                        "FREEZE_ETCD i-00000001",
                        "i-00000003 +saw .*10.0.0.2 does not answer",
                        "DETACH i-00000003",
                        "i-00000003 +probes 10.0.0.2",
                        "(must|may) be marked as suspect, and is");
    }

    @Test
    void aDetachedNodeDoesNotCountVotersThatHaveLeftWhenItJudgesItsSnapshot() {
        KeptSchedule.of(1, 5, Version.V3_5, 170_000, Option.SNAPSHOTS)
                .at(30_000, Kind.DIVERGE, 4, 1)
                .at(30_001, Kind.DETACH, 4, 1)
                .at(30_002, Kind.SCALE_IN, 0, 1)
                .at(30_003, Kind.SCALE_IN, 0, 1)
                .at(30_004, Kind.SCALE_IN, 0, 1)
                .assertReaches(
                        "DETACH i-00000005",
                        "sends: remove",
                        "sends: remove",
                        "has wrong values",
                        "(must|may) be marked as suspect, and is");
    }

    @Test
    void aJumpOfTheStoresClockDoesNotClearADisputedSnapshot() {
        KeptSchedule.of(4, 3, Version.V3_5, 110_000, Option.SNAPSHOTS)
                .at(50_000, Kind.FREEZE_ETCD, 2, 50)
                .at(55_000, Kind.DIVERGE, 0, 1)
                .at(95_000, Kind.STORE_CLOCK_JUMP, 0, 4)
                .assertReaches(
                        "FREEZE_ETCD",
                        "has wrong values",
                        "STORE_CLOCK_JUMP",
                        "tried to distrust",
                        "has .*suspect-.*T000120Z");
    }

    @Test
    void aWriteBetweenTwoSamplesDoesNotHideARevisionThatIsFarAhead() {
        KeptSchedule.of(5, 3, Version.V3_5, 90_000, Option.SNAPSHOTS)
                .at(70_000, Kind.WRITE_BETWEEN_SAMPLES, 0, 1)
                .at(79_000, Kind.SKIP_REVISIONS, 0, 1)
                .assertReaches(
                        "SKIP_REVISIONS", "a client writes between two samples", "must be marked as suspect, and is");
    }

    @Test
    void aNodeDoesNotDeleteASnapshotThatAnotherHasSavedUnderTheSameName() {
        KeptSchedule.of(
                        -3054829596919740537L,
                        4,
                        Version.V3_5,
                        120_000,
                        Option.HOOKS,
                        Option.DRAINING,
                        Option.WEIGHTS,
                        Option.RECORDING)
                .at(20_747, Kind.PAUSE_MACHINE, 2, 18)
                .at(21_600, Kind.LOSE_FILE, 1, 6)
                .assertReaches(
                        "has .*T000000Z.db.gz",
                        "loses .*T000000Z.db.gz",
                        "has .*T000000Z.db.gz",
                        "has .*T000000Z.json",
                        "has .*T0000[0-3][1-9]Z.db.gz");
    }

    @Test
    void noDataIsSavedUnderTheNameOfASnapshotThatHasLostItsOwn() {
        List<String> lines = KeptSchedule.of(1, 3, Version.V3_5, 70_000, Option.SNAPSHOTS)
                .at(30_000, Kind.LOSE_NEWEST_SNAPSHOT, 0, 1)
                .at(30_001, Kind.CRASH, 0, 1)
                .at(30_002, Kind.CRASH, 1, 1)
                .at(30_003, Kind.CRASH, 2, 1)
                .assertReaches("loses .*T000000Z.db.gz", "has .*T00003[0-9]Z.json");

        assertEquals(1, count("store +has .*T000000Z.db.gz", lines));
    }

    @Test
    void anUploadThatStartsAgainAfterAJumpOfTheStoresClockGetsTheNewTime() {
        KeptSchedule.of(
                        -3469425530171830441L,
                        6,
                        Version.V3_5_OLD,
                        120_000,
                        Option.HOOKS,
                        Option.EC2_FORGETS,
                        Option.DRAINING,
                        Option.RECORDING)
                .at(46_311, Kind.DIVERGE, 1, 24)
                .at(54_980, Kind.STORE_HANGS, 4, 8)
                .at(63_690, Kind.STORE_CLOCK_JUMP, 4, 34)
                .assertReaches(
                        "STORE_HANGS",
                        "STORE_CLOCK_JUMP",
                        "has .*T000040Z.json",
                        "has .*T00005[0-9]Z.json",
                        "deletes .*changes");
    }
}
