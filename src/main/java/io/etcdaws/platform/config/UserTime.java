package io.etcdaws.platform.config;

import io.etcdaws.platform.os.Threads;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * A time as people type it, or as date, journalctl and etcd print it.
 *
 * @param assumed what the text left open, and what was taken for it, such as the time zone
 */
public record UserTime(String text, Instant instant, List<String> assumed) {
    /** The same for a whole run, so that "2 hours ago" is the same time in a plan and when it is applied. */
    private static final Instant NOW = Threads.REAL.wallClock().truncatedTo(ChronoUnit.SECONDS);

    /** An {@link IllegalArgumentException} names the text and says what is wrong with it. */
    public static UserTime parse(String text) {
        return parse(text, NOW.atZone(ZoneId.systemDefault()));
    }

    /** The start of a span, for which {@code 2h} can only mean two hours ago. */
    public static UserTime parseStart(String text) {
        return parse(Durations.parseAnyLength(text).isPresent() ? UserTextCleaner.unquote(text) + " ago" : text);
    }

    /** The same at a given time, on a machine in its zone. */
    public static UserTime parse(String text, ZonedDateTime now) {
        try {
            return new TimeParser(text, now).parse();
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a time such as 2026-12-17T12:00:00Z or '2 hours ago': " + e.getMessage(), e);
        }
    }

    /** Says how the text was understood; empty if it is already written that way. */
    public Optional<String> explanation() {
        String assumptions = assumed.isEmpty() ? "" : " (assuming " + String.join(", ", assumed) + ")";
        return text.equals(instant.toString())
                ? Optional.empty()
                : Optional.of("'" + text + "' is " + instant + assumptions);
    }
}
