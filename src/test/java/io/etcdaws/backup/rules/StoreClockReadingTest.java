package io.etcdaws.backup.rules;

import static io.etcdaws.Samples.M0;
import static io.etcdaws.Samples.T0;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreClockReadingTest {
    @ParameterizedTest
    @CsvSource({"5000, true", "5001, false"})
    void aSlowAnswerConfirmsNoClock(long millis, boolean isUsable) {
        assertEquals(isUsable, new StoreClockReading(M0, T0, M0.plus(Duration.ofMillis(millis))).isUsable());
    }
}
