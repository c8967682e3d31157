package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.OwnDataAgreement;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotScheduleTest {
    private static final Duration INTERVAL = Duration.ofMinutes(30);

    /** Three voters, of which the first leads, and a learner. */
    private static Scene scene(String self) {
        return Scene.running(self, "a leader", "b voter", "c voter", "d learner");
    }

    @ParameterizedTest
    @CsvSource({"b, 0, true", "c, 1, true", "a, 2, true", "d, 3, false"})
    void followersComeBeforeTheLeaderAndLearnersNever(String self, int rank, boolean eligible) {
        assertEquals(
                new SnapshotSchedule(rank, eligible),
                SnapshotSchedule.of(scene(self).observation(), OwnDataAgreement.UNKNOWN));
    }

    @Test
    void skipsAMemberThatDoesNotServe() {
        Scene scene = scene("c").peer("b", "silent");

        assertEquals(new SnapshotSchedule(0, true), SnapshotSchedule.of(scene.observation(), OwnDataAgreement.UNKNOWN));
    }

    @ParameterizedTest
    @CsvSource({"b, 0, true", "a, 1, true", "c, 2, false"})
    void besideASecondClusterOnlyMembersOfTheTaggedOneHaveATurn(String self, int rank, boolean eligible) {
        Scene scene = Scene.running(self, "a leader", "b voter", "c voter serving leader list other cluster c2")
                .list("other", "c");

        assertEquals(
                new SnapshotSchedule(rank, eligible),
                SnapshotSchedule.of(scene.observation(), OwnDataAgreement.UNKNOWN));
    }

    @Test
    void theNextNodeWaitsForATenthOfTheInterval() {
        Instant due = Instant.parse("2026-01-01T12:30:00Z");

        assertEquals(due, SnapshotSchedule.lastDue(due, INTERVAL));
        assertEquals(due, SnapshotSchedule.lastDue(due.plus(INTERVAL).minusMillis(1), INTERVAL));
        assertTrue(new SnapshotSchedule(0, true).hasCome(due, INTERVAL));
        assertFalse(new SnapshotSchedule(1, true).hasCome(due.plusSeconds(179), INTERVAL));
        assertTrue(new SnapshotSchedule(1, true).hasCome(due.plusSeconds(180), INTERVAL));
    }
}
