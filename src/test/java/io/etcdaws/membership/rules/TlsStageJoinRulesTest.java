package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.lifecycle.TlsStageJoinRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.platform.config.Defaults;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsStageJoinRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Its voters are plain.
            # group        | node   | has voted | advice, or it joins
            ''             |        | false     |
            off            |        | false     |
            trust          | TRUST  | false     |
            authentication | PEERS  | false     |
            closed         |        | false     |
            peers          | TRUST  | false     | tls enable
            trust          | PEERS  | false     | tls disable
            peers          | TRUST  | true      |
            closed         | TRUST  | true      | tls enable
            later          | CLOSED | true      | install the version
            """)
    void aNodeJoinsOnlyInTheStageOfItsCluster(String stage, TlsStage own, boolean hasVoted, String advice) {
        Scene scene = Scene.of("d").set("mode", "periodic").tlsStage(stage);
        scene.nodes("a leader", "b voter", "c voter", "d not-serving");
        if (hasVoted) {
            scene.mark("d", "c0 9 100");
        }

        Decision decision = Decider.decide(
                scene.observation(),
                Defaults.of(scene.policy())
                        .with("tlsStage", Optional.ofNullable(own))
                        .build());

        assertEquals(advice == null, decision instanceof Decision.ChangeMembership, decision::toString);
        assertTrue(advice == null || decision.toString().contains(advice), decision::toString);
    }

    @Test
    void anInstanceOfAnEarlierLaunchTemplateStaysOutOnceAMemberHasCertificates() {
        Scene scene = Scene.of("d").set("mode", "periodic").tlsStage("trust");
        scene.nodes("a leader", "b voter", "c voter", "d not-serving");
        Member trusting =
                Samples.member(1, "a", "http://10.0.0.1:2380", "http://10.0.0.1:2379", "https://10.0.0.1:2379");
        ClusterView view = scene.observation()
                .clusters()
                .withQuorum()
                .orElseThrow()
                .withMembers(List.of(trusting, Samples.B, Samples.C), Map.of());

        String decision = TlsStageJoinRules.ofSelf(view, scene.observation(), scene.policy(), Rule.JOIN_CLUSTER)
                .toString();

        assertTrue(decision.contains("in the launch template"), decision);
    }
}
