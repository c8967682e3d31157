package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static io.etcdaws.membership.rules.Decisions.assertFile;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.Observation;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.etcd.FreeDiskSpace;
import io.etcdaws.platform.config.Defaults;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a node joins, whether as a learner or as a voter, and how it starts after it was added. */
class JoinClusterRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The operator chooses.
            once     | learner | serving           | learner | join-as is learner
            periodic | voter   | serving           | voter   | not a member yet
            # A learner is promoted when it has caught up, so joining cannot break the quorum.
            periodic | auto    | serving           | learner | not a member yet
            # etcd 2 and 3.3 have no learners.
            periodic | auto    | version 3.3.27 v2 | voter   | keeps its quorum
            """)
    void theFourthMemberJoinsAs(String mode, String joinAs, String etcd, String role, String reason) {
        Scene scene = Scene.of("d").set("mode", mode).set("join-as", joinAs);
        scene.nodes("a voter " + etcd + " leader", "b voter " + etcd, "c voter " + etcd, "d not-serving");
        assertDecides("join-cluster", "add http://10.0.0.4:2380 as a " + role, reason, scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # data  | free bytes | with the log | leader's database | joins
            empty   | 197999999  | true         | 70/10             | false
            empty   | 198000000  | true         | 70/10             | true
            empty   | 69999999   | false        | 70/10             | false
            empty   | 70000000   | false        | 70/10             | true
            # An unknown figure is not zero, and a directory that nobody has named may not be etcd's.
            empty   |            | true         | 70/10             | true
            empty   | 0          | true         | 0/0               | true
            unknown | 0          | true         | 70/10             | true
            """)
    void aNodeJoinsUnlessTheDatabaseOfTheLeaderIsKnownNotToFit(
            String data, Long free, boolean hasLog, String database, boolean joins) {
        for (String mode : List.of("once", "periodic")) {
            Scene scene = Scene.of("c").set("mode", mode).data(data);
            scene.nodes("a leader database " + database, "b voter database 900/10", "c not-serving");
            Observation seen = scene.observation()
                    .with(Defaults.of(StoppedEtcdExamination.NONE)
                            .with("freeSpace", Optional.ofNullable(free).map(it -> new FreeDiskSpace(it, hasLog)))
                            .build());
            Decision decision = Decider.decide(seen, scene.policy());

            assertEquals(joins, decision instanceof Decision.ChangeMembership, decision::toString);
            assertEquals(!joins, decision.reason().why().contains(" MB free, but the leader's database has 70 MB"));
        }
    }

    @Test
    void aFullDiskNeverKeepsEtcdFromItsOwnData() {
        Scene scene = Scene.of("c").once().data("member 3 of c1 disk-full");
        scene.nodes("a leader database 900/800", "b voter", "c voter not-serving");

        assertInstanceOf(Decision.WritePeersFile.class, scene.decide());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A second voter would stop the cluster until its etcd starts.
            once     | auto  | version 3.5.16        | learner | stop a cluster of one
            # A new cluster reports version 3.0.0 for a few seconds, regardless of its members' versions.
            periodic | auto  | cluster-version 3.0.0 | learner | becomes a voter when it is up to date
            # Without learner support, the operator may accept the outage.
            once     | voter | version 3.3.27 v2     | voter   | membership.join-as is voter
            """)
    void theSecondMemberJoinsAs(String mode, String joinAs, String etcd, String role, String reason) {
        Scene scene = Scene.of("b").set("mode", mode).set("join-as", joinAs);
        scene.nodes("a leader " + etcd, "b not-serving");
        assertDecides("join-cluster", "add http://10.0.0.2:2380 as a " + role, reason, scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The cluster version shows that all voters support learners. A sixth voter would raise the quorum.
            periodic | auto    | version 3.5.16                       | add http://10.0.0.6:2380 as a learner | becomes a voter when it is up to date
            # One member runs etcd 3.3, which does not support learners.
            periodic | auto    | version 3.4.23 cluster-version 3.3.0 | add http://10.0.0.6:2380 as a voter   | keeps its quorum
            # The versions of the silent voter and of the new cluster are only temporarily unknown.
            once     | learner | cluster-version 3.0.0                | wait for others                       | every voter to answer
            """)
    void theClusterVersionDecidesAboutLearnersWhileAVoterIsSilent(
            String mode, String joinAs, String etcd, String decided, String reason) {
        Scene scene = Scene.of("f").set("mode", mode).set("join-as", joinAs);
        scene.nodes("a leader " + etcd, "b voter " + etcd, "c voter " + etcd, "d voter " + etcd);
        assertDecides("join-cluster", decided, reason, scene.nodes("e voter silent", "f not-serving"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Its replacement will join instead.
            once     | Terminating:Wait    | join-cluster    | refuse             | If the group needs a replacement
            # It is not in service yet, and may be stopped at any time.
            once     | Warmed:Running      | join-cluster    | wait for others    | leave the warm pool
            # Otherwise the launch hook would expire, and the group would abandon the instance.
            periodic | Warmed:Pending:Wait | enter-warm-pool | complete launching | goes to the warm pool
            """)
    void anInstanceThatIsNotExpectedDoesNotJoin(String mode, String state, String rule, String decided, String reason) {
        Scene scene = Scene.of("d").set("mode", mode).desired(3);
        assertDecides(rule, decided, reason, scene.nodes("a leader", "b voter", "c voter", "d not-serving, " + state));
    }

    @ParameterizedTest
    @CsvSource({
        "serving, serving, InService, promote d, wait for others",
        // The learner cannot reach a quorum.
        "serving, no-quorum, InService, wait for others, wait for others",
        // The learner has left the group, so etcd is asked for room beside it.
        "serving, serving, running outside 1h 9, add http://10.0.0.5:2380 as a learner, add http://10.0.0.5:2380 as a learner",
        // Only one of three voters is healthy, and a promotion would enlarge the quorum.
        "no-quorum, serving, InService, wait for others, wait for others"
    })
    void onlyTheOneShotModePromotesALearnerAndOnlyOneOfTheGroupThatServes(
            String others, String learner, String instance, String once, String periodic) {
        Scene scene = Scene.of("e")
                .nodes(
                        "a leader",
                        "b voter " + others,
                        "c voter " + others,
                        "d learner " + learner + ", " + instance,
                        "e not-serving")
                .set("join-as", "learner");
        assertDecides(once, scene);
        assertDecides(periodic, scene.periodic());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The group has one learner at a time, and this one is still behind.
            c | a leader index 5000; b learner index 1; c not-serving      | wait for others | one learner at a time
            # A terminating learner would otherwise block the join until its hook expires.
            c | a leader; b learner, Terminating:Wait; c not-serving       | promote b       | one learner at a time
            # That etcd may run as another member, and would not become the added one.
            c | a leader; b voter; c hangs                                 | wait until safe | another etcd already runs here
            # The list is compared at each first start, so joins go one at a time.
            e | a leader; b voter; c voter; d voter unnamed; e not-serving | wait for others | or for that instance to be terminated
            # Two of three voters are healthy. A fourth voter would raise the quorum to three before it starts.
            d | a leader; b voter; c voter not-serving; d not-serving      | wait for others | needs 3 healthy voters and has 2; i-0000000c is not healthy
            # etcd 2 and 3.3 have no learners.
            b | a leader version 3.3.27 v2; b not-serving                  | refuse          | set membership.join-as to voter
            """)
    void aNodeDoesNotAddItselfYet(String self, String nodes, String decided, String reason) {
        assertDecides("join-cluster", decided, reason, Scene.of(self).nodes(nodes.split("; ")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c running outside 1m 4   |       | add http://10.0.0.4:2380 as a learner | not a member yet
            - not-found outside 1m 4 |       | add http://10.0.0.4:2380 as a learner | not a member yet
            c running outside 1m 4   | c 5s  | remove c                              | accepts no further learner
            - not-found outside 1m 4 | c 5s  | wait until safe                       | etcdctl member remove 3
            # The instance may return, or the answer of AWS may be incomplete.
            c running outside 59s 4  | c 5s  | wait until safe                       | raise etcd's --max-learners
            # The limit may have been raised, or another learner may have left.
            c running outside 1m 4   | c 60s | add http://10.0.0.4:2380 as a learner | not a member yet
            c running outside 1m 4   | e 5s  | add http://10.0.0.4:2380 as a learner | not a member yet
            """)
    void besideALearnerOutsideTheGroupItAsksEtcdFirst(String instance, String refused, String decided, String reason) {
        Scene scene = Scene.of("d")
                .periodic()
                .nodes("a leader", "b voter", "d not-serving")
                .members("a", "b", "3 replica 10.0.0.3 learner")
                .peer("10.0.0.3", "serving")
                .sighting("c", instance);
        if (refused != null) {
            scene.set("learner-refused", refused);
        }
        assertDecides(decided.equals("remove c") ? "remove-stuck-learner" : "join-cluster", decided, reason, scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A foreign cluster answers at a reused address. Joining there would add this node to somebody else's cluster.
            a voter no-quorum; b voter serving leader cluster beef as 9, outside; c voter silent, outside | no quorum
            # A member that waits with its data proves that a cluster exists. No second cluster may form.
            a voter holds-data; b voter unasked, outside; c voter unasked, outside                        | has data
            # Without the leader or a majority, no list is trusted: the peer that answers may be partitioned or removed.
            a voter silent; b voter; c voter silent                                                       | its leader does not answer
            """)
    void aNewNodeWaitsForQuorum(String members, String reason) {
        Scene scene = Scene.of("d").nodes(members.split("; ")).nodes("d not-serving");
        assertDecides("wait-for-quorum", "wait until safe", reason, scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # An etcd started by mistake has quorum alone. It would take all new nodes from the group's own cluster.
            b serving no-quorum cluster 2b as 9
            # The serving cluster may have been started by mistake while the other one waits for quorum.
            b holds-data cluster 2b
            """)
    void aNewNodeDoesNotJoinBesideAnotherCluster(String other) {
        Scene scene = Scene.of("d").nodes("a leader", other, "c not-serving", "d not-serving");
        assertDecides("several-clusters", "wait until safe", "members of another cluster", scene.desired(3));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The list has changed since the bootstrap. With state new, etcd would compute another cluster id and wait forever.
            c | a leader; b voter; c voter never-started; d voter                     | a b c d
            # The node crashed after it was added to a cluster of one, which has no quorum until this node starts.
            b | a voter no-quorum; b voter unnamed                                    | a b
            # After a crash between the addition and the write, the next run must not add the node twice.
            d | a leader; b voter; c voter; d voter unnamed                           | a b c d
            # Unstarted members get unique names. etcd rejects an empty name, and merges entries that share a name.
            d | a leader; b voter; c voter; d voter unnamed; e learner unnamed        | a b c d e
            # An unstarted member without a known instance is named by its id.
            d | a leader; b voter; c voter; d voter unnamed; e voter unnamed, outside | 5=http://10.0.0.5:2380 a b c d
            """)
    void anAddedMemberWritesExistingWithAllMembers(String self, String nodes, String file) {
        Scene scene = Scene.of(self).nodes(nodes.split("; "));
        assertDecides("start-as-added-member", "write existing", "has added this node", scene);
        assertFile(file, scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a voter never-started holds-data cluster c2; b leader; c voter        | wait until safe | would ask 10.0.0.1
            a voter silent; b voter never-started holds-data cluster c2; c leader | wait until safe | would ask 10.0.0.2
            a leader; b voter never-started holds-data cluster c2; c voter        | write existing  | has added this node
            """)
    void anAddedMemberWaitsIfEtcdWouldAskAnotherCluster(String nodes, String decided, String reason) {
        Scene scene = Scene.of("f").nodes((nodes + "; d voter; e voter; f learner unnamed").split("; "));
        assertDecides("start-as-added-member", decided, reason, scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # No firewall blocks a node's own address, so silence means a hung etcd that has data.
            c | a leader; b voter; c voter silent                                  | stop etcd on this node
            # The configured data directory may be wrong, because the running etcd has its data somewhere.
            c | a leader; b voter; c voter                                         | set etcd.data-dir
            # Too few voters are healthy. The leader answered before they were lost.
            d | a leader; b voter silent; c voter not-serving; d voter not-serving | needs 2 healthy voters and has 1
            """)
    void aMemberWithAnEmptyDiskIsNotReplacedWhileThatIsUnsafe(String self, String nodes, String reason) {
        Scene scene = Scene.of(self).nodes(nodes.split("; ")).data("empty");
        assertDecides("replace-lost-disk", "wait until safe", reason, scene);
    }
}
