package io.etcdaws.model;

import static io.etcdaws.Samples.M0;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how observations are described to operators. */
class ObservationTextTest {
    @ParameterizedTest
    @CsvSource({
        "PT0S, 0.0 s",
        "PT0.05S, 0.0 s",
        "PT4.96S, 4.9 s",
        "PT9.999S, 9.9 s",
        "PT10S, 10 s",
        "PT1M59.9S, 119 s",
        "PT2M, 2 min",
        "PT62M5S, 62 min 5 s",
        "PT-3S, 0.0 s",
        "PT" + Long.MAX_VALUE + "S, 153722867280912930 min 7 s"
    })
    void aDurationIsDescribedInSecondsOrMinutes(Duration duration, String said) {
        assertEquals(said, ObservationText.duration(duration));
    }

    @Test
    void aSightingSaysWhatIsKnownAndForHowLong() {
        assertEquals(
                "i-0000000c is unknown to EC2 and not in the group (seen 2 times in 12 s)",
                ObservationText.sighting(Lines.sighting("c not-found outside 12s 2")));
        assertEquals(
                "its instance is shutting-down and in the group (seen once)",
                ObservationText.sighting(Lines.sighting("- shutting-down in-group 0s 1")));
    }

    @Test
    void aSightingLastsUntilItsLastLookUp() {
        InstanceSighting first =
                InstanceSighting.once(Optional.empty(), InstanceState.STOPPED, true, M0.minus(Duration.ofSeconds(60)));
        InstanceSighting again = first.then(
                InstanceSighting.once(Optional.empty(), InstanceState.STOPPED, true, M0.minus(Duration.ofSeconds(20))));
        assertEquals(
                "its instance is stopped and in the group (seen 2 times in 40 s)", ObservationText.sighting(again));
    }

    @Test
    void anInstanceIsDescribedWithBothItsStates() {
        assertEquals(
                "i-0000000c (Pending:Wait, pending)",
                ObservationText.instance(Lines.instance("i-0000000c - Pending:Wait pending")));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0 B",
        "999, 999 B",
        "36864, 36 kB",
        "999999, 999 kB",
        "1000000, 1 MB",
        "8388608, 8.3 MB",
        "10999999, 10 MB",
        "2147483648, 2147 MB"
    })
    void aSizeIsRoundedDownInUnitsOf1000(long bytes, String text) {
        assertEquals(text, ObservationText.size(bytes));
    }
}
