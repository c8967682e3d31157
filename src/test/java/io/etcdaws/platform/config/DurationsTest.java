package io.etcdaws.platform.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "500ms, PT0.5S",
        "90s, PT90S",
        "5m, PT5M",
        "10 minutes, PT10M",
        "1h, PT1H",
        "30d, PT720H",
        "7us, PT0.000007S",
        "9nanos, PT0.000000009S",
        "PT1M30S, PT1M30S",
        "' 2 S ', PT2S",
        "30min, PT30M",
        "1h30m, PT90M",
        "1h 30min, PT90M",
        "'1 hour, 30 mins', PT90M",
        "1 hour and 30 minutes, PT90M",
        "1.5h, PT90M",
        "45 sec, PT45S",
        "2w, PT336H",
        "1wk, PT168H",
        ".5h, PT30M",
        "an hour, PT1H",
        "7\u00b5s, PT0.000007S",
    })
    void areReadAsPeopleSpellThem(String text, Duration duration) {
        assertEquals(Optional.of(duration), Durations.parse(text));
        assertEquals(Optional.of(duration), Durations.parse(Durations.spell(duration)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"500ms", "5s", "90s", "5m", "36h", "30d"})
    void areSpelledAsPeopleTypeThem(String text) {
        assertEquals(text, Durations.spell(Durations.parse(text).orElseThrow()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "s",
                "1,5s",
                "1h30",
                "1m30m",
                "1 month",
                "01:30",
                "5 parsecs",
                "1mo",
                "P1M",
                "1y",
                "1h.5m",
                "P"
            })
    @ValueSource(strings = {"0s", "-5s", "31d", "PT-1S", "9999999999s", "p30000000000d"})
    void needAUnitAndAreWithinLimits(String text) {
        assertEquals(Optional.empty(), Durations.parse(text));
    }
}
