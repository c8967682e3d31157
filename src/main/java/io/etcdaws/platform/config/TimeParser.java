package io.etcdaws.platform.config;

import static java.util.Map.entry;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a {@link UserTime}: a duration before now, seconds since 1970, or one of {@link #FORMS} with a time zone. */
final class TimeParser {
    private static final int LONGEST = 100;

    /** Patterns of {@link DateTimeFormatter}, without the zone. A tilde stands for an optional fraction of a second. */
    private static final List<DateTimeFormatter> FORMS = Stream.of(
                    "[EEE ]uuuu-MM-dd[['T'][ ]H:mm[:ss~]]", // ISO 8601, etcd's log, systemctl, journalctl -o short-full
                    "uuuu-MM-dd'T'HHmmss~", // the id of a snapshot
                    "uuuuMMdd'T'HHmmss", // the name of data that was set aside
                    "uuuu/MM/dd H:mm:ss~", // Raft's lines in the log of etcd 3.4
                    "MMM d[ H:mm[:ss~]]", // journalctl
                    "d MMM, H:mm:ss", // the node's page
                    "EEE MMM d H:mm:ss uuuu", // date, in its usual locales, and with -R
                    "EEE MMM d h:mm:ss a uuuu",
                    "EEE[,] d MMM uuuu H:mm:ss",
                    "EEE d MMM uuuu h:mm:ss a",
                    "EEE d MMM H:mm:ss uuuu",
                    "H:mm[:ss~]")
            .map(TimeParser::formatter)
            .toList();

    /** The zone follows the time of day. {@code date} prints the year after it. */
    private static final Pattern AROUND_ZONE = Pattern.compile(
            "(?i)(.*?(?:\\d:\\d\\d|\\dT\\d{6})[\\d:.]*+(?: [AP]M\\b)?+|.*?(?= UTC$|$)) ?(.*?)((?: 2\\d{3})?)");

    private static final Pattern DAY_WORD = Pattern.compile("(?i)^(today|yesterday)\\b");

    /** Without @, only numbers that cannot be a date of this century. */
    private static final Pattern EPOCH = Pattern.compile("(?:@|(?=1\\d{9}))(\\d{1,10})(?:\\.(\\d{1,9}))?");

    private static final Pattern AGO = Pattern.compile("(?i)(.+) ago|(?:now ?)?- ?(\\d.*)");

    /** From -12 to +14, so that 12:00-13:00 is no time. */
    private static final Pattern OFFSET = Pattern.compile("(-0\\d|-1[0-2]|\\+0\\d|\\+1[0-4])(:?\\d\\d)?");

    /** Only abbreviations that have one common meaning, unlike CST, IST and BST. java.time would guess a region for each. */
    private static final Map<String, Integer> HOURS_OF_ZONES = Map.ofEntries(
            entry("Z", 0),
            entry("UTC", 0),
            entry("+0000 UTC", 0),
            entry("GMT", 0),
            entry("WET", 0),
            entry("WEST", 1),
            entry("CET", 1),
            entry("CEST", 2),
            entry("EET", 2),
            entry("EEST", 3),
            entry("JST", 9),
            entry("EST", -5),
            entry("EDT", -4),
            entry("MST", -7),
            entry("MDT", -6),
            entry("PST", -8),
            entry("PDT", -7));

    private final String text;
    private final ZonedDateTime now;
    private final List<String> assumed = new ArrayList<>();

    TimeParser(String text, ZonedDateTime now) {
        this.text = text;
        this.now = now;
    }

    private static DateTimeFormatter formatter(String form) {
        DateTimeFormatterBuilder builder = new DateTimeFormatterBuilder().parseCaseInsensitive();
        String[] parts = form.split("~", -1);
        builder.appendPattern(parts[0]);
        if (parts.length > 1) {
            builder.appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true).appendPattern(parts[1]);
        }
        return builder.toFormatter(Locale.US).withResolverStyle(ResolverStyle.STRICT);
    }

    /** A {@link DateTimeException} says what is wrong. */
    UserTime parse() {
        String clean = UserTextCleaner.unquote(text).replaceAll("[\\h\\v]+", " ");
        if (clean.length() > LONGEST) {
            throw new DateTimeException("it is too long");
        }
        Instant instant = relative(clean).or(() -> epoch(clean)).orElseGet(() -> calendarTime(clean));
        return new UserTime(text, instant, List.copyOf(assumed));
    }

    /** All times are in the past, so a bare duration is one, too. */
    private Optional<Instant> relative(String typed) {
        if (typed.equalsIgnoreCase("now")) {
            return Optional.of(now.toInstant());
        }
        if (typed.matches("(?i)([01]?\\d|2[0-4]) ?(h|hrs)( ?\\d\\d)?")) {
            throw new DateTimeException("it can be a duration or a time of day: add 'ago', or write it like 14:00");
        }
        Matcher ago = AGO.matcher(typed);
        return ago.matches()
                ? Optional.of(before(ago.replaceFirst("$1$2")))
                : Durations.parseAnyLength(typed).map(_ -> before(typed));
    }

    private Instant before(String duration) {
        if (Durations.mayMeanMonths(duration)) {
            throw new DateTimeException(Durations.MINUTES_OR_MONTHS);
        }
        return now.toInstant()
                .minus(Durations.parseAnyLength(duration)
                        .orElseThrow(() ->
                                new DateTimeException("'" + duration + "' is not a duration such as 90m, 2h or 3d")));
    }

    private static Optional<Instant> epoch(String typed) {
        return Optional.of(typed)
                .filter(EPOCH.asMatchPredicate())
                .map(it -> Instant.EPOCH.plus(Duration.parse("PT" + it.replace("@", "") + "S")));
    }

    private Instant calendarTime(String typed) {
        Matcher parts = AROUND_ZONE.matcher(typed.replaceFirst("(?<=:\\d\\d),(?=\\d)", "."));
        if (!parts.matches()) {
            throw unknownForm();
        }
        ZoneId zone = parts.group(2).isEmpty() ? now.getZone() : zone(parts.group(2));
        LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
        TemporalAccessor parsed = inAnyForm(DAY_WORD.matcher(parts.group(1) + parts.group(3))
                .replaceFirst(word -> today.minusDays(word.group().equalsIgnoreCase("today") ? 0 : 1)
                        .toString()));
        LocalDate date = dateOf(parsed, today);
        Optional<LocalTime> time = Optional.ofNullable(parsed.query(TemporalQueries.localTime()));
        if (time.isEmpty()) {
            assumed.add("the start of the day");
        }
        if (parts.group(2).isEmpty()) {
            assumed.add("this machine's time zone " + zone);
        }
        return inZone(date.atTime(time.orElse(LocalTime.MIDNIGHT)), zone);
    }

    private static TemporalAccessor inAnyForm(String typed) {
        for (DateTimeFormatter form : FORMS) {
            try {
                return form.parse(typed);
            } catch (DateTimeParseException e) {
                if (e.getCause() instanceof DateTimeException impossible) {
                    throw impossible; // It has this form, but is no time, such as February 30.
                }
            }
        }
        throw unknownForm();
    }

    private static DateTimeException unknownForm() {
        return new DateTimeException("write the date as year-month-day, and the time as hour:minute");
    }

    /** journalctl prints no year, and only the past. */
    private LocalDate dateOf(TemporalAccessor parsed, LocalDate today) {
        if (parsed.isSupported(ChronoField.YEAR)) {
            return LocalDate.from(parsed);
        }
        if (!parsed.isSupported(ChronoField.MONTH_OF_YEAR)) {
            return today;
        }
        MonthDay day = MonthDay.from(parsed);
        int year = today.getYear() - (day.isAfter(MonthDay.from(today)) ? 1 : 0);
        assumed.add("the year " + year);
        return LocalDate.of(year, day.getMonth(), day.getDayOfMonth());
    }

    private ZoneId zone(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        if (OFFSET.matcher(name).matches()) {
            return ZoneOffset.of(name);
        }
        if (upper.equals(DateTimeFormatter.ofPattern("zzz", Locale.US).format(now))) {
            return now.getOffset();
        }
        if (name.contains("/")) {
            return ZoneId.of(name);
        }
        return Optional.ofNullable(HOURS_OF_ZONES.get(upper))
                .map(ZoneOffset::ofHours)
                .orElseThrow(() ->
                        new DateTimeException("'" + name + "' is not a time zone such as Z, +01:00 or Europe/Berlin"));
    }

    private static Instant inZone(LocalDateTime time, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.size() != 1) {
            throw new DateTimeException(
                    "the clocks of " + zone + " change at that time, so add an offset such as +01:00");
        }
        return time.toInstant(offsets.getFirst());
    }
}
