package io.etcdaws.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.config.Durations;
import io.etcdaws.platform.config.UserTime;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.List;

/** A duration is within its limits, and a time is read or refused by name. */
final class TimeTarget implements FuzzTarget {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-12-17T15:00:00+01:00[Europe/Berlin]");

    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.texts(
                "2026-12-17T12:00:00.5+01:00",
                "20261217T120000Z",
                "Thu Dec 17 12:00:00 PM UTC 2026",
                "@1797508800",
                "yesterday 13:00 Europe/Berlin",
                "1.5 hours ago",
                "1h30m",
                "P1DT1M30S ago");
    }

    @Override
    public void check(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        Durations.parse(text).ifPresent(it -> assertTrue(it.toNanos() > 0 && it.toDays() <= 30, text));
        try {
            assertEquals(text, UserTime.parse(text, NOW).text());
        } catch (IllegalArgumentException e) {
            assertTrue(String.valueOf(e.getMessage()).startsWith("'" + text + "' is not a time"), e.getMessage());
        }
    }
}
