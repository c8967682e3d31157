package io.etcdaws.membership;

import static io.etcdaws.membership.Decisions.assertDecides;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests whether a node joins as a learner or as a voter, and what it does about another learner. */
class JoiningTest {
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
    @CsvSource({
        "serving, serving, InService, promote d, wait for others",
        // The learner cannot reach a quorum.
        "serving, no-quorum, InService, wait for others, wait for others",
        // The learner has left the group, so it is removed.
        "serving, serving, running outside 1h 9, remove d, remove d",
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
            # etcd allows one learner at a time, so a one-shot run promotes it in order to join.
            c | a leader; b learner; c not-serving                         | promote b       | one learner at a time
            # That etcd may run as another member, and would not become the added one.
            c | a leader; b voter; c silent                                | wait until safe | another etcd already runs here
            # The list is compared at each first start, so joins go one at a time.
            e | a leader; b voter; c voter; d voter unnamed; e not-serving | wait for others | to start, or its instance to be terminated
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
