package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecorderElectionTest {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private static ChangeFileName fileOf(int rank) {
        return new ChangeFileName(2, 3, Samples.T0, rank, false);
    }

    @Test
    void theFirstNodeAlwaysRecordsAndTheOthersOnlyWhatIsOverdue() {
        assertTrue(new RecorderElection(0, true, false, Optional.empty()).hasCome(Duration.ZERO, INTERVAL));
        assertFalse(new RecorderElection(1, true, false, Optional.empty()).hasCome(Duration.ofSeconds(8), INTERVAL));
        assertTrue(new RecorderElection(2, true, false, Optional.empty()).hasCome(Duration.ofSeconds(10), INTERVAL));
        assertFalse(new RecorderElection(0, false, false, Optional.empty()).hasCome(Duration.ofHours(1), INTERVAL));
    }

    @Test
    void ofTwoStandInsOnlyTheLaterYields() {
        assertTrue(new RecorderElection(2, true, false, Optional.empty()).yieldsTo(fileOf(1)));
        assertFalse(new RecorderElection(1, true, false, Optional.empty()).yieldsTo(fileOf(2)));
    }
}
