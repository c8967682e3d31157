package io.etcdaws.health.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.check.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class TlsStageChecksTest {
    private static List<String> findings(Scene scene) {
        return Diagnosis.of(Diagnoses.input(scene)).findings().stream()
                .filter(it -> it.kind() == Finding.Kind.TLS_STAGE)
                .map(it -> it.problem().toString())
                .toList();
    }

    @Test
    void aClusterThatNoCommandHasChangedOrThatIsAtItsEndShowsNothing() {
        assertEquals(List.of(), findings(Scene.running("a", "a leader", "b voter", "c voter", "d not-serving")));
        assertEquals(
                List.of(),
                findings(Scene.running("a", "a leader", "b voter", "c voter", "d not-serving")
                        .tlsStage("off")));
    }

    @Test
    void itNamesTheMembersThatAreBehindAndAnInstanceThatStaysOut() {
        List<String> found = findings(Scene.running("a", "a leader", "b voter", "c voter", "d not-serving")
                .tlsStage("trust"));

        assertEquals(2, found.size(), found::toString);
        assertTrue(
                found.stream()
                        .anyMatch(it -> it.matches(
                                "(?s).*stage trust is under way, and waits for i-0000000a.*etcd-aws tls enable")),
                found::toString);
        assertTrue(
                found.stream().anyMatch(it -> it.matches("(?s)i-0000000d has not joined.*launch template.*")),
                found::toString);
    }
}
