package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code doctor} says about clusters of real etcd. */
class DoctorIT extends WholeProgramTest {
    @ParameterizedTest
    @CsvSource({"V3_5, 3.6, is too old for an upgrade to 3.6", "CURRENT, 3.7, ok    upgrade: ready for the upgrade"})
    void saysWhetherEtcdCanBeUpgraded(Etcd version, String target, String finding) {
        LabNode node = groupOf(1, version).serving().node(0).knowingItsData();

        Result doctor = node.run("doctor", "--upgrade-to", target);

        assertTrue(doctor.stdout().contains(finding), doctor::toString);
    }

    @Test
    void namesTheZoneWhoseLossWouldCostTheQuorum() {
        LabGroup group = groupOf(4);
        // The fourth instance is in the zone of the first.
        group.node(1).terminate();
        group.nodes().remove(1);
        group.cloud().setDesired(3);

        String said = group.serving().node(0).run("doctor").stdout();

        assertTrue(
                said.contains(
                        "FAIL  group: the loss of availability zone us-east-1a would cost the quorum: it has 2 of the 3"),
                said);
    }
}
