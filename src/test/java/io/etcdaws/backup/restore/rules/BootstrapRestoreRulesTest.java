package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.config.Defaults;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BootstrapRestoreRulesTest {
    private static final String SOURCE = "s3://old/etcd";

    private static Observation seen(String self, String nodes, String tag) {
        Scene scene = Scene.of(self)
                .desired(3)
                .nodes(nodes.replace("idle", "not-serving").split("; "));
        return (tag.isEmpty() ? scene : scene.tag(tag)).observation();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    a | a idle; b idle; c idle   | ''                                     | RESTORE
    b | a idle; b idle; c idle   | ''                                     | WAIT
    a | a idle                   | ''                                     | WAIT
    a | a idle; b idle; c silent | ''                                     | WAIT
    a | a idle; b idle; c idle   | restoring c1 on i-0000000b             | WAIT
    b | a idle; b idle; c idle   | restoring c1 on i-0000000b             | RESTORE
    a | a idle; b idle; c idle   | restoring c1 on i-0000000d             | RESTORE
    a | a idle; b idle; c idle   | restoring c2 on i-0000000d replaces c1 | SKIP
    a | a idle; b idle; c idle   | c1                                     | SKIP
    a | a idle; b idle; c idle   | forming c2 replaces c1                 | SKIP
    a | a idle; b idle; c idle   | v2 of a later version                  | SKIP
    """)
    void oneNodeOfANewGroupRestores(String self, String nodes, String tag, BootstrapRestoreRules.Action action) {
        assertEquals(action, BootstrapRestoreRules.next(seen(self, nodes, tag)).action());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    ''                         | NONE   | no objection
    restoring c1 on i-0000000a | NONE   | no objection
    restoring c1 on i-0000000a | MARK   | lose any later writes: etcd-aws snapshot restore s3://old/etcd
    ''                         | MARK   | has restored a backup before
    ''                         | BACKUP | that backup: etcd-aws snapshot restore latest
    c1                         | NONE   | tag names cluster c1
    """)
    void aGroupThatMayHaveServedNeverBeginsAgain(String tag, BootstrapRestoreRules.Trace trace, String expected) {
        String said = BootstrapRestoreRules.objection(seen("a", "a idle; b idle; c idle", tag), trace, SOURCE)
                .map(it -> it.toString().replace("\n ", ""))
                .orElse("no objection");

        assertTrue(said.contains(expected), said);
    }

    @Test
    void anEmptyClusterFormsOnlyAfterAnOperatorHasGivenOneUp() {
        DecisionPolicy policy = Defaults.POLICY
                .with("bootstrap.restoreFrom", Optional.of(new DecisionPolicy.RestoreFrom(SOURCE, false)))
                .build();
        String nodes = "a idle; b idle; c idle";

        assertTrue(Decider.decide(seen("a", nodes, ""), policy).reason().why().contains("forms no empty cluster"));
        Scene flagged = Scene.of("a")
                .desired(3)
                .nodes("a not-serving", "b not-serving", "c not-serving")
                .tag("c1")
                .set("force-empty-cluster", "c1");
        var announced = InitialClusterBuilder.idOf(((Decision.WritePeersFile) flagged.decide()).content());
        assertTrue(Decider.decide(seen("a", nodes, "forming " + announced + " replaces c1"), policy)
                .reason()
                .why()
                .contains("gave up cluster c1"));
    }
}
