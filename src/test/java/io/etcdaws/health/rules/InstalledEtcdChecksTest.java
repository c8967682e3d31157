package io.etcdaws.health.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.platform.datadir.MissingEtcdutlAdvice;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstalledEtcdChecksTest {

    private Optional<Problem> missingTool = Optional.empty();

    /** An empty version cannot be read. */
    private List<Finding> checks(String installed, String ownEtcd, String others) {
        Scene scene = Scene.running("c").nodes("a leader " + others, "b voter " + others, "c " + ownEtcd);
        Optional<String> version = installed.isEmpty() ? Optional.empty() : Optional.of(installed);
        HealthCheckInput.DoctorFacts doctor = new HealthCheckInput.DoctorFacts(
                Optional.of(new HealthCheckInput.InstalledEtcd("/usr/bin/etcd", version, missingTool)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return Diagnoses.on(
                        HealthCheckName.VERSIONS,
                        Diagnosis.of(Diagnoses.input(scene).with(doctor)))
                .stream()
                .filter(it -> it.subject().orElseThrow().equals("i-0000000c"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"3.5.16, 3.6.18, 3.6", "3.7.5, 3.5.37, 3.5"})
    void namesBothVersionsIfThisEtcdCannotRunInTheCluster(String installed, String others, String cluster) {
        List<Finding> checks = checks(installed, "not-serving", "version " + others);

        assertEquals(1, checks.size());
        assertTrue(checks.getFirst().fails());
        Problem problem = checks.getFirst().problem();
        assertEquals(
                "/usr/bin/etcd on this node is etcd " + installed
                        + ", which cannot run in a cluster that has the version " + cluster,
                problem.text());
        assertEquals(List.of(EtcdAwsCommand.installEtcd(others)), problem.fix().commands());
    }

    @ParameterizedTest
    @CsvSource({
        "3.6.1, version 3.6.18",
        "3.7.5, version 3.6.18",
        "3.5.16, version 3.6.18 cluster-version 3.5.0",
        "3.5.16, version 3.6.18 cluster-version not_decided"
    })
    void acceptsAnUpgradeAndARollbackThatIsStillPossible(String installed, String others) {
        assertEquals(List.of(), checks(installed, "not-serving", others));
    }

    @Test
    void onlyWarnsWhileAnotherEtcdServesHere() {
        Finding check =
                checks("3.5.16", "voter version 3.6.18", "version 3.6.18").getFirst();

        assertFalse(check.fails(), check::toString);
    }

    @Test
    void aVersionThatCannotBeReadFailsUnlessEtcdServesHere() {
        assertTrue(checks("", "not-serving", "version 3.6.18").getFirst().fails());
        assertEquals(List.of(), checks("", "voter version 3.6.18", "version 3.6.18"));
    }

    @Test
    void aMissingEtcdutlIsAWarning() {
        missingTool = MissingEtcdutlAdvice.missingBeside(Optional.of("3.6.18"));

        Finding check =
                checks("3.6.18", "voter version 3.6.18", "version 3.6.18").getFirst();

        assertFalse(check.fails());
        assertEquals(missingTool, Optional.of(check.problem()));
    }
}
