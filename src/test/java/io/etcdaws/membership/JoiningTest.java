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
}
