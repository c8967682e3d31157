package io.etcdaws.simulation.kept;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A learner keeps crashing beside a single voter. With a vote, its next crash would cost the quorum. */
@ExtendWith(QuietLog.class)
@Tag("thorough")
final class CrashingLearnerSimulationTest {
    private static final String WAITS = "because the quorum would depend on its vote";

    @Test
    void aLearnerThatHasJustCrashedDoesNotBecomeTheSecondVoter() {
        KeptSchedule.of(
                        -8178778502439673500L,
                        3,
                        Version.V3_5_OLD,
                        120000,
                        Option.HOOKS,
                        Option.ADDRESSES_REUSED,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RARE_SNAPSHOTS)
                .at(16376, Kind.INTERRUPT, 0, 15)
                .at(23738, Kind.DIVERGE_AND_DAMAGE, 0, 34)
                .at(50403, Kind.FLAP_ETCD, 0, 22)
                .assertReaches("etcd crashes on i-00000002", WAITS, "sends: promote i-00000002");
    }

    @Test
    void norDoesOneWhoseCrashesFallBetweenTheRounds() {
        KeptSchedule.of(5128755373860251702L, 3, Version.V3_5, 120000, Option.HOOKS, Option.SNAPSHOTS, Option.RECORDING)
                .at(11713, Kind.INTERRUPT_AND_RETIRE, 1, 19)
                .at(13729, Kind.PAUSE, 2, 20)
                .at(39289, Kind.CRASH_IN_TURN, 2, 36)
                .assertReaches("etcd crashes on i-00000005", WAITS, "sends: promote i-00000005");
    }

    @Test
    void norDoesOneThatCrashesBeforeARoundHasSeenItAtAll() {
        KeptSchedule.of(
                        -2091233693969107879L,
                        2,
                        Version.V3_4,
                        178897,
                        Option.DNS_NAMES,
                        Option.SNAPSHOTS,
                        Option.RECORDING,
                        Option.RECOVERY,
                        Option.EC2_OMITS_TIMES)
                .at(75919, Kind.CLOCK_JUMP, 1, 37)
                .at(78897, Kind.LOSE_MAJORITY, 1, 29)
                .at(116484, Kind.FLAP_ETCD, 0, 40)
                .assertReaches("as a learner", "etcd crashes on i-00000002", WAITS, "sends: promote etcd-1");
    }

    /** A short time of stability alone would give this learner its vote. */
    @Test
    void norDoesOneThatRunsForAWhileBetweenTwoCrashes() {
        KeptSchedule.of(1, 1, Version.V3_5, 140000)
                .at(30000, Kind.SCALE_OUT, 0, 2)
                .at(38000, Kind.FLAP_ETCD, 1, 2)
                .at(85000, Kind.FLAP_ETCD, 1, 2)
                .assertReaches("etcd crashes on i-00000002", WAITS, "etcd crashes on i-00000002", "sends: promote");
    }
}
