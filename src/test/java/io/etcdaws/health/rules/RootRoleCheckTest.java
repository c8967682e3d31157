package io.etcdaws.health.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.health.rules.HealthCheckInput.DoctorFacts;
import io.etcdaws.health.rules.RootRoleCheck.Failure;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RootRoleCheckTest {
    private static final Failure DENIED = new Failure(Optional.of("agent"), true, "etcdserver: permission denied");

    private static HealthCheckInput with(String third) {
        return Diagnoses.input(
                Scene.running("b", "b leader", "c voter").nodes(third).data("member 2 of c1"));
    }

    private static Finding onPermissions(Failure failure) {
        DoctorFacts doctor = new DoctorFacts(
                Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        return Diagnoses.on(
                        HealthCheckName.PERMISSIONS,
                        Diagnosis.of(with("d voter").with(failure).with(doctor)))
                .getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "d not-serving, ETCD_DENIED",
        "d learner, ETCD_DENIED",
        "d voter not-serving, ETCD_STOPPED",
        "d voter silent, NO_ANSWER"
    })
    void itComesFirstOnlyIfItKeepsTheMembersFromChanging(String third, Kind first) {
        List<Finding> findings = Diagnosis.of(with(third).with(DENIED)).findings();

        assertTrue(RootRoleCheck.matters(with(third)));
        assertEquals(first, findings.getFirst().kind(), findings::toString);
        assertTrue(findings.stream().anyMatch(it -> it.kind() == Kind.ETCD_DENIED));
    }

    @Test
    void statusDoesNotAskInACompleteCluster() {
        assertFalse(RootRoleCheck.matters(with("d voter")));
    }

    @Test
    void onlyAUserThatHasLoggedInIsAdvisedToGetTheRole() {
        assertEquals(
                List.of(ExternalCommand.grantRootRole("agent")),
                onPermissions(DENIED).problem().fix().commands());
        for (Failure other : List.of(
                new Failure(Optional.empty(), true, "etcdserver: permission denied"),
                new Failure(Optional.empty(), true, "authentication failed"))) {
            assertTrue(onPermissions(other).fails());
            assertEquals(List.of(), onPermissions(other).problem().fix().commands());
        }
    }

    @Test
    void aCallWithoutAnAnswerProvesNothing() {
        Finding finding = onPermissions(new Failure(Optional.of("agent"), false, "no answer within 2 s"));

        assertEquals(Kind.CHECK_SKIPPED, finding.kind());
        assertFalse(finding.fails());
    }
}
