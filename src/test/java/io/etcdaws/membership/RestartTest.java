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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Two members with one id would vote, and acknowledged writes could be lost.
            c | a leader; b voter; c voter not-serving                           | member 1 of c1 written-on a
            # etcd-aws was not installed when the disk was copied, so there is no note beside the data.
            c | a leader; b voter; c voter not-serving                           | member 1 of c1
            # With the copy, the cluster would have a quorum that lacks acknowledged writes.
            d | a voter silent; b voter silent; c voter no-quorum; d not-serving | member 1 of c1
            """)
    void refusesACopyOfTheFirstMembersData(String self, String nodes, String data) {
        Scene scene = Scene.of(self).nodes(nodes.split("; ")).data(data);
        assertDecides("refuse-copied-data", "refuse", "copied from instance i-0000000a", scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A quorum of the old cluster would serve beside the new one.
            a leader; b voter; c voter not-serving      | set aside       | was replaced by c1
            # Until then it may be the only data there is.
            a not-serving; b not-serving; c not-serving | wait for others | cluster c1 to serve
            """)
    void dataOfAReplacedClusterIsSetAsideWhenItsSuccessorServes(String nodes, String decided, String reason) {
        Scene scene = Scene.of("c").nodes(nodes.split("; ")).data("member 3 of c9");
        assertDecides("set-aside-old-data", decided, reason, scene.tag("c1 replaces c9"));
    }
}
