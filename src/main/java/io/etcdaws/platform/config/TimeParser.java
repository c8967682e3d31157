package io.etcdaws.platform.config;

import static java.util.Map.entry;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a {@link UserTime}. It takes the date, the time and the zone out of the text, and nothing may be left over. */
final class TimeParser {
    private static final int LONGEST = 100;
    private static final String WRITE_ISO = "write the date as year-month-day";
    private static final String MONTH = "(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)([a-z]*)\\.?";
    private static final String DAY = "(\\d\\d?)(?:st|nd|rd|th|\\.)?";

    /** From -12 to +14, so that 12:00-13:00 is no time. Go prints an abbreviation after it, and Java a region. */
    private static final Pattern OFFSET = Pattern.compile(
            "(?:UTC|GMT)? ?(?!-1[3-9]|\\+1[5-9])([+-])(\\d\\d?)(?::?(\\d\\d))?(?: ([A-Z]{3,5})|\\[([A-Z_/]+)])?");

    /** Only abbreviations that have one common meaning, unlike CST, IST and BST. */
    private static final Map<String, Integer> HOURS_OF_ZONES = Map.ofEntries(
            entry("Z", 0),
            entry("UTC", 0),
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
    private String rest;

    TimeParser(String text, ZonedDateTime now) {
        this.text = text;
        this.now = now;
        this.rest = UserTextCleaner.unquote(text).replaceAll("[\\h\\v]+", " ");
    }

    /** A {@link DateTimeException} says what is wrong. */
    UserTime parse() {
        if (rest.length() > LONGEST) {
            throw new DateTimeException("it is too long");
        }
        Instant instant = takeRelative().or(this::takeEpoch).orElseGet(this::takeCalendarTime);
        return new UserTime(text, instant, List.copyOf(assumed));
    }

    private Optional<Instant> takeRelative() {
        if (rest.equalsIgnoreCase("now")) {
            return Optional.of(now.toInstant());
        }
        return take("^(.+) ago$")
                .or(() -> take("^(?:now ?)?- ?(\\d.*)$"))
                .map(it -> it.group(1))
                .or(this::bareDuration)
                .map(this::before);
    }

    /** All times are in the past. */
    private Optional<String> bareDuration() {
        if (rest.matches("(?i)([01]?\\d|2[0-4]) ?(h|hrs)( ?\\d\\d)?")) {
            throw new DateTimeException("it can be a duration or a time of day: add 'ago', or write it like 14:00");
        }
        return Durations.parseAnyLength(rest).map(any -> rest);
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

    /** Seconds since 1970, or milliseconds. Without @, only numbers that cannot be a date of this century. */
    private Optional<Instant> takeEpoch() {
        return take("^@?(1\\d{9})(\\d{3})$")
                .or(() -> take("^(?:@|(?=1\\d{9}))(\\d{1,10})(?:\\.(\\d{1,9}))?$"))
                .map(it -> Instant.ofEpochSecond(Long.parseLong(it.group(1)), nanos(group(it, 2))));
    }

    private Instant takeCalendarTime() {
        Optional<DayOfWeek> weekday = take("^(mon|tue|wed|thu|fri|sat|sun)([a-z]*),? ")
                .map(it -> named(DayOfWeek.values(), it.group(1) + it.group(2)));
        Optional<LocalDate> numeric = takeNumericDate();
        Optional<LocalTime> time = takeTime(numeric.isPresent());
        Optional<MonthDay> day = numeric.isPresent() ? Optional.empty() : takeMonthAndDay();
        Optional<Integer> year = day.flatMap(it -> take("(?<![^ ,])(19[7-9]|2\\d\\d)\\d(?![^ ,])"))
                .map(it -> number(it, 0));
        Optional<MatchResult> word =
                numeric.isPresent() || day.isPresent() ? Optional.empty() : take("\\b(today|yesterday)\\b");
        if (numeric.isEmpty()
                && day.isEmpty()
                && word.isEmpty()
                && (time.isEmpty() || rest.matches(".*\\d[./]\\d.*"))) {
            throw new DateTimeException(WRITE_ISO);
        }
        String zoneName = rest.replaceAll("(?i)[,()]|\\bat\\b", " ").strip();
        Optional<ZoneId> zone = zoneName.isEmpty() ? Optional.empty() : Optional.of(zone(zoneName));
        LocalDate today = now.withZoneSameInstant(zone.orElse(now.getZone())).toLocalDate();
        boolean yesterday =
                word.filter(it -> it.group().equalsIgnoreCase("yesterday")).isPresent();
        LocalDate date =
                numeric.or(() -> day.map(it -> inYear(it, year, today))).orElse(today.minusDays(yesterday ? 1 : 0));
        if (weekday.isPresent() && weekday.get() != date.getDayOfWeek()) {
            throw new DateTimeException("the day of the week does not match " + date);
        }
        if (time.isEmpty()) {
            assumed.add("the start of the day");
        }
        if (zone.isEmpty()) {
            assumed.add("this machine's time zone " + now.getZone());
        }
        Instant instant = inZone(date.atTime(time.orElse(LocalTime.MIDNIGHT)), zone.orElse(now.getZone()));
        zone.ifPresent(it -> checkSecondZone(zoneName, it, instant));
        return instant;
    }

    private Optional<LocalDate> takeNumericDate() {
        return take("(?<![\\d:.+-])(\\d{4})([-/.])(\\d\\d?)\\2(\\d\\d?)(?:[t_](?=\\d)|(?![\\d:]))")
                .or(() -> take("^(\\d{4})()(\\d\\d)(\\d\\d)(?:[t_](?=\\d)|(?![\\d:]))"))
                .map(it -> LocalDate.of(number(it, 1), number(it, 3), number(it, 4)))
                .or(() -> take("(?<![^ ,])(\\d\\d?)([-/.])(\\d\\d?)\\2(\\d{4})(?![^ ,])")
                        .map(TimeParser::withYearLast));
    }

    /** Only if the day and the month cannot be confused. */
    private static LocalDate withYearLast(MatchResult date) {
        int month = Math.min(number(date, 1), number(date, 3));
        int day = Math.max(number(date, 1), number(date, 3));
        if (day <= 12 && day != month) {
            throw new DateTimeException("either number can be the month, so " + WRITE_ISO);
        }
        return LocalDate.of(number(date, 4), month, day);
    }

    /** Digits without colons are a time only after a date in digits, as in the id of a snapshot. */
    private Optional<LocalTime> takeTime(boolean afterDigits) {
        return take("(?<![^ ,])(\\d\\d?):(\\d\\d)(?::(\\d\\d)(?:[.,](\\d{1,9}))?)?(?!\\d)(?: ?([ap])m\\b)?")
                .or(() -> take("(?<![^ ,])(\\d\\d?)()()() ?([ap])m\\b"))
                .or(() -> afterDigits
                        ? take("^ +(\\d\\d)(\\d\\d)(?:(\\d\\d)(?:[.,](\\d{1,9}))?)?(?!\\d)()")
                        : Optional.empty())
                .map(it -> LocalTime.of(hour(it), number(it, 2), number(it, 3), nanos(group(it, 4))));
    }

    private static int hour(MatchResult time) {
        int hour = number(time, 1);
        String half = group(time, 5);
        if (half.isEmpty()) {
            return hour;
        }
        if (hour < 1 || hour > 12) {
            throw new DateTimeException("the hour must be from 1 to 12 with AM or PM");
        }
        return hour % 12 + (half.equalsIgnoreCase("p") ? 12 : 0);
    }

    private static int nanos(String fraction) {
        return Integer.parseInt(fraction + "0".repeat(9 - fraction.length()));
    }

    private Optional<MonthDay> takeMonthAndDay() {
        return take("(?<![^ ,])" + DAY + " " + MONTH + "(?![^ ,])")
                .map(it -> MonthDay.of(named(Month.values(), it.group(2) + it.group(3)), number(it, 1)))
                .or(() -> take("(?<![^ ,])" + MONTH + " " + DAY + "(?![^ ,])")
                        .map(it -> MonthDay.of(named(Month.values(), it.group(1) + it.group(2)), number(it, 3))));
    }

    private static <E extends Enum<E>> E named(E[] all, String start) {
        return Stream.of(all)
                .filter(it -> it.name().startsWith(start.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new DateTimeException("'" + start + "' is unknown"));
    }

    /** journalctl prints no year, and only the past. */
    private LocalDate inYear(MonthDay day, Optional<Integer> given, LocalDate today) {
        int year = given.orElse(today.getYear() - (day.isAfter(MonthDay.from(today)) ? 1 : 0));
        if (given.isEmpty()) {
            assumed.add("the year " + year);
        }
        return LocalDate.of(year, day.getMonth(), day.getDayOfMonth());
    }

    private ZoneId zone(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        Matcher offset = OFFSET.matcher(upper);
        if (offset.matches() && !upper.matches("\\D*\\d{3}(?!\\d).*")) {
            int sign = offset.group(1).equals("-") ? -1 : 1;
            return ZoneOffset.ofHoursMinutes(sign * number(offset, 2), sign * number(offset, 3));
        }
        if (upper.equals(DateTimeFormatter.ofPattern("zzz", Locale.US).format(now))) {
            return now.getOffset();
        }
        return namedZone(upper)
                .orElseThrow(() -> new DateTimeException(
                        "'" + name + "' is not a time of day, or a time zone such as Z, +01:00 or Europe/Berlin"));
    }

    private static Optional<ZoneId> namedZone(String upper) {
        return Optional.ofNullable(HOURS_OF_ZONES.get(upper))
                .<ZoneId>map(ZoneOffset::ofHours)
                .or(() -> ZoneId.getAvailableZoneIds().stream()
                        .filter(it -> it.contains("/") && it.equalsIgnoreCase(upper))
                        .findFirst()
                        .map(ZoneId::of));
    }

    /** A name after an offset must agree with it. */
    private void checkSecondZone(String typed, ZoneId offset, Instant instant) {
        Matcher parts = OFFSET.matcher(typed.toUpperCase(Locale.ROOT));
        String name = parts.matches() ? group(parts, 4) + group(parts, 5) : "";
        if (name.isEmpty()) {
            return;
        }
        Optional<ZoneId> named = namedZone(name);
        if (named.isEmpty()) {
            assumed.add("that " + name + " is " + offset);
        } else if (!named.get().getRules().getOffset(instant).equals(offset)) {
            throw new DateTimeException("'" + typed + "' names two different time zones");
        }
    }

    private static Instant inZone(LocalDateTime time, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.size() != 1) {
            throw new DateTimeException(
                    "the clocks of " + zone + " change at that time, so add an offset such as +01:00");
        }
        return time.toInstant(offsets.get(0));
    }

    /** Removes the first match from the text. */
    private Optional<MatchResult> take(String pattern) {
        Matcher found = Pattern.compile(pattern, Pattern.CASE_INSENSITIVE).matcher(rest);
        if (!found.find()) {
            return Optional.empty();
        }
        rest = rest.substring(0, found.start()) + " " + rest.substring(found.end());
        return Optional.of(found);
    }

    /** Zero if the group is missing. */
    private static int number(MatchResult match, int group) {
        return Integer.parseInt("0" + group(match, group));
    }

    private static String group(MatchResult match, int group) {
        return Objects.requireNonNullElse(match.group(group), "");
    }
}
