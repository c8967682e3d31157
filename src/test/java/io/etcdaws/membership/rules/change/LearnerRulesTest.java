package io.etcdaws.membership.rules.change;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Lines;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.PeerState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 3, a learner beside two voters, of which member 1 leads at index 50000. */
class LearnerRulesTest {
    private final Scene scene =
            Scene.of("a").settled().nodes("a leader index 50000", "b voter index 50000", "c learner index 50000");

    private static String verdict(Scene scene) {
        LearnerRules learners = new LearnerRules(scene.view(), scene.observation());
        boolean stuck = learners.removeFirstStuck(Duration.ofMinutes(5)).isPresent();
        if (learners.promoteFirstReady().isEmpty()) {
            return stuck ? "stuck" : "waits";
        }
        return stuck ? "ready and stuck" : "ready";
    }

    @ParameterizedTest
    @CsvSource({
        "serving index 50000, ready",
        "serving index 49000, ready",
        // The leader was asked first, and it has written since.
        "serving index 60000, ready",
        "serving index 48999, waits",
        // It has applied nothing yet, or does not report its index.
        "serving index 0, waits",
        "serving no-quorum index 50000, waits",
        // Another member answers there.
        "serving as 9 index 50000, waits",
        "serving cluster c2 no-quorum index 50000, waits",
        "not-serving, waits",
        "silent, waits",
        "rejected, waits",
        "holds-data, waits"
    })
    void aLearnerHasCaughtUpIfItIsCloseToTheLeader(String seen, String verdict) {
        assertEquals(verdict, verdict(scene.peer("c", seen)));
    }

    @Test
    void noLearnerHasCaughtUpIfTheLeadersIndexIsUnknown() {
        assertEquals("waits", verdict(scene.peer("a", "serving leader index 0")));
        assertEquals("waits", verdict(scene.peer("a", "serving index 50000")));
    }

    @Test
    void aLearnerThatHasNotStartedHasNotCaughtUp() {
        assertEquals("waits", verdict(scene.members("a", "b", "c unnamed learner")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Terminating:Wait", "Terminating", "Detaching", "Warmed:Running"})
    void aLearnerOfAnInstanceThatTheGroupDoesNotExpectIsNotReady(String lifecycle) {
        assertEquals("waits", verdict(Scene.running("a", "a leader", "c learner, " + lifecycle)));
    }

    @ParameterizedTest
    @CsvSource({"4m, waits", "5m, stuck", "1h, stuck"})
    void aLearnerIsStuckAfterItsTimeWithoutProgress(String idle, String verdict) {
        assertEquals(verdict, verdict(scene.peer("c", "serving index 100").set("learners-idle", "c " + idle)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"forming cluster c1", "holds-data"})
    void aLearnerMayReceiveALargeSnapshotForLong(String seen) {
        assertEquals("waits", verdict(scene.peer("c", seen).set("learners-idle", "c 49m")));
        assertEquals("stuck", verdict(scene.set("learners-idle", "c 50m")));
    }

    @Test
    void aLearnerThatHasCaughtUpIsNeverStuck() {
        assertEquals("ready", verdict(scene.set("learners-idle", "c 1h")));
    }

    @ParameterizedTest
    @CsvSource({
        "unnamed, - not-found outside 1h 9, stuck",
        "i-0000000c, - not-found outside 1h 9, stuck",
        "etcd3, c running in-group 1h 9, stuck",
        "etcd3, - not-found outside 1h 9, waits"
    })
    void aLearnerWithoutAnInstanceIsForeign(String name, String sighting, String verdict) {
        scene.members("a", "b", "3 " + name + " 10.0.0.3 learner")
                .peer("c", "not-serving")
                .sighting("c", sighting)
                .set("learners-idle", "c 1h");
        assertEquals(verdict, verdict(scene));
    }

    @Test
    void aLearnerWithAStrangeNameWhoseInstanceNobodyLookedUpIsLeftAlone() {
        scene.members("a", "b", "3 etcd3 10.9.9.9 learner")
                .peers("c not-serving, 10.9.9.9 not-serving")
                .set("learners-idle", "c 1h");
        assertEquals("waits", verdict(scene));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # It blocks nobody. An operator may have added it, and it does no harm.
            running outside 1h 99 | unasked, outside
            # The AWS answer may be partial, or the instance may return.
            running outside 59s 4 | not-serving
            # A single answer may be wrong.
            running outside 1h 1  | not-serving
            # Only the joining node learns from etcd whether there is room for it.
            running outside 1h 99 | not-serving
            """)
    void aLearnerOutsideTheGroupStaysUntilItIsProvenToBlockAnInstance(String instance, String joiner) {
        Scene detached = Scene.running("a", "a leader", "b voter", "c learner, " + instance, "d " + joiner);
        assertDecides("wait-for-others", "wait for others", "to become a voter", detached);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # etcd allows one learner at a time, so no other node could join.
            a leader index 9000; b voter; c learner index 100               | c 5m | remove-stuck-learner | remove c        | no progress
            # Its node died between the addition and the start of its etcd.
            a leader; b voter; c learner unnamed                            | c 6m | remove-stuck-learner | remove c        | no progress
            # It has caught up, and an idle cluster has nothing to replicate. It is terminating, so it is not promoted either.
            a leader; b voter; c learner, Terminating:Wait                  | c 1h | wait-for-others      | wait for others | to become a voter
            # Too few voters are healthy to commit the removal.
            a leader; b voter silent; c voter silent; d learner not-serving | d 1h | wait-for-others      | wait for others | to become a voter
            """)
    void aLearnerWithoutProgressIsRemovedIfItIsBehindAndThereIsQuorum(
            String nodes, String idle, String rule, String decided, String reason) {
        Scene running = Scene.running("a", nodes.split("; "));
        assertDecides(rule, decided, reason, running.set("learners-idle", idle));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            once     | learner not-serving | 3m | remove d
            once     | learner unnamed     | 3m | remove d
            once     | learner not-serving | 2m | wait for others
            # It receives a snapshot.
            once     | learner holds-data  | 3m | wait for others
            # The leader's node removes it.
            periodic | learner not-serving | 1h | wait for others
            """)
    void withoutPeriodicModeAJoiningNodeRemovesTheLearnerThatKeepsItWaiting(
            String mode, String learner, String idle, String decided) {
        Scene joiner = Scene.of("e").nodes("a leader", "b voter", "c voter", "d " + learner, "e not-serving");

        assertDecides(decided, joiner.set("mode", mode).set("learners-idle", "d " + idle));
    }

    /** Learner e is healthy. Periodic mode, a joining node and the last check before the change must agree. */
    @ParameterizedTest
    @CsvSource({
        // The healthy voters are a quorum.
        "1, 1, true",
        "2, 2, true",
        "3, 2, true",
        "4, 3, true",
        // They are a quorum with the learner's vote.
        "2, 1, true",
        "4, 2, true",
        // Even with it, they are at most half of the voters.
        "3, 1, false",
        "4, 1, false"
    })
    void aHealthyLearnersVoteNeverCostsAQuorum(int voters, int healthy, boolean promoted) {
        Scene leader = withLearner(Scene.running("a"), voters, healthy);
        Scene joiner = withLearner(Scene.of("f"), voters, healthy).nodes("f not-serving");
        String expected = promoted ? "promote e" : "wait for others";

        assertDecides(expected, leader);
        assertDecides(expected, joiner.set("join-as", "learner"));
        QuorumCheck lastCheck = new QuorumCheck(new Promote(Lines.member("e learner")), leader.view());
        List<PeerState> probed = List.copyOf(leader.observation().peers().values());
        assertEquals(promoted, lastCheck.objection(probed).isEmpty());
    }

    private static Scene withLearner(Scene scene, int voters, int healthy) {
        scene.nodes("a leader", "e learner");
        for (int voter = 1; voter < voters; voter++) {
            scene.nodes("abcd".charAt(voter) + (voter < healthy ? " voter" : " voter silent"));
        }
        return scene;
    }
}
