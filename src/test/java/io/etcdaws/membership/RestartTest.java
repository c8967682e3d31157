package io.etcdaws.membership;

import static io.etcdaws.membership.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartTest {
    /** The data may be a copy, so it is only in use if this node's etcd serves as its member. */
    @ParameterizedTest
    @CsvSource({"serving, 1, true", "serving, 2, false", "not-serving, 1, false", "forming, 1, false"})
    void knowsWhichDataAreInUse(String here, long member, boolean inUse) {
        Observation seen = Scene.of("a")
                .nodes("a voter " + here, "b leader")
                .data("member " + member + " of c1")
                .observation();
        assertEquals(inUse, Restart.isInUse(seen));
    }

    @Test
    void dataWithoutItsLogNeverStartsAndIsNeverGivenAway() {
        Scene scene = Scene.of("a")
                .nodes("a not-serving, Terminating:Wait")
                .desired(1)
                .data("without-log");

        assertDecides("refuse", scene);
        assertDecides("hold terminating", scene.periodic().notice(Notice.Kind.TERMINATING));
    }

    @Test
    void ownDataStartsDespiteAForgottenForceFlagIfTheTagStillNamesItsCluster() {
        Scene scene = Scene.of("a").nodes("a not-serving").set("force-new-cluster", "c1");
        InstanceId self = scene.observation().self().id();
        DataDirectory data = Lines.data("member 1 of c1 written-on a");
        Function<Optional<ClusterTag>, Decision> withTag = tag -> Restart.decideWithoutPeers(
                        new Restart.Known(self, Optional.empty(), data, PeersFileState.CURRENT, tag, false),
                        scene.policy())
                .orElseThrow();

        assertInstanceOf(Decision.KeepPeersFile.class, withTag.apply(Optional.of(ClusterTag.parse("c1"))));
        assertInstanceOf(Decision.Refuse.class, withTag.apply(Optional.empty()));
    }
}
