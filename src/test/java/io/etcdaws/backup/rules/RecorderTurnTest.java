package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecorderTurnTest {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private static ChangeFile fileOf(int rank) {
        return new ChangeFile(2, 3, Samples.T0, rank, false);
    }

    @Test
    void theFirstNodeAlwaysRecordsAndTheOthersOnlyWhatIsOverdue() {
        assertTrue(new RecorderTurn(0, true, false, Optional.empty()).hasCome(Duration.ZERO, INTERVAL));
        assertFalse(new RecorderTurn(1, true, false, Optional.empty()).hasCome(Duration.ofSeconds(8), INTERVAL));
        assertTrue(new RecorderTurn(2, true, false, Optional.empty()).hasCome(Duration.ofSeconds(10), INTERVAL));
        assertFalse(new RecorderTurn(0, false, false, Optional.empty()).hasCome(Duration.ofHours(1), INTERVAL));
    }

    @Test
    void ofTwoStandInsOnlyTheLaterYields() {
        assertTrue(new RecorderTurn(2, true, false, Optional.empty()).yieldsTo(fileOf(1)));
        assertFalse(new RecorderTurn(1, true, false, Optional.empty()).yieldsTo(fileOf(2)));
    }
}
