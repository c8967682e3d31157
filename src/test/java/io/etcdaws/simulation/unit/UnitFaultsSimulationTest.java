package io.etcdaws.simulation.unit;

import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.kept.KeptSchedule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
@Tag("slow")
final class UnitFaultsSimulationTest {
    private static KeptSchedule with(Kind fault) {
        return KeptSchedule.of(2, 3, EtcdModel.Version.V3_5, 180_000, Plan.Option.HOOKS)
                .at(60_000, fault, 1, 6);
    }

    @Test
    void aForgottenForceNewClusterKeepsEtcdDownUntilItIsRemoved() {
        with(Kind.FORGET_FORCE_NEW_CLUSTER)
                .assertAlwaysReaches(
                        3,
                        "FORGET_FORCE_NEW_CLUSTER",
                        "the variable ETCD_FORCE_NEW_CLUSTER",
                        "removes ETCD_FORCE_NEW_CLUSTER",
                        "etcd starts as");
    }

    @Test
    void aNodeWithASmallQuotaJoinsOnlyWhenItIsRaised() {
        with(Kind.LAUNCH_WITH_SMALL_QUOTA)
                .assertAlwaysReaches(
                        3,
                        "LAUNCH_WITH_SMALL_QUOTA",
                        "would refuse writes",
                        "removes ETCD_QUOTA_BACKEND_BYTES",
                        "etcd starts as");
    }

    @Test
    void aNodeBehindAnHttpProxyJoinsWhenItIsRemoved() {
        with(Kind.LAUNCH_WITH_HTTP_PROXY)
                .assertAlwaysReaches(
                        3,
                        "LAUNCH_WITH_HTTP_PROXY",
                        "cannot fetch cluster info",
                        "removes HTTP_PROXY",
                        "etcd starts as");
    }
}
