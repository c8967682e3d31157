package io.etcdaws.backup.restore.rules.recovery;

import static io.etcdaws.Samples.M0;
import static io.etcdaws.Samples.T0;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SignOfLifeTest {
    private static final Instant BY_NODE = T0.plusSeconds(3600);

    @Test
    void aMemberWhoseDataDiffersGivesNoSign() {
        Observation seen = Scene.running("a")
                .data("member 1 of c1")
                .nodes("a leader", "b voter", "c voter")
                .observation();

        assertTrue(SignOfLife.mayBeGiven(seen, OwnDataAgreement.UNKNOWN));
        assertFalse(SignOfLife.mayBeGiven(
                seen,
                new OwnDataAgreement(OwnDataAgreement.Verdict.DIFFERS, seen.identity(), Optional.empty(), List.of())));
    }

    @Test
    void aMemberOfASecondClusterGivesNoSign() {
        Scene scene = Scene.running("a", "a leader", "b serving leader list other cluster c2")
                .list("other", "b");

        assertTrue(SignOfLife.mayBeGiven(scene.observation(), OwnDataAgreement.UNKNOWN));
        assertFalse(SignOfLife.mayBeGiven(scene.tag("c2").observation(), OwnDataAgreement.UNKNOWN));
    }

    @Test
    void hasTheTimeOfTheStore() {
        assertEquals(
                Optional.of(T0.plusSeconds(7)),
                SignOfLife.timeOf(M0.plus(Duration.ofSeconds(7)), BY_NODE, true, Optional.of(M0.offsetOf(T0))));
    }

    @Test
    void hasTheTimeOfTheNodeOnlyIfThereIsNoStore() {
        assertEquals(Optional.of(BY_NODE), SignOfLife.timeOf(M0, BY_NODE, false, Optional.empty()));
        assertEquals(Optional.empty(), SignOfLife.timeOf(M0, BY_NODE, true, Optional.empty()));
    }
}
