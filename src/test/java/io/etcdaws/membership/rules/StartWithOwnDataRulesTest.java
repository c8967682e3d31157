package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static io.etcdaws.membership.rules.Decisions.assertFile;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.membership.rules.data.CopiedDataRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.TerminationNotice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartWithOwnDataRulesTest {
    /** The data may be a copy, so it is only in use if this node's etcd serves as its member. */
    @ParameterizedTest
    @CsvSource({"serving, 1, true", "serving, 2, false", "not-serving, 1, false", "forming, 1, false"})
    void knowsWhichDataAreInUse(String here, long member, boolean inUse) {
        Observation seen = Scene.of("a")
                .nodes("a voter " + here, "b leader")
                .data("member " + member + " of c1")
                .observation();
        assertEquals(inUse, CopiedDataRules.isInUse(seen));
    }

    @Test
    void dataWithoutItsLogNeverStartsAndIsNeverGivenAway() {
        Scene scene = Scene.of("a")
                .nodes("a not-serving, Terminating:Wait")
                .desired(1)
                .data("without-log");

        assertDecides("refuse", scene);
        assertDecides("hold terminating", scene.periodic().notice(TerminationNotice.Kind.TERMINATING));
    }

    @Test
    void ownDataStartsDespiteAForgottenForceFlagIfTheTagStillNamesItsCluster() {
        Scene scene = Scene.of("a").nodes("a not-serving").set("force-empty-cluster", "c1");
        scene.data("member 1 of c1 written-on a").set("peers-file", "true");

        assertInstanceOf(
                Decision.Refuse.class, Gates.withoutPeers(scene).decide().orElseThrow());
        assertInstanceOf(
                Decision.KeepPeersFile.class,
                Gates.withoutPeers(scene.tag("c1")).decide().orElseThrow());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The whole group was rebooted, and one node must start first.
            a | a not-serving; b silent; c silent                       | etcd can start
            # Another member waits, and the cluster needs this node to regain quorum.
            b | a voter holds-data; b voter not-serving; c voter silent | until more members start
            # The leader cannot be reached, but a restart does not need the member list.
            c | a voter silent; b voter; c voter not-serving            | no reliable member list
            """)
    void aNodeWithDataRestartsWithItsPeersFile(String self, String nodes, String reason) {
        Scene scene = Scene.of(self).nodes(nodes.split("; ")).data("holds-data");
        assertDecides("start-with-own-data", "keep peers file", reason, scene.set("peers-file", "true"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Unseen data may be gone, and the old file may say new. With existing, etcd fails instead of forming a cluster.
            silent      | unknown    | true
            # The file was lost or never written. If the data is lost too, existing also makes etcd fail.
            not-serving | holds-data | false
            """)
    void aRebootedNodeOfATaggedGroupGetsAFileThatCannotFormACluster(String others, String data, String hasFile) {
        Scene scene = Scene.of("a").tag("c1").data(data).set("peers-file", hasFile);
        scene.nodes("a not-serving", "b " + others, "c " + others);
        assertDecides(
                "start-with-own-data",
                "write existing",
                data.equals("unknown") ? "cannot see" : "etcd can start",
                scene);
        assertFile("a b c", scene);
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # An etcd that has the data open would keep writing to files that have moved.
            once     | silent      | member 9 of c1 written-on c | stop etcd on this node
            # In periodic mode etcd may start at any time, and data that moves under a running etcd is lost.
            periodic | not-serving | member 9 of c1              | systemctl restart etcd
            """)
    void dataOfARemovedMemberIsNotSetAsideWhileEtcdMayRun(String mode, String etcd, String data, String reason) {
        Scene scene = Scene.of("c").set("mode", mode).nodes("a leader", "b voter", "c " + etcd);
        assertDecides("set-aside-old-data", "wait until safe", reason, scene.data(data));
    }
}
