package io.etcdaws.platform.http;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** Reads the header {@code Date}, which tells a server's time. */
public final class HttpDate {
    private HttpDate() {}

    /** Empty for any other text, because an answer is valid without this header. */
    public static Optional<Instant> parse(String header) {
        try {
            return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
