package io.etcdaws.simulation.cause;

import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import io.etcdaws.simulation.kept.KeptSchedule;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node advises that is isolated from a healthy majority. */
@ExtendWith(QuietLog.class)
final class IsolatedAdviceSimulationTest {
    @ParameterizedTest
    @ValueSource(ints = {40, 41})
    void anIsolatedNodeStopsNothingWhetherTheOthersAreSilentOrSeemToHang(int seconds) {
        KeptSchedule.of(1, 3, Version.V3_5, 70_000)
                .at(25_000, Kind.ISOLATE, 2, seconds)
                .assertAlwaysReaches(1, "i-00000003 +is isolated, and advises nothing that would stop the cluster");
    }
}
