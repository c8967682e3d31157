package io.etcdaws.platform.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserTimeTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-12-17T15:00:00+01:00[Europe/Berlin]");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-12-17T12:00:00Z",
                "2026-12-17 12:00:00Z",
                "2026-12-17T12:00Z",
                "2026-12-17T120000Z",
                "20261217T120000Z",
                "2026-12-17t12:00:00z",
                "2026-12-17T12:00:00.000Z",
                " '2026-12-17T12:00:00Z'\r",
                "2026-12-17 12:00 UTC",
                "2026-12-17T13:00:00+01:00",
                "2026-12-17T13:00:00+0100",
                "2026-12-17 13:00:00+01",
                "2026-12-17T07:00:00-05:00",
                "2026-12-17T17:30+05:30",
                "2026-12-17T13:00:00,000000000+01:00",
                "2026-12-17 13:00",
                "2026/12/17 13:00:00",
                "2026-12-17 13:00 CET",
                "2026-12-17 04:00 PST",
                "2026-12-17 07:00 America/New_York",
                "2026-12-17 12:00:00 +0000 UTC",
                "Thu Dec 17 12:00:00 UTC 2026",
                "Thu Dec 17 12:00:00 PM UTC 2026",
                "Thu 17 Dec 2026 01:00:00 PM CET",
                "Thu, 17 Dec 2026 12:00:00 +0000",
                "Thu, 17 Dec 2026 12:00:00 GMT",
                "Thu 2026-12-17 12:00:00 UTC",
                "Dec 17 13:00:00",
                "Dec 17 13:00:00.000000",
                "Thu Dec 17 15:00:00 +03 2026",
                "@1797508800",
                "1797508800",
                "2 hours ago",
                "2h ago",
                "1h 60min ago",
                "-2h",
                "2 hours",
                "120m",
                "@1797508800.000",
                "now-2h",
                "13:00",
                "12:00Z",
                "today 13:00",
                "17 Dec, 13:00:00",
                "13:00:00.000",
                "Thu 17 Dec 13:00:00 CET 2026",
                "Thu 17 Dec 2026 13:00:00 CET",
                "2026-12-17 13:00:00.000000",
                "2026-12-17T13:00:00.000+0100",
                "1797508800.000000"
            })
    void readsEachSpellingOfOneTime(String text) {
        assertEquals(
                Instant.parse("2026-12-17T12:00:00Z"), UserTime.parse(text, NOW).instant());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            2026-12-17 13:00     | 2026-12-17T12:00:00Z (assuming this machine's time zone Europe/Berlin)
            2026-07-01           | 2026-06-30T22:00:00Z (assuming the start of the day, this machine's time zone Europe/Berlin)
            Dec 31 12:00:00 UTC  | 2025-12-31T12:00:00Z (assuming the year 2025)
            yesterday 0:30 Z     | 2026-12-16T00:30:00Z
            2026-07-01 UTC       | 2026-07-01T00:00:00Z (assuming the start of the day)
            Sat Jul  4 12:30:00 AM PST 2026 | 2026-07-04T08:30:00Z
            an hour ago          | 2026-12-17T13:00:00Z
            40 days ago          | 2026-11-07T14:00:00Z
            now                  | 2026-12-17T14:00:00Z
            """)
    void saysHowItUnderstoodATime(String text, String meaning) {
        assertEquals(
                Optional.of("'" + text + "' is " + meaning),
                UserTime.parse(text, NOW).explanation());
    }

    @Test
    void explainsNothingAboutTheCleanForm() {
        assertEquals(
                Optional.empty(), UserTime.parse("2026-12-17T12:00:00Z", NOW).explanation());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            01/02/2026                   | year-month-day
            01.02.2026 12:00             | year-month-day
            01-02-2026 12:00             | year-month-day
            17.12.2026 13:00             | year-month-day
            1797508800000                | year-month-day
            Feb 29 12:00:00              | leap year
            2h                           | add 'ago'
            14h30                        | a time of day
            1M ago                       | minutes or months
            -1M                          | minutes or months
            12:00-13:00                  | '-13:00'
            12:00 +0100 PST              | '+0100 PST'
            12:00+01:00[Asia/Tokyo]      | Asia/Tokyo
            Dec 17 1200                  | hour:minute
            @17975088000                 | year-month-day
            ""                           | year-month-day
            2026121712                   | year-month-day
            2026-02-30                   | FEBRUARY 30
            2026-12-17 25:00             | 25
            2026-12-17 12                | hour:minute
            2026-12-17 13:00 PM          | hour:minute
            2026-12-17 12:00 IST         | 'IST'
            2026-12-17 12:00 +130        | '+130'
            2026-12-17 12:00 13:00       | '13:00'
            2026-10-25 02:30             | the clocks of Europe/Berlin change
            2026-03-29 02:30             | the clocks of Europe/Berlin change
            Fri Dec 17 12:00:00 UTC 2026 | DayOfWeek
            2 months ago                 | '2 months' is not a duration
            """)
    void refusesWhatIsWrongOrAmbiguousAndSaysWhy(String text, String why) {
        String message = String.valueOf(assertThrows(IllegalArgumentException.class, () -> UserTime.parse(text, NOW))
                .getMessage());
        assertTrue(message.startsWith("'" + text + "' is not a time") && message.contains(why), message);
    }
}
