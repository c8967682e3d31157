package io.etcdaws.simulation.kept;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The clients of a cluster with a long log have stopped. A new member then serves only after the program has added an entry to the log. */
@ExtendWith(QuietLog.class)
final class IdleClusterSimulationTest {
    private static final String ADDS = "adds an entry to the log";

    @Test
    void aClusterOfOneGrows() {
        KeptSchedule.of(1, 1, Version.V3_5, 60_000)
                .at(30_000, Kind.STOP_CLIENTS, 0, 25)
                .at(35_000, Kind.SCALE_OUT, 0, 1)
                .assertAlwaysReaches(3, "STOP_CLIENTS", "as a learner", ADDS, "sends: promote", ADDS, "sends: promote");
    }

    @Test
    void aNodeIsReplaced() {
        KeptSchedule.of(1, 3, Version.V3_5, 60_000, Option.HOOKS, Option.SNAPSHOTS)
                .at(30_000, Kind.STOP_CLIENTS, 0, 25)
                .at(35_000, Kind.RETIRE, 1, 1)
                .assertReaches("STOP_CLIENTS", "as a learner", ADDS, "sends: promote", "sends: remove");
    }
}
