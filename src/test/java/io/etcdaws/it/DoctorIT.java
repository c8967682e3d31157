package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Tools.Etcd;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code doctor} says about the versions of real etcd releases. */
class DoctorIT extends WholeProgramTest {
    @ParameterizedTest
    @CsvSource({"V3_5, 3.6, is too old for an upgrade to 3.6", "CURRENT, 3.7, ok    upgrade: ready for the upgrade"})
    void saysWhetherEtcdCanBeUpgraded(Etcd version, String target, String finding) {
        LabNode node = groupOf(1, version).serving().node(0).knowingItsData();

        Result doctor = node.run("doctor", "--upgrade-to", target);

        assertTrue(doctor.stdout().contains(finding), doctor::toString);
    }
}
