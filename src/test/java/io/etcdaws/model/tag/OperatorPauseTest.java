package io.etcdaws.model.tag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.model.aws.InstanceId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OperatorPauseTest {

    private final OperatorPause pause = Samples.pause();

    @Test
    void aConfirmationCountsOnlyForItsPause() {
        InstanceId node = new InstanceId("i-0123456789abcdef0");
        String seen = pause.confirmationWith(node);
        OperatorPause later = new OperatorPause(pause.from().plusSeconds(1), pause.until(), "bob", "", List.of());

        assertTrue(OperatorPause.parse(pause.tag(), seen).orElseThrow().isConfirmedBy(node));
        assertEquals(Optional.of(later), OperatorPause.parse(later.tag(), seen));
    }

    @Test
    void aTagWithoutAnEndIsNoPause() {
        assertEquals(Optional.empty(), OperatorPause.parse("for ever and ever", ""));
    }

    @Test
    void endsByEitherClock() {
        assertTrue(pause.holds(pause.from(), Duration.ofMinutes(59)));
        assertFalse(pause.holds(pause.from(), Duration.ofHours(1)));
        assertFalse(pause.holds(pause.until(), Duration.ZERO));
    }
}
