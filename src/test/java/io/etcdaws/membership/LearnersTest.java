package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.ClusterFinder.Quorate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 3, a learner beside two voters, of which member 1 leads at index 50000. */
class LearnersTest {
    private final Scene scene =
            Scene.of("a").settled().nodes("a leader index 50000", "b voter index 50000", "c learner index 50000");

    private String verdict() {
        Observation observation = scene.observation();
        if (!(ClusterFinder.find(observation) instanceof Quorate quorate)) {
            throw new AssertionError("no quorum");
        }
        Learners learners = new Learners(quorate.view(), observation, Duration.ofMinutes(5));
        List<Member> ready = learners.ready();
        String stuck = learners.stuck().isEmpty() ? "waits" : "stuck";
        return ready.isEmpty() ? stuck : learners.stuck().isEmpty() ? "ready" : "ready and stuck";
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
        scene.peer("c", seen);
        assertEquals(verdict, verdict());
    }

    @Test
    void noLearnerHasCaughtUpIfTheLeadersIndexIsUnknown() {
        scene.peer("a", "serving leader index 0");
        assertEquals("waits", verdict());
        scene.peer("a", "serving index 50000");
        assertEquals("waits", verdict());
    }

    @Test
    void aLearnerThatHasNotStartedHasNotCaughtUp() {
        scene.members("a", "b", "c unnamed learner");
        assertEquals("waits", verdict());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Terminating:Wait", "Terminating", "Detaching", "Warmed:Running"})
    void aLearnerOfAnInstanceThatTheGroupDoesNotExpectIsNotReady(String lifecycle) {
        Scene other = Scene.of("a").settled().nodes("a leader", "c learner, " + lifecycle);
        Observation observation = other.observation();
        ClusterView view = ((Quorate) ClusterFinder.find(observation)).view();
        assertEquals(List.of(), new Learners(view, observation, Duration.ofMinutes(5)).ready());
    }

    @ParameterizedTest
    @CsvSource({"4m, waits", "5m, stuck", "1h, stuck"})
    void aLearnerIsStuckAfterItsTimeWithoutProgress(String idle, String verdict) {
        scene.peer("c", "serving index 100").learnerIdle("c", idle);
        assertEquals(verdict, verdict());
    }

    @ParameterizedTest
    @ValueSource(strings = {"forming cluster c1", "holds-data"})
    void aLearnerMayReceiveALargeSnapshotForLong(String seen) {
        scene.peer("c", seen).learnerIdle("c", "49m");
        assertEquals("waits", verdict());
        scene.learnerIdle("c", "50m");
        assertEquals("stuck", verdict());
    }

    @Test
    void aLearnerThatHasCaughtUpIsNeverStuck() {
        scene.learnerIdle("c", "1h");
        assertEquals("ready", verdict());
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
                .learnerIdle("c", "1h");
        assertEquals(verdict, verdict());
    }

    @Test
    void aLearnerWithAStrangeNameWhoseInstanceNobodyLookedUpIsLeftAlone() {
        scene.members("a", "b", "3 etcd3 10.9.9.9 learner")
                .peer("c", "not-serving")
                .peer("10.9.9.9", "not-serving")
                .learnerIdle("c", "1h");
        assertEquals("waits", verdict());
    }
}
