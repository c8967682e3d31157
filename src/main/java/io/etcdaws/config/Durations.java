package io.etcdaws.config;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The durations of the configuration and the command line. */
public final class Durations {
    public static final String ALLOWED =
            "a duration with a unit, such as 500ms, 90s or 5m, more than zero and at most 30 days";

    // Pekko supports no timers above 248 days.
    private static final Duration LONGEST = Duration.ofDays(30);
    // HOCON would read a number without a unit as milliseconds.
    private static final Pattern NUMBER_AND_UNIT = Pattern.compile("\\d+\\s*[a-z]+");

    private Durations() {}

    /** Empty if the text is not an allowed duration. */
    public static Optional<Duration> parse(String text) {
        String spelling = text.strip().toLowerCase(Locale.ROOT);
        try {
            Duration duration = NUMBER_AND_UNIT.matcher(spelling).matches()
                    ? ConfigValueFactory.fromAnyRef(spelling).atKey("it").getDuration("it")
                    : Duration.parse(spelling);
            return Optional.of(duration).filter(it -> !it.isZero() && !it.isNegative() && it.compareTo(LONGEST) <= 0);
        } catch (ConfigException | DateTimeException e) {
            return Optional.empty();
        }
    }
}
