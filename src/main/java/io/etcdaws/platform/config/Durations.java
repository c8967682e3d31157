package io.etcdaws.platform.config;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The durations of the configuration and the command line. */
public final class Durations {
    public static final String ALLOWED =
            "a duration with a unit, such as 500ms, 90s, 5m or 7d, more than zero and at most 30 days";

    public static final String MINUTES_OR_MONTHS =
            "M can mean minutes or months. Write min for minutes, or 30d for a month";

    // Pekko supports no timers above 248 days.
    private static final Duration LONGEST = Duration.ofDays(30);

    /** A number needs a unit: HOCON would read milliseconds, and systemd seconds. */
    private static final Pattern PART = Pattern.compile(
            "\\G(\\d{1,18}(?:\\.\\d{1,9})?|^\\.\\d{1,9})\\h*([a-z\u00b5\u03bc]+)(?:,?\\h+(?:and\\h+)?(?=\\d))?");

    private Durations() {}

    /** Empty if the text is not an allowed duration. */
    public static Optional<Duration> parse(String text) {
        return parseAnyLength(text).filter(it -> it.compareTo(LONGEST) <= 0);
    }

    /** Spells a duration exactly, and as an operator types it, such as {@code 90s}. */
    static String spell(Duration duration) {
        long nanos = duration.toNanos();
        String name = Stream.of("d", "h", "m", "s", "ms")
                .filter(it -> nanos % unit(it).toNanos() == 0)
                .findFirst()
                .orElse("ns");
        return nanos / unit(name).toNanos() + name;
    }

    /** {@code 1M} is a month for systemd and Grafana, and a minute for {@link #parse}. In {@code 1H30M}, its place makes it clear. */
    public static boolean mayMeanMonths(String text) {
        return UserTextCleaner.unquote(text).matches("[\\d.]+\\h*M");
    }

    /** Reads {@code 30min}, {@code 1h30m}, {@code 1.5 hours} or {@code PT90M}. Empty unless it is more than zero. */
    static Optional<Duration> parseAnyLength(String text) {
        String spelling = UserTextCleaner.unquote(text).toLowerCase(Locale.ROOT).replaceFirst("^an?\\h", "1 ");
        try {
            return (spelling.startsWith("p") || spelling.startsWith("+p")
                            ? Optional.of(Duration.parse(spelling))
                            : sum(spelling))
                    .filter(it -> !it.isZero() && !it.isNegative());
        } catch (ArithmeticException | DateTimeException _) {
            return Optional.empty();
        }
    }

    private static Optional<Duration> sum(String spelling) {
        Matcher part = PART.matcher(spelling);
        Duration sum = Duration.ZERO;
        long previousUnit = Long.MAX_VALUE;
        int end = 0;
        while (part.find()) {
            long unit = unit(part.group(2)).toNanos();
            // The units must get smaller, because 1m30m is a typing error.
            if (unit == 0 || unit >= previousUnit) {
                return Optional.empty();
            }
            sum = sum.plusNanos(nanos(part.group(1), unit));
            previousUnit = unit;
            end = part.end();
        }
        return end == spelling.length() ? Optional.of(sum) : Optional.empty();
    }

    private static long nanos(String number, long unit) {
        return number.contains(".")
                ? new BigDecimal(number).multiply(BigDecimal.valueOf(unit)).longValueExact()
                : Math.multiplyExact(Long.parseLong(number), unit);
    }

    /** The units of HOCON, Go and systemd that have a fixed length; zero for any other word. */
    private static Duration unit(String name) {
        return switch (name) {
            case "ns", "nsec", "nano", "nanos", "nanosecond", "nanoseconds" -> Duration.ofNanos(1);
            case "us", "\u00b5s", "\u03bcs", "usec", "micro", "micros", "microsecond", "microseconds" ->
                Duration.ofNanos(1000);
            case "ms", "msec", "milli", "millis", "millisecond", "milliseconds" -> Duration.ofMillis(1);
            case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
            case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
            case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
            case "d", "day", "days" -> Duration.ofDays(1);
            case "w", "wk", "wks", "week", "weeks" -> Duration.ofDays(7);
            default -> Duration.ZERO;
        };
    }
}
