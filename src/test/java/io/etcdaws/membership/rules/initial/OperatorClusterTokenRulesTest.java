package io.etcdaws.membership.rules.initial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Decisions;
import io.etcdaws.membership.rules.GroupTagRules;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.config.Defaults;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which cluster token the peers file has. The configured one is {@code etcd-cluster}. */
class OperatorClusterTokenRulesTest {
    private static final List<String> NAMES = List.of("i-0000000a", "i-0000000b");
    private static final String UNIQUE = BootstrapIdCalculator.token("etcd-cluster", NAMES, Optional.empty());

    @Test
    void aFirstClusterGetsAUniqueTokenOnlyIfEtcdHasNoneOfItsOwn() {
        Scene scene = Scene.of("a").nodes("a not-serving", "b not-serving");

        assertEquals(UNIQUE, token(decide(scene, true)));
        assertEquals("", token(decide(scene, false)));
        assertSays("etcd uses its own cluster token", decide(scene, false));
    }

    @Test
    void aReplacementAlwaysGetsTheTokenThatItsTagPredictsAndSaysSo() {
        Scene scene = Scene.of("a").nodes("a not-serving", "b not-serving").tag("c1");
        Decision tagging = decide(scene.set("force-empty-cluster", "c1"), false);
        assertSays("etcd must start without --initial-cluster-token", tagging);

        ClusterTag tag = new GroupTagRules(scene.observation(), scene.policy())
                .tagBefore(tagging)
                .orElseThrow()
                .tag();
        Scene other = Scene.of("b").nodes("a not-serving", "b not-serving").tag(tag.toString());
        assertEquals(tag.cluster(), idWith(token(decide(other, false))));
    }

    @Test
    void forceEmptyClusterWithoutAValueLeavesTheTokenToEtcd() {
        Scene scene = Scene.of("a").nodes("a not-serving", "b not-serving").tag("c1");
        Defaults<DecisionPolicy> forced = Defaults.of(scene.policy()).with("bootstrap.overrulesTag", true);

        assertEquals(
                "",
                token(Decider.decide(
                        scene.observation(),
                        forced.with("bootstrap.uniqueToken", false).build())));
        assertEquals(
                BootstrapIdCalculator.token("etcd-cluster", NAMES, Optional.of("c1")),
                token(Decider.decide(scene.observation(), forced.build())));
    }

    @ParameterizedTest
    @CsvSource({
        "prod, false, ''",
        "etcd-cluster, false, ''",
        "UNIQUE, false, UNIQUE",
        "prod, true, etcd-cluster",
        "etcd-cluster, true, etcd-cluster",
        "UNIQUE, true, UNIQUE"
    })
    void aPlainFileOfAMemberHasOnlyATokenThatCameFromSuchAFile(String formedWith, boolean unique, String written) {
        Scene scene = Scene.of("a").nodes("a voter not-serving", "b leader").set("cluster", idWith(formedWith));
        assertEquals(written.replace("UNIQUE", UNIQUE), token(decide(scene, unique)));
    }

    @ParameterizedTest
    @CsvSource({"prod, ''", "etcd-cluster, ''", "UNIQUE, UNIQUE"})
    void aLateNodeWithAPlainFileFormsTheClusterThatAnotherHasBegun(String formedWith, String written) {
        Scene scene = Scene.of("a").nodes("a not-serving", "b forming cluster " + idWith(formedWith));
        assertEquals(written.replace("UNIQUE", UNIQUE), token(decide(scene, false)));
    }

    @ParameterizedTest
    @CsvSource({"true, ''", "false, forming c2 replaces c1"})
    void aNodeThatMustWriteATokenWaitsIfOthersFormWithAnUnknownOne(boolean unique, String tag) {
        Scene scene = Scene.of("a").nodes("a not-serving", "b forming cluster " + idWith("prod"));
        Decision decision = decide(tag.isEmpty() ? scene : scene.tag(tag), unique);

        assertEquals("wait until safe", Decisions.kind(decision));
        assertSays("with another cluster token", decision);
    }

    private static String idWith(String token) {
        List<List<PeerUrl>> urls = List.of(List.of(Lines.peerUrl("10.0.0.1")), List.of(Lines.peerUrl("10.0.0.2")));
        return BootstrapIdCalculator.of(urls, token.replace("UNIQUE", UNIQUE)).toString();
    }

    private static Decision decide(Scene scene, boolean uniqueToken) {
        DecisionPolicy policy = Defaults.of(scene.policy())
                .with("bootstrap.uniqueToken", uniqueToken)
                .build();
        return Decider.decide(scene.observation(), policy);
    }

    private static String token(Decision decision) {
        assertEquals("write new", Decisions.kind(decision), Decisions.explanation(decision));
        return Decisions.content(decision).orElseThrow().token();
    }

    private static void assertSays(String words, Decision decision) {
        assertTrue(Decisions.explanation(decision).contains(words), Decisions.explanation(decision));
    }
}
