package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.etcd.EtcdConfigFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecondClusterRulesTest {

    private static Decision decide(Scene scene) {
        return Decider.decide(scene.observation(), scene.policy());
    }

    @ParameterizedTest
    @CsvSource({
        "c1, a leader, b voter, REFUSE_SECOND_CLUSTER",
        "production, a leader, b voter, REFUSE_SECOND_CLUSTER",
        "c1, a voter holds-data, b voter holds-data, REFUSE_SECOND_CLUSTER",
        "c1, a voter holds-data, b voter not-serving, REFUSE_SECOND_CLUSTER",
        "c9, a voter silent, b voter not-serving, START_WITH_OWN_DATA",
        "forming f0, a voter silent, b voter not-serving, START_WITH_OWN_DATA",
        "c1, a voter holds-data cluster c9, b voter not-serving, START_WITH_OWN_DATA",
        "c9, a leader, b voter, START_WITH_OWN_DATA",
        "c7, a leader, b voter, REFUSE_SECOND_CLUSTER"
    })
    void otherDataStartsOnlyIfTheTagOrMostInstancesHaveItsCluster(String tag, String a, String b, Rule rule) {
        assertEquals(
                rule,
                decide(Scene.of("c").tag(tag).nodes(a, b, "c voter not-serving").data("member 3 of c9"))
                        .reason()
                        .rule());
    }

    /** The first ids are those of an etcd without any option. */
    @ParameterizedTest
    @CsvSource({
        "10276657743932975437, true, c1, true",
        "10276657743932975437, false, c1, false",
        "10276657743932975437, true, cdf818194e3a8c32, false",
        "3, true, c1, false"
    })
    void aConfigurationFileStopsOnlyAnEtcdThatHasJustFormedItsOwnCluster(
            String member, boolean firstStart, String tag, boolean stops) {
        Scene scene = Scene.running("a", "a not-serving", "b not-serving")
                .tag(tag)
                .data("member " + member + " of cdf818194e3a8c32")
                .with(new EtcdConfigFile("/e.yml", EtcdConfigFile.Source.PROCESS, firstStart));
        assertEquals(stops, decide(scene) instanceof Decision.StopEtcd);
    }

    @Test
    void aPauseLetsNoSecondClusterStart() {
        Scene scene = Scene.of("c")
                .paused()
                .nodes("a leader", "b voter", "c voter not-serving")
                .data("member 3 of c9");
        assertEquals(Rule.REFUSE_SECOND_CLUSTER, decide(scene).reason().rule());
    }
}
